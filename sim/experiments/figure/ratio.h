/* ratio.h - the table behind the figure `ratio`. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_RATIO_H
#define CCSIM_EXPERIMENTS_FIGURE_RATIO_H

#include "sim/experiments/csv/csv.h"

/* Makes a table like summary.csv with the ratios of the throughput from compare.csv. The baseline's points have the
 * ratio 1, so the figure shows them as a level curve. Leaves `ratios` empty if nothing was compared. */
void ratio_make_table(const struct cells *compare, const struct cells *summary, struct csv *ratios);

#endif

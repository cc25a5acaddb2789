/* recovery_rows.h - makes recovery.csv from the series: how each point comes out of a change of its load.
 *
 * Each run is judged alone, because a mean of collapsed and healthy runs describes neither. The worst run decides. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_RECOVERY_ROWS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_RECOVERY_ROWS_H

#include "sim/experiments/csv/cells.h"
#include "sim/experiments/sweep/experiment.h"

void recovery_rows_header(const char *const *axes, size_t axis_count, struct text *row);

/* Adds a row for each point whose load changes. If `predicted` has the point's simulated row, that row follows. */
void recovery_rows_add(const struct experiment *experiment, const struct cells *summary, const struct cells *series,
                       const struct cells *predicted, struct text *out);

#endif

/* overview.h - the decisions about the overview that need the results. `data` holds the selected rows of summary.csv. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_OVERVIEW_H
#define CCSIM_EXPERIMENTS_FIGURE_OVERVIEW_H

#include "sim/experiments/figure/chart.h"

/* Whether the curves fit on one slide. If not, prints one line with a command that selects fewer. */
bool overview_check_size(const struct figure *figure, const struct cells *data, const char *folder);

/* Transactions that retry, or that queue for the pool, look quick in a chart of waits. If `waits` has such a curve, adds a
 * sentence about the curve's slowest point, and returns the curve. Otherwise returns NULL. Retries count only where
 * they reverse the order of two curves. */
const struct chart_curve *overview_add_other_delay(const struct chart *waits, struct text *out);

#endif

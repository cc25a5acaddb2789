/* spread.h - chooses the metric that gets the confidence interval in a printed table.
 *
 * That is the throughput, unless it only repeats a rate that the user has given. It is then the p99. */
#ifndef CCSIM_EXPERIMENTS_TABLE_SPREAD_H
#define CCSIM_EXPERIMENTS_TABLE_SPREAD_H

#include "sim/experiments/analysis/analysis.h"

/* Whether all rows have a given rate, and some p99 has an interval to show. `rows` has the form of a summary. */
bool spread_is_of_p99(const struct analysis *analysis, const struct cells *rows);

#endif

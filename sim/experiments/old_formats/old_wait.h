/* old_wait.h - adds the column wait_per_commit_ms to the tables that versions up to 0.4.0 stored. */
#ifndef CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_WAIT_H
#define CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_WAIT_H

#include "sim/experiments/csv/csv.h"

/* Whether the table lacks the column, but has the columns from which it follows. */
bool old_wait_is_derivable(const struct cells *table);

/* Adds the column where this version writes it. A summary gets the mean and the half-width over the rows of `runs`, which
 * must have the column already. Any row without runs gets the value from its own cells. `runs` may have 0 rows. */
void old_wait_add(struct csv *table, const struct cells *runs);

/* Returns `metric`, or wait_mean_ms in place of a wait per commit that the table lacks. The types.csv of these versions
 * has no column from which the wait per commit follows. */
const char *old_wait_metric(const struct cells *table, const char *metric);

#endif

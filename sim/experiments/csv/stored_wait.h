/* stored_wait.h - adds the column wait_per_commit_ms to the tables that versions up to 0.4.0 stored. */
#ifndef CCSIM_EXPERIMENTS_CSV_STORED_WAIT_H
#define CCSIM_EXPERIMENTS_CSV_STORED_WAIT_H

#include "sim/experiments/csv/csv.h"

/* Whether the table lacks the column, but has the columns from which it follows. */
bool stored_wait_is_derivable(const struct cells *table);

/* Adds the column where this version writes it. A summary gets the mean and the half-width over the rows of `runs`, which
 * must have the column already. Any row without runs gets the value from its own cells. `runs` may have 0 rows. */
void stored_wait_add(struct csv *table, const struct cells *runs);

#endif

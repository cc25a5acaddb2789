/* old_columns.h - converts a run that another version stored with other columns. */
#ifndef CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_COLUMNS_H
#define CCSIM_EXPERIMENTS_OLD_FORMATS_OLD_COLUMNS_H

#include "sim/experiments/csv/outcome.h"

/* Adds the outcome as outcome_add does, converted from the columns `from` to the columns `to`. Both have the form of
 * results_add_columns, and an empty `from` means the columns of version 0.1.0.
 *
 * Cells are matched by name. An abort reason that `from` lacks has the count 0, and the wait per commit is derived. Any
 * other such column stays empty. Returns false if a row does not have the columns `from`. */
bool old_columns_convert(const struct outcome *outcome, const char *from, const char *to, struct text *out);

#endif

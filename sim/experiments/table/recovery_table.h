/* recovery_table.h - shows the rows of recovery.csv as a table, and as one sentence. Without rows, nothing is added. */
#ifndef CCSIM_EXPERIMENTS_TABLE_RECOVERY_TABLE_H
#define CCSIM_EXPERIMENTS_TABLE_RECOVERY_TABLE_H

#include "sim/core/base/text/text.h"
#include "sim/experiments/config/figure.h"
#include "sim/experiments/csv/cells.h"
#include "sim/experiments/table/grid.h"

/* Returns the table alone. `rows` must have a row below its header. */
struct grid recovery_table_grid(const struct cells *rows);
/* Adds the table and the sentences below it. `legend` is as in legend.h. */
void recovery_table_add(const struct figure *legend, const struct cells *rows, struct text *out);
#endif

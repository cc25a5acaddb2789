/* report_types.h - the tables of the transaction types, from the cells of types.csv. These may have 0 rows. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_TYPES_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_TYPES_H

#include "sim/core/base/text/text.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/report/report_folder.h"
#include "sim/experiments/stats/metric_name.h"
#include "sim/experiments/table/summary_table.h"

/* Both add a table with a row for each point and type. They add nothing unless the user has written the types, in SQL or
 * in a mix, because the sweeps of the other workloads have hundreds of such rows. A row has the mark of its point in the
 * summary `table`. `brief` is NULL, except on a terminal. */
void report_types_add_lines(const struct report_folder *folder, const struct summary_brief *brief, struct text *out);
void report_types_add_html(const struct report_folder *folder, const struct summary_columns *wanted, struct text *out);

#endif

/* summary_rows.h - the cells of the summary table: the columns of summary.csv, and then the extra columns of summary_table.h. */
#ifndef CCSIM_EXPERIMENTS_REPORT_SUMMARY_ROWS_H
#define CCSIM_EXPERIMENTS_REPORT_SUMMARY_ROWS_H

#include "sim/experiments/analysis/analysis.h"

/* Free the result with csv_free. */
struct csv summary_rows_make(const struct analysis *analysis);

#endif

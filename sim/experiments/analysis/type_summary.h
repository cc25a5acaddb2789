/* type_summary.h - the means of each transaction type at each point, from the cells of types.csv. These may have 0 rows. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_TYPE_SUMMARY_H
#define CCSIM_EXPERIMENTS_ANALYSIS_TYPE_SUMMARY_H

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/stats/metric_name.h"

/* Makes a table like summary.csv, whose last axis is the type. A row has the mark of its point in the summary `table`.
 * Returns false unless the workload has several types. */
bool type_summary_make(const struct cells *types, const struct cells *table, struct csv *summary);

/* Appends two columns to the summary in `table`: the type's metric under its full name, and its half-width. Returns
 * false if no point has the type. */
bool type_summary_append(const struct cells *types, const struct metric_name *name, struct csv *table);

#endif

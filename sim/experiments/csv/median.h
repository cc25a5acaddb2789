/* median.h - the median of a column. Unlike the mean, it ignores a single stalled run on a server. */
#ifndef CCSIM_EXPERIMENTS_CSV_MEDIAN_H
#define CCSIM_EXPERIMENTS_CSV_MEDIAN_H

#include "sim/experiments/csv/cells.h"

/* Skips empty cells. Returns NaN if the column is missing, or has no number. */
double median_of_column(const struct cells *rows, const char *name);

#endif

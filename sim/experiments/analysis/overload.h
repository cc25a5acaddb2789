/* overload.h - an overloaded point has no response time, because its queue grows for as long as the run lasts.
 * For the same reason, a job has no wait if the workers fall behind.
 *
 * Tables of text and figures leave such a time out. CSV and JSON keep it. So does a time series, which shows the growth. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_OVERLOAD_H
#define CCSIM_EXPERIMENTS_ANALYSIS_OVERLOAD_H

#include "sim/experiments/analysis/mark.h"
#include "sim/experiments/csv/cells.h"

/* Whether the metric is such a time. It is a column, or the name of a histogram. */
bool overload_spoils(const char *metric);
bool overload_is_job_wait(const char *metric);
bool overload_hides(const struct mark *mark, const char *metric);
/* For a row of prediction.csv. Its runs are not stored with it, so its stored mark decides. */
bool overload_hides_predicted(const struct cells *prediction, size_t row, const char *metric);

#endif

/* percentile.h - finds the percentiles of a summary for which the runs were too short.
 *
 * A summary has the mean of the runs' percentiles. A short run usually lacks the slowest transactions, so its p99 is too
 * low. More runs do not remove this bias, so each test is about a single run. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_PERCENTILE_H
#define CCSIM_EXPERIMENTS_ANALYSIS_PERCENTILE_H

#include "sim/experiments/csv/cells.h"

#define PERCENTILE_MARK      "~"
#define PERCENTILE_RULE      "p99.9 needs 1000 per run, p99 100, p95 20, and p50 10."
#define PERCENTILE_UNSETTLED "the runs are too short for the slowest %s." /* such as "transactions" */

enum percentile_doubt {
    PERCENTILE_SOUND,       /* also a cell that holds no percentile */
    PERCENTILE_FEW,         /* it rests on too few transactions: PERCENTILE_RULE */
    PERCENTILE_FLUCTUATING, /* the runs have seen too few long queues or stalls, as happens near full load */
    PERCENTILE_LONG,        /* it is long compared with the runs */
};

/* A column with a prefix, such as `order.response_p99_ms`, is judged by the count with the same prefix, `order.commits`. */
enum percentile_doubt percentile_doubt(const struct cells *summary, size_t row, size_t column);

/* Whether the column holds a percentile. */
bool percentile_is(const char *column);
bool percentile_is_of_jobs(const char *column);
/* Returns a round length of the runs, in seconds, that should be enough for most cells of this column of percentiles. It is
 * longer than their present runs. Returns 0 if even an hour is too short. */
int percentile_wanted_seconds(const struct cells *summary, size_t column);

/* The columns about the whole run that percentile_doubt reads. The list ends with NULL. */
extern const char *const percentile_run_columns[];

#endif

/* percentile.h - finds the percentiles of a summary that rest on too few transactions.
 *
 * A summary has the mean of the runs' percentiles. The p99 of a run with fewer than 100 commits is only its slowest
 * commit, which is usually faster than the true p99. More runs do not remove this bias, so the count per run decides. */
#ifndef CCSIM_EXPERIMENTS_TABLE_PERCENTILE_H
#define CCSIM_EXPERIMENTS_TABLE_PERCENTILE_H

#include "sim/experiments/csv/cells.h"

#define PERCENTILE_MARK "~"
#define PERCENTILE_RULE "p99 needs 100 per run, p95 20, and p50 10."

/* Whether the cell holds such a percentile. A column with a prefix, such as `order.response_p99_ms`, is judged by the
 * count with the same prefix, `order.commits`. */
bool percentile_lacks_samples(const struct cells *summary, size_t row, size_t column);

#endif

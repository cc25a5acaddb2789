/* latency.h - judges a limit on the response time, such as p99 < 100 ms, from one or more measured runs.
 *
 * The runs' histograms are merged, because the mean of their percentiles is too low. A transaction that has not
 * finished counts with its age, if that age is above the limit. A value below the limit may still be luck, so the
 * estimate also says how much measuring the limit needs. */
#ifndef CCSIM_EXPERIMENTS_STATS_LATENCY_H
#define CCSIM_EXPERIMENTS_STATS_LATENCY_H

#include "sim/core/exec/run.h"

#define LATENCY_MEAN       0
#define LATENCY_RUN_FACTOR 5 /* a run's length divided by the response times that it can show */

struct latency_limit {
    double quantile; /* such as 0.999; 1 for the maximum; or LATENCY_MEAN */
    double ms;
};

/* The runs of one load, for one limit. An empty sample is {0}. */
struct latency_sample {
    struct histogram times;
    uint64_t overdue;  /* how many of the times belong to unfinished transactions */
    int64_t oldest_ns; /* the highest age of any unfinished transaction */
    double seconds;
};

/* The limit is missed if `value_ms` is above it. It is shown to hold if the runs were also as long as stated here. */
struct latency_estimate {
    double value_ms; /* NaN without transactions */
    double run_s;    /* a single run must be this long, so that slow transactions can show their time */
    double least_s;  /* all runs together need this time to get enough transactions, even far below the limit */
    double needed_s; /* all runs together need this time at the present distance from the limit; may be infinite */
};

/* `result` may be that of one transaction type. */
void latency_add_run(struct latency_sample *sample, struct latency_limit limit, const struct run_result *result);
void latency_merge(struct latency_sample *sum, const struct latency_sample *part);
struct latency_estimate latency_judge(const struct latency_sample *sample, struct latency_limit limit);
void latency_free(struct latency_sample *sample);

/* These two pass a sample from a worker process. latency_unpack overwrites `sample`, and returns the end of its bytes. */
void latency_pack(const struct latency_sample *sample, struct text *out);
const char *latency_unpack(const char *bytes, struct latency_sample *sample);

#endif

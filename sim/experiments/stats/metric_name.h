/* metric_name.h - a metric as a user names it: `response_p99_ms`, the table's heading `p99 ms`, `p99`, or any of these
 * for one transaction type, as in `order.p99`. */
#ifndef CCSIM_EXPERIMENTS_STATS_METRIC_NAME_H
#define CCSIM_EXPERIMENTS_STATS_METRIC_NAME_H

#include "sim/experiments/stats/metrics.h"

#define METRIC_NAME_WATCH_ON_SERVER "If only a server can run its query, add --on"

struct metric_name {
    size_t metric;  /* for metric_at */
    char type[128]; /* empty: all transactions */
    bool is_watch;  /* `type` names a watch, as in `backlog.max` */
};

/* Both return false with a message. metric_name_check tests that the run has the type. */
bool metric_name_parse(const char *words, struct metric_name *name, struct text *error);
bool metric_name_check(const struct metric_name *name, const struct run_spec *spec, struct text *error);
/* Whether the name belongs to a type without weight, clients or rate. */
bool metric_name_never_runs(const struct metric_name *name, const struct run_spec *spec);
/* Like metric_name_parse, but also accepts shares such as `gave_up_share`, and the figures of a watch. */
bool metric_name_parse_for_objective(const char *words, struct metric_name *name, struct text *error);
/* The counts of the named type, or `result` itself if no type is named. NULL if the run lacks the type. */
const struct run_result *metric_name_result(const struct metric_name *name, const struct run_spec *spec,
                                            const struct run_result *result);
/* The value in a simulated or measured run of `spec`. NaN if it is undefined, or if the run lacks the type. */
double metric_name_value(const struct metric_name *name, const struct run_spec *spec, const struct run_result *result);
/* Adds the full name, such as `order.response_p99_ms`. */
void metric_name_add(const struct metric_name *name, struct text *out);

#endif

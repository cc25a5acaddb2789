/* objective.h - a limit on a metric, such as `order.p99 < 200ms`, for `ccsim plan` and `ccsim run`. */
#ifndef CCSIM_EXPERIMENTS_STATS_OBJECTIVE_H
#define CCSIM_EXPERIMENTS_STATS_OBJECTIVE_H

#include "sim/experiments/stats/latency.h"
#include "sim/experiments/stats/metric_name.h"

#define OBJECTIVE_GIVE_UP_MAX 0.01 /* the share of transactions that may give up, unless an objective names gave_up */

/* `METRIC < VALUE`, or with <=, > or >=. VALUE is a number in the metric's unit, or has a unit: 50ms, 5%, 100/s. */
struct objective {
    struct metric_name of;
    size_t slot; /* only in the planner: the index in the metrics of a run */
    char *name;  /* the metric's name, after the transaction type if there is one: "order.response_p99_ms" */
    bool below, strict;
    double limit;
    char *text;  /* the objective in JSON and in errors: "response_p99_ms < 100" */
    char *label; /* the name in sentences and headings: "order.p99" */
};

/* Returns false with a message on failure. */
bool objective_parse(const char *words, struct objective *objective, struct text *error);
void objective_free(struct objective *objective);

bool objective_holds(const struct objective *objective, double value);
/* Returns the relative distance of `value` from the limit: negative if it violates the limit, minus infinity if it
 * is undefined. */
double objective_margin(const struct objective *objective, double value);
/* Returns false if the objective is no upper limit on the response time. */
bool objective_limits_latency(const struct objective *objective, struct latency_limit *limit);
/* Whether the objective is an upper limit on a watch that keeps growing. A longer run would then miss the limit. */
bool objective_watch_grows(const struct objective *objective, const struct run_result *result);
/* Whether the run may have counted too little for this objective. OBJECTIVE_UNDERCOUNTED gives the reason. */
bool objective_is_undercounted(const struct objective *objective, const struct run_result *result);
#define OBJECTIVE_UNDERCOUNTED \
    "the certifier could not follow all dependencies, so the counts of anomalies may be too low"
/* Whether the objective is on a count or a maximum, which grow with the length of a run. */
bool objective_depends_on_length(const struct objective *objective);
/* Whether the objective limits this count, or its share. */
bool objective_is_on(const struct objective *objective, const char *count);
bool objectives_allow_giving_up(const struct objective *objectives, size_t count);

/* Adds "p99 < 100 ms". A time is always in ms, because programs find a requirement of the verdict by these words. */
void objective_add(const struct objective *objective, struct text *out);
/* Adds a value of the metric with its unit: "89.49 ms", "5%", "400/s". */
void objective_add_amount(size_t metric, double value, struct text *out);

typedef bool objective_test(const struct objective *objective);
/* Whether one of the objectives passes the test. */
bool objectives_have(const struct objective *objectives, size_t count, objective_test *test);
static inline bool objective_is_on_watch(const struct objective *objective) { return objective->of.is_watch; }
/* Such an objective shows that the user means the waiting rows as a queue, and not as a stock. */
bool objective_is_on_jobs(const struct objective *objective);
static inline bool objective_limits_job_p99(const struct objective *objective) {
    return objective->below && objective_is_on(objective, "job_wait_p99_ms");
}

#endif

/* paper_plan.h - a plan whose config is real, and whose probes and answers a test writes by hand. */
#ifndef CCSIM_TESTS_CAPACITY_PAPER_PLAN_H
#define CCSIM_TESTS_CAPACITY_PAPER_PLAN_H

#include "sim/capacity/plan/setup/plan_load.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/harness.h"

/* Each member may be left out. The plan then varies the rate of a row that is held for 1 ms, under 2pl. */
struct paper_question {
    enum planner_variable vary;
    const char *key;       /* for PLANNER_OTHER */
    const char *objective; /* the default is p99 < 100ms */
    const char *sets[5];
    const char *sql;      /* transactions on the table t (id, n), which has row 1 */
    const char *workload; /* a built-in one, or NULL */
};

struct paper_plan {
    struct plan plan; /* it has two replications, and the range 1 to 1000 */
    struct planner_request request;
    struct objective objective;
    struct paper_question question;
    struct text config;
    struct experiment_request experiment;
    struct plan_experiments experiments;
};

struct plan *paper_open(struct paper_plan *paper, struct paper_question question);
void paper_close(struct paper_plan *paper);
/* Adds the probes of both replications, and returns the first. They keep up, and the objective's metric is `result`. */
struct probe *paper_add_probes(struct plan *plan, size_t point, double value, double result);
/* Copies the findings in `given` to the point's answer. Its value is 100 by default. Its probes have the result 50, and
 * those of a lower planned rate have the result 30. */
struct answer *paper_set_answer(struct plan *plan, size_t point, const struct answer *given);
/* Fails unless the text has `wanted` and lacks `unwanted`. Both may be NULL. */
void paper_expect(const struct text *text, const char *wanted, const char *unwanted);

#endif

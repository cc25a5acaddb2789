/* test_objective.c - the objectives of a plan: how they are read, and what they say of a value. */
#include <math.h>

#include "sim/capacity/plan/answer/plan_objective.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/analysis/check.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/harness.h"

static struct objective read_good(const char *words) {
    struct objective objective;
    struct text error = {0};
    if (!planner_objective_parse(words, 0, &objective, &error)) {
        fail_msg("%s", text_string(&error));
    }
    return objective;
}

static void good_ones_are_read(void **state) {
    (void)state;
    static const struct {
        const char *words, *told, *metric;
        double limit;
    } rows[] = {{"response_p99_ms < 50", "response_p99_ms < 50", "response_p99_ms", 50},
                {" response_p99_ms<=1.5s ", "response_p99_ms <= 1500", "response_p99_ms", 1500},
                {"response_mean_ms < 50ms", "response_mean_ms < 50", "response_mean_ms", 50},
                {"abort_rate <= 5%", "abort_rate <= 0.05", "abort_rate", .05},
                {"throughput_tps >= 100/s", "throughput_tps >= 100", "throughput_tps", 100},
                {"wait < 10ms", "wait_per_commit_ms < 10", "wait_per_commit_ms", 10},
                {"wait_mean < 10ms", "wait_mean_ms < 10", "wait_mean_ms", 10},
                {"fairness_jain > 0.9", "fairness_jain > 0.9", "fairness_jain", .9}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct objective objective = read_good(rows[i].words);
        size_t count;
        assert_string_equal(objective.text, rows[i].told);
        assert_string_equal(metrics_all(&count)[objective.of.metric].name, rows[i].metric);
        assert_near(objective.limit, rows[i].limit, 1e-12);
        objective_free(&objective);
    }
}

static void each_upper_limit_needs_all_types(void **state) {
    (void)state;
    static const struct {
        const char *words;
        bool needs_all;
    } rows[] = {
        {"response_p99_ms < 50", true}, {"gave_up < 1", true}, {"deadlocks < 10", true}, {"commits > 100", false}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct objective objective = read_good(rows[i].words);
        assert_int_equal(check_needs_all_types(&objective), rows[i].needs_all);
        objective_free(&objective);
    }
}

static void bad_ones_are_explained(void **state) {
    (void)state;
    static const struct {
        const char *words, *part;
    } rows[] = {{"respons_p99_ms < 50", "did you mean response_p99_ms?"},
                {"response_p99_ms = 50", "no < or >"},
                {"response_p99_ms < 5%", "not a value of response_p99_ms (ms)"},
                {"abort_rate < 5ms", "not a value of abort_rate (share)"},
                {"abort_rate < 5", "`5' is more than 100%; a share is written 5%"},
                {"fairness_jain > high", "`high' is not a value of fairness_jain"},
                {"response_p99_ms <", "`' is not a value"},
                {"response_p99_ms < inf", "`inf' is not a value"},
                {"< 5", "no metric `'"}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct objective objective;
        struct text error = {0};
        assert_true(!planner_objective_parse(rows[i].words, 0, &objective, &error));
        assert_contains(text_string(&error), rows[i].part);
        text_free(&error);
    }
}

static void limits_are_strict_or_not(void **state) {
    (void)state;
    static const struct {
        const char *words;
        bool at, above, below;
    } rows[] = {{"abort_rate < 0.5", false, false, true},
                {"abort_rate <= 0.5", true, false, true},
                {"abort_rate > 0.5", false, true, false},
                {"abort_rate >= 0.5", true, true, false}};
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct objective objective = read_good(rows[i].words);
        assert_true(objective_holds(&objective, .5) == rows[i].at);
        assert_true(objective_holds(&objective, .6) == rows[i].above);
        assert_true(objective_holds(&objective, .4) == rows[i].below);
        assert_true(!objective_holds(&objective, (double)NAN));
        assert_near(objective_margin(&objective, .6), rows[i].above ? .2 : -.2, 1e-12);
        objective_free(&objective);
    }
}

/* An objective holds of a run only if the run came to its end and its backlog did not grow. */
static void a_backlog_meets_nothing(void **state) {
    (void)state;
    struct objective objective = read_good("abort_rate < 0.5");
    struct planner_request request = {.objectives = &objective, .objective_count = 1};
    struct plan plan = {.request = &request};
    struct probe_outcome outcome = {.end = PROBE_OK, .keeps_up = true};
    assert_true(plan_meets(&plan, &outcome));
    outcome.keeps_up = false;
    assert_true(!plan_meets(&plan, &outcome));
    outcome.keeps_up = true;
    for (int end = PROBE_SATURATED; end <= PROBE_LOST; end++) {
        outcome.end = (enum probe_end)end;
        assert_true(!plan_meets(&plan, &outcome));
    }
    objective_free(&objective);
}

TEST_GROUP(objective, cmocka_unit_test(each_upper_limit_needs_all_types), cmocka_unit_test(good_ones_are_read),
           cmocka_unit_test(bad_ones_are_explained), cmocka_unit_test(limits_are_strict_or_not),
           cmocka_unit_test(a_backlog_meets_nothing))

/* test_plan_retest.c - which points of a curve are measured again, and what the curve then shows. */

#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/capacity/plan/search/plan_probe.h"
#include "sim/capacity/plan/search/plan_retest.h"
#include "tests/capacity/paper_plan.h"

/* The answer is 100. The probes of its curve miss the objective from `low` to `high`. */
static struct answer *add_curve(struct plan *plan, struct answer given, double low, double high) {
    given.found = true;
    struct answer *answer = paper_set_answer(plan, 0, &given);
    struct plan_curve curve = plan_curve_of(plan, answer);
    for (size_t k = 0; k < curve.count; k++) {
        double value = curve.values[k];
        paper_add_probes(plan, 0, value, /*result=*/value >= low && value <= high ? 500 : 50);
    }
    return answer;
}

static void expect_retests(struct plan *plan, const struct answer *answer, const char *expected) {
    size_t first = plan->probes.count;
    plan_retest_request(plan, answer);
    SCOPED_TEXT(values);
    for (size_t k = first; k < plan->probes.count; k += 2) {
        text_add(&values, "%g ", plan->probes.items[k].value);
    }
    assert_string_equal(text_string(&values), expected);
}

static void only_a_few_misses_on_the_safe_side_of_the_check_are_retested(void **state) {
    (void)state;
    static const struct {
        const char *retested;
        double low, high, passed_check, other_end;
        enum plan_goal goal;
        bool needs_fixed_length;
    } cases[] = {{"", 110, 200, 100, 0, GOAL_MAX, false},
                 {"90 ", 90, 200, 100, 0, GOAL_MAX, false},
                 {"20 40 60 ", 20, 200, 100, 0, GOAL_MAX, false},
                 {"60 ", 1, 60, 100, 50, GOAL_MAX, false},
                 {"", 90, 200, 0, 0, GOAL_MAX, false},
                 {"", 90, 200, 100, 0, GOAL_MAX, true},
                 {"120 110 ", 1, 200, 100, 0, GOAL_MIN, false},
                 {"110 ", 1, 200, 100, 115, GOAL_MIN, false}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){0});
        paper.request.folder = "out";
        plan->goal = cases[i].goal;
        plan->needs_fixed_length = cases[i].needs_fixed_length;
        struct answer given = {.passed_check = cases[i].passed_check, .other_end = cases[i].other_end};
        expect_retests(plan, add_curve(plan, given, cases[i].low, cases[i].high), cases[i].retested);
        paper_close(&paper);
    }
}

static void the_planned_rate_is_retested_with_and_without_a_curve(void **state) {
    (void)state;
    static const struct {
        const char *folder, *retested;
    } cases[] = {{"out", "20 40 60 80 "}, {NULL, "80 "}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){0});
        paper.request.folder = cases[i].folder;
        struct answer given = {.passed_check = 100, .stall = {80, .fails_at = 90}};
        expect_retests(plan, add_curve(plan, given, 20, 200), cases[i].retested);
        paper_close(&paper);
    }
}

/* A transaction takes 1 ms. The config's own runs last 1 s, so they have about 90 commits. */
static void the_curve_shows_the_retest_even_if_it_misses(void **state) {
    (void)state;
    static const char *const objectives[] = {"response_p99_ms < 100", "response_p99_ms < 0.5"};
    for (size_t i = 0; i < 2; i++) {
        struct paper_plan paper;
        struct plan *plan = paper_open(&paper, (struct paper_question){.objective = objectives[i]});
        paper.request.folder = "out";
        const struct answer *answer = add_curve(plan, (struct answer){.passed_check = 100, .other_end = 80}, 90, 90);

        struct probe_runner runner = {.plan = plan, .first_new = plan->probes.count};
        plan_retest_request(plan, answer);
        assert_int_equal(plan_compute(&runner), EXIT_CODE_DONE);
        assert_int_equal(plan_summary_at(plan, 0, 90).met, i == 0);
        assert_near(plan_drawn_mean(plan, answer, 90, paper.objective.slot), 2, 1);
        assert_true(plan_mean(plan, 0, 90, metric_number("commits")) > (double)PLAN_CHECK_TRANSACTIONS);
        paper_close(&paper);
    }
}

TEST_GROUP(plan_retest, cmocka_unit_test(only_a_few_misses_on_the_safe_side_of_the_check_are_retested),
           cmocka_unit_test(the_planned_rate_is_retested_with_and_without_a_curve),
           cmocka_unit_test(the_curve_shows_the_retest_even_if_it_misses))

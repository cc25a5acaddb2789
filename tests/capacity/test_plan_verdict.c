/* test_plan_verdict.c - the notes on a rate that a server has confirmed. */
#include "sim/capacity/plan/show/plan_verdict.h"
#include "tests/support/loaded_point.h"

/* The server has carried 100 arrivals a second, and was overloaded by 120. */
static void expect_notes(double overload_throughput, const char *expected) {
    struct confirm_run runs[] = {
        {.value = 100, .throughput = 100, .is_check = true, .verdict = CONFIRM_MET},
        {.value = 120, .throughput = overload_throughput, .is_check = true, .verdict = CONFIRM_MISSED}};
    struct plan_reading readings[] = {{.is_served = true}, {.is_served = false}};
    struct runner_server server = {.facts.server = "PostgreSQL"};
    struct planner_request request = {.vary = PLANNER_ARRIVAL_RATE, .server = &server, .calibration = ""};
    struct experiment_facts facts = {0};
    struct loaded_point loaded;
    loaded_point_open(
        &loaded,
        "[experiment]\nalgorithm = 2pl\nduration = 1s\n[system]\narrival_rate = 100\n[cost]\ncpu_access = 1ms\n[workload]\nname = hot_row\n");
    struct plan plan = {.request = &request,
                        .experiment = loaded.experiment,
                        .facts = &facts,
                        .confirm = {.goal = GOAL_MAX, .value = 100, .missed = 120, .runs = {.items = runs, .count = 2}},
                        .readings = {.items = readings, .count = 2}};

    struct plan_words words = {0};
    plan_word_verdict(&plan, &words);
    assert_string_equal(text_string(&words.details), expected);

    text_free(&words.number);
    text_free(&words.limit);
    text_free(&words.certainty);
    text_free(&words.details);
    loaded_point_close(&loaded);
}

static void only_an_overload_that_lowers_the_throughput_gets_a_note(void **state) {
    (void)state;
    expect_notes(60, " At 120, the commits fell to 60 a second, so the server may not recover from a peak.");
    expect_notes(105, "");
}

static void a_run_with_errors_is_no_overload(void **state) {
    (void)state;
    struct confirm_run runs[] = {{.verdict = CONFIRM_MISSED}, {.verdict = CONFIRM_MISSED}};
    struct plan_reading readings[] = {{.is_served = false},
                                      {.outcome.shortfall = "the transactions ended in an error"}};
    struct plan plan = {.confirm.runs = {.items = runs, .count = 2}, .readings = {.items = readings, .count = 2}};
    assert_string_equal(plan_verdict_of(&plan, 0), "overload");
    assert_string_equal(plan_verdict_of(&plan, 1), "missed");

    assert_true(plan_verdict_hides_metric(&plan, 0, metric_number("response_p99_ms")));
    assert_false(plan_verdict_hides_metric(&plan, 0, metric_number("throughput_tps")));
    assert_false(plan_verdict_hides_metric(&plan, 1, metric_number("response_p99_ms")));
}

TEST_GROUP(plan_verdict, cmocka_unit_test(only_an_overload_that_lowers_the_throughput_gets_a_note),
           cmocka_unit_test(a_run_with_errors_is_no_overload))

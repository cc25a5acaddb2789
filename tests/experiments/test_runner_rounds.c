/* test_runner_rounds.c - how many runs a precision needs, against Student's t, and how many a check gets. */
#include <math.h>

#include "sim/experiments/run/runner_private.h"
#include "tests/support/harness.h"

/* A precision of 25% allows a half-width of 20 around a mean of 100. The half-width of 100 - d, 100 and 100 + d is 2.48 d. */
static void a_round_adds_the_missing_runs_but_at_most_doubles_them(void **state) {
    (void)state;
    static const struct {
        double values[3];
        uint32_t limit, wanted;
    } cases[] = {
        {{92, 100, 108}, 50, 3}, /* 19.9 is precise enough */
        {{90, 100, 110}, 50, 5}, /* 3 * (24.8 / 20)^2 = 4.6 */
        {{50, 100, 150}, 50, 6},
        {{50, 100, 150}, 4, 4},
        {{-1, 0, 1}, 50, 6},                              /* no interval is a small share of 0 */
        {{100, (double)NAN, (double)NAN}, 50, 6},         /* one value has no interval */
        {{(double)NAN, (double)NAN, (double)NAN}, 50, 3}, /* the metric does not apply */
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment_facts facts = {.precision = 0.25, .replications_max = cases[i].limit};
        assert_int_equal(runner_replications_wanted(&facts, cases[i].values, 1, 3), cases[i].wanted);
    }
}

/* After a stall, `fast` meets the objective, and `slow` misses it at once. */
static void assert_runs(const char *method, double fast_runs, double slow_runs) {
    SCOPED_TEXT(config);
    text_add(&config,
             "[experiment]\nalgorithm = fast slow\nwarmup = 0\nduration = 40s\n%s\n"
             "[system]\narrival_rate = 20/s\nstall = 100ms\n[cost]\ncpu_access = 1ms\n"
             "[workload]\nname = hot_row\n[algorithm fast]\ntype = 2pl\n"
             "[algorithm slow]\ntype = 2pl\ncost.log_force = 30ms\n",
             method);
    struct experiment_request loading = {
        .files = (const char *[]){"test.ini"}, .file_count = 1, .text = config.bytes, .may_add_runs = true};
    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&loading, &errors);
    assert_string_equal(text_string(&errors), "");

    struct objective objective;
    assert_true(objective_parse("p50 < 25ms", &objective, &errors));
    SCOPED_TEXT(summary);
    struct runner_request request = {
        .summary = &summary,
        .folder = test_directory(),
        .workers = 1,
        .fresh = true,
        .quiet = true,
        .command = "ccsim run",
        .selection = "",
        .verdict = {.objectives = &objective, .objective_count = 1, .compares_versions = true}};
    assert_int_equal(runner_run(experiment, &request), EXIT_CODE_DONE);

    struct csv table;
    assert_true(csv_parse(&table, summary.bytes, "summary.csv"));
    assert_near(cells_value(&table.cells, 1, "replications"), fast_runs, 0);
    assert_near(cells_value(&table.cells, 2, "replications"), slow_runs, 0);
    csv_free(&table);
    objective_free(&objective);
    experiment_free(experiment);
}

static void a_passed_check_gets_twenty_runs_and_its_partner_as_many(void **state) {
    (void)state;
    assert_runs("", 20, 5);
    assert_runs("precision = 50%", 20, 5);
    assert_runs("compare = fast", 20, 20);
    assert_runs("compare = slow", 20, 20);
}

TEST_GROUP(runner_rounds, cmocka_unit_test(a_round_adds_the_missing_runs_but_at_most_doubles_them),
           cmocka_unit_test(a_passed_check_gets_twenty_runs_and_its_partner_as_many))

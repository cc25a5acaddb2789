/* test_plan_idle.c - a plan refuses a type that does no work at any load. */
#include "sim/capacity/plan/search/plan_idle.h"
#include "sim/capacity/plan/search/plan_outcome.h"
#include "tests/support/loaded_point.h"

/* The only offer begins in the year 2100. */
static struct probe probe_of(const struct plan *plan, const char *buy) {
    SCOPED_TEXT(config);
    text_add(&config,
             "[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 1s\n[rates]\nlook = 50/s\nbuy = 100/s\n"
             "[restart]\nmax_attempts = 50\n[workload]\nname = sql\n[sql]\n"
             "CREATE TABLE offer (id serial PRIMARY KEY, stock int, starts_at timestamp);\n"
             "INSERT INTO offer (stock, starts_at) VALUES (1000, '2100-01-01');\n"
             "-- transaction look\nSELECT stock FROM offer;\n-- transaction buy\n%s\n",
             buy);
    struct loaded_point loaded;
    struct run_result result;
    struct probe probe = {0};
    loaded_point_open(&loaded, config.bytes);
    run_simulate(&loaded.point.spec, &result);
    plan_summarize(plan, &loaded.point.spec, &result, &probe.outcome);
    run_result_free(&result);
    loaded_point_close(&loaded);
    return probe;
}

#define WORKS "UPDATE offer SET stock = stock - 1 WHERE id = 1;"
#define IDLES "UPDATE offer SET stock = stock - 1 WHERE id = 1 AND starts_at <= now();"
#define LOOPS IDLES "\n\\if :ROW_COUNT = 0\n\\retry\n\\endif"

static void only_a_type_that_never_works_is_refused(void **state) {
    (void)state;
    static const struct {
        const char *first, *second; /* what `buy` does in two runs */
        double second_s;
        enum exit_code code;
    } cases[] = {
        {IDLES, IDLES, 1, EXIT_CODE_USAGE},   {LOOPS, LOOPS, 1, EXIT_CODE_USAGE}, {IDLES, WORKS, 10, EXIT_CODE_DONE},
        {IDLES, WORKS, 1e6, EXIT_CODE_USAGE}, {WORKS, WORKS, 1, EXIT_CODE_DONE},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct planner_request request = {.vary = PLANNER_ARRIVAL_RATE};
        struct experiment_facts facts = {0};
        struct plan plan = {.request = &request, .facts = &facts};
        struct probe probes[] = {probe_of(&plan, cases[i].first), probe_of(&plan, cases[i].second)};
        probes[1].outcome.metrics[PLAN_SECONDS_SLOT] = cases[i].second_s;
        plan.probes = (struct probes){.items = probes, .count = 2};
        assert_int_equal(plan_idle_check_probes(&plan), cases[i].code);
    }
}

static void jobs_that_cannot_be_counted_are_refused(void **state) {
    (void)state;
    struct planner_request request = {0};
    struct probe probe = {.outcome.has_unsure_jobs = true};
    struct plan plan = {.request = &request, .probes = {.items = &probe, .count = 1}};
    assert_int_equal(plan_idle_check_probes(&plan), EXIT_CODE_USAGE);

    struct probe probes[] = {probe, {.outcome.has_figures_of_jobs = true}};
    plan.probes = (struct probes){.items = probes, .count = 2};
    assert_int_equal(plan_idle_check_probes(&plan), EXIT_CODE_DONE);
}

TEST_GROUP(plan_idle, cmocka_unit_test(only_a_type_that_never_works_is_refused),
           cmocka_unit_test(jobs_that_cannot_be_counted_are_refused))

/* test_saturation.c - the signs of a saturated lock or CPU. The truth is the utilisation law. */
#include "sim/capacity/plan/search/saturation.h"
#include "tests/support/runs.h"

enum { RUNS = 4, SECONDS = 60 };

/* Transactions whose waits rise evenly from 0 to `longest_wait_s`. */
struct group {
    size_t type;
    int count;
    double running_s, longest_wait_s;
};

struct lock_case {
    const char *name;
    size_t types;
    int rows, blocked_at_end; /* of the first group */
    struct group groups[2];
    enum saturation_kind expected;
};

static void add_group(struct group group, struct run_result *own) {
    for (int i = 0; i < group.count; i++) {
        double wait_ns = 1e9 * group.longest_wait_s * i / group.count;
        histogram_record(&own->wait, (int64_t)wait_ns);
        histogram_record(&own->response, (int64_t)(wait_ns + 1e9 * group.running_s));
        own->wait_sum_ns += wait_ns;
        own->blocked_area_ns += wait_ns;
    }
}

static struct saturation judge_case(const struct lock_case *test, const char *load) {
    struct run_result result = {.sim_seconds = SECONDS, .type_count = test->types, .live_after = test->blocked_at_end};
    result.hotspots = mem_new(1, sizeof *result.hotspots);
    struct run_result *types = &result;
    if (test->types > 0) {
        types = result.types = mem_new(test->types, sizeof *result.types);
    }

    struct run_result *first = &types[test->groups[0].type];
    add_group(test->groups[0], first);
    first->blocked = test->blocked_at_end;
    if (test->groups[0].count == 0) {
        first->blocked_area_ns = 1e9 * (double)SECONDS * test->blocked_at_end / 2;
    }
    for (int row = 0; row < test->rows; row++) {
        hot_rows_add(&result.hotspots->locks, "item", row, (int64_t)(first->blocked_area_ns / test->rows));
    }
    add_group(test->groups[1], &types[test->groups[1].type]);

    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "2pl", "hot_row"));
    assert_true(spec_set(&spec, load, &error));
    struct probe probe = {.outcome.saturation = saturation_signs_of(&spec.run, &result)};
    run_result_free(&result);
    spec_close(&spec);
    return saturation_judge(&probe, 1);
}

static void only_a_full_lock_counts_as_saturated(void **state) {
    (void)state;
    static const struct lock_case cases[] = {
        {"a full row", 2, 1, 15, {{1, 300, .2, 3}}, SATURATION_LOCK},
        {"a row that is 70% busy", 2, 1, 2, {{1, 210, .2, .6}}, SATURATION_NONE},
        {"beside a slow reader", 2, 1, 15, {{1, 300, .2, 3}, {0, 100, 30, 0}}, SATURATION_LOCK},
        {"a rare branch", 2, 1, 15, {{1, 300, .2, 3}, {1, 50000, .001, .001}}, SATURATION_LOCK},
        {"a rare branch of the only type", 0, 1, 15, {{0, 300, .2, 3}, {0, 50000, .001, 0}}, SATURATION_LOCK},
        {"a pause outside the lock", 2, 1, 15, {{1, 300, 10, 3}}, SATURATION_LOCK},
        {"no waiter has committed", 2, 1, 5, {{1, 0, 0, 0}}, SATURATION_LOCK},
        {"100 rows that are 70% busy", 2, 100, 100, {{1, 21000, .2, .6}}, SATURATION_NONE},
        {"100 full rows", 2, 100, 1500, {{1, 30000, .2, 3}}, SATURATION_LOCK},
        {"short writers behind a batch", 2, 1, 500, {{1, 6000, .001, 2}, {0, 3, 2, 0}}, SATURATION_NONE},
        {"readers behind a batch", 2, 1, 0, {{1, 6000, .05, 2}, {0, 3, 2, 0}}, SATURATION_NONE},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct saturation found = judge_case(&cases[i], "system.arrival_rate=30/s");
        if (found.kind != cases[i].expected ||
            (found.kind == SATURATION_LOCK && found.type != cases[i].groups[0].type)) {
            fail_msg("%s", cases[i].name);
        }
    }
    assert_int_equal(judge_case(&cases[0], "system.terminals=16").kind, SATURATION_NONE);
}

static void the_runs_decide_together(void **state) {
    (void)state;
    static const struct {
        size_t runs, queues;
        double drift, cpu_shares[RUNS];
        enum saturation_kind expected;
        bool wants_runs;
    } cases[] = {
        {2, 2, .7, {0}, SATURATION_LOCK, false},
        {4, 2, .7, {0}, SATURATION_LOCK, true},
        {4, 1, .7, {0}, SATURATION_NONE, false},
        {2, 2, .25, {0}, SATURATION_NONE, true},
        {2, 2, .05, {.3, .6}, SATURATION_NONE, false},
        {2, 0, 0, {1, 1}, SATURATION_CPUS, false},
        {2, 0, 0, {.9, .9}, SATURATION_NONE, true},
        {4, 0, 0, {.91, .99, .94, .97}, SATURATION_CPUS, false},
        {4, 0, 0, {.97, .975, .972, .968}, SATURATION_NONE, false},
    };
    static struct probe probes[RUNS];
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        for (size_t run = 0; run < RUNS; run++) {
            probes[run].outcome.saturation = (struct saturation_signs){.drift = cases[i].drift,
                                                                       .load = 1,
                                                                       .ends_with_queue = run < cases[i].queues,
                                                                       .cpu_share = cases[i].cpu_shares[run]};
        }
        struct saturation found = saturation_judge(probes, cases[i].runs);
        if (found.kind != cases[i].expected || found.wants_runs != cases[i].wants_runs) {
            fail_msg("case %zu", i);
        }
    }
}

static void short_runs_together_show_that_the_pool_falls_behind(void **state) {
    (void)state;
    static const struct {
        const char *load;
        size_t runs;
        bool outgrows_pool;
    } cases[] = {{"system.arrival_rate=5000/s system.mpl=100", RUNS, true},
                 {"system.arrival_rate=5000/s system.mpl=100", 1, false},
                 {"system.arrival_rate=5000/s system.mpl=300", RUNS, false},
                 {"system.terminals=300 system.mpl=100", RUNS, false}};
    static struct probe probes[RUNS];
    static struct hotspots no_waits;
    struct run_result result = {.sim_seconds = 1, .live_after = 250, .live_change = 150, .hotspots = &no_waits};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct spec spec;
        SCOPED_TEXT(error);
        assert_true(spec_open(&spec, "2pl", "hot_row"));
        assert_true(spec_set(&spec, cases[i].load, &error));
        for (size_t run = 0; run < RUNS; run++) {
            probes[run].outcome.saturation = saturation_signs_of(&spec.run, &result);
        }
        assert_int_equal(saturation_judge(probes, cases[i].runs).outgrows_pool, cases[i].outgrows_pool);
        spec_close(&spec);
    }
}

TEST_GROUP(saturation, cmocka_unit_test(only_a_full_lock_counts_as_saturated),
           cmocka_unit_test(the_runs_decide_together),
           cmocka_unit_test(short_runs_together_show_that_the_pool_falls_behind))

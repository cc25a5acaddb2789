/* test_long_queues.c - runs with long queues for few rows. They reach the structures that replace walks along a queue or
 * a chain of versions. CHECK_SLOW compares each answer of these structures with the walk. */
#include "tests/support/runs.h"

static void expect_commits(const char *algorithm, const char *workload, const char *settings) {
    struct run_result result = run_of(algorithm, workload, "certify=yes warmup=0 restart.delay=exp(10ms) %s %s",
                                      runs_prompt(algorithm), settings);
    assert_int_equal(result.status, RUN_OK);
    assert_true(result.commits > 0);
    run_result_free(&result);
}

static void waiters_are_counted_despite_aborts_and_scans(void **state) {
    (void)state;
    static const char *const algorithms[] = {"2pl", "wound-wait", "ssi", "to", "postgres", "mysql", "cockroachdb"};
    const char *settings = "system.terminals=100 duration=1s cost.cpu_waiter=5us cost.wake=20us cost.deadlock=1ms";
    for (size_t i = 0; i < sizeof algorithms / sizeof algorithms[0]; i++) {
        expect_commits(algorithms[i], "bank", settings);
        expect_commits(algorithms[i], "job_queue", settings);
    }
    expect_commits("2pl", "bank", "system.terminals=100 duration=1s cost.cpu_waiter=5us sites.count=3");
}

/* While a client waits, each of the other clients adds a version. */
static void old_timestamps_find_their_versions(void **state) {
    (void)state;
    expect_commits("cockroachdb", "hot_row", "system.terminals=300 duration=10s");
    expect_commits("cockroachdb-rc", "hot_row", "system.terminals=300 duration=10s sites.count=3");
}

static void searches_among_upgraders_miss_no_blocker(void **state) {
    (void)state;
    static const char *const algorithms[] = {"2pl", "mgl", "lock-rr"};
    for (size_t i = 0; i < sizeof algorithms / sizeof algorithms[0]; i++) {
        expect_commits(algorithms[i], "hot_row",
                       "system.terminals=40 duration=1s workload.hot_access=read_write cost.cpu_lock=10us");
    }
}

TEST_GROUP(long_queues, cmocka_unit_test(waiters_are_counted_despite_aborts_and_scans),
           cmocka_unit_test(old_timestamps_find_their_versions),
           cmocka_unit_test(searches_among_upgraders_miss_no_blocker))

/* test_unused_site.c - an unused second site changes nothing but the cost of messages, and no work outlasts its client. */
#include "sim/storm/storm_twin.h"
#include "tests/support/runs.h"
#include "tests/support/selection.h"

#define UNUSED " sites.count=2 sites.place=s1 sites.clients=s1"
#define REMOTE " sites.count=2 sites.place=s2 sites.clients=s1 sites.round_trip=2ms"
#define WINDOW "warmup=0s duration=2s "

static void assert_law(const struct cc_ops *algorithm, uint64_t seed, uint64_t number) {
    struct storm_world world;
    struct text wrong = {0};
    struct storm_subject subject = {.algorithm = algorithm, .seed = seed, .number = number, .sites = STORM_SITES_ONLY};
    storm_world_draw(&world, &subject);
    storm_load_draw(&world, &subject);
    storm_twin_check(&world, &wrong);
    if (wrong.length > 0) {
        fail_msg("%s, world %d: %s", algorithm->name, (int)number, text_string(&wrong));
    }
    storm_world_free(&world);
}

/* In these worlds, a statement holds the lock on its source row while it writes several rows. */
static void a_local_source_needs_no_statement_of_its_own(void **state) {
    (void)state;
    assert_law(cc_find("lock-rc"), 251341, 528);
    assert_law(cc_find("lock-rc"), 251368, 320);
}

/* With the drawn timeout of this world, a resend and a retry would ask for a connection in the same nanosecond. */
static void a_client_timeout_gets_an_instant_of_its_own(void **state) {
    (void)state;
    assert_law(cc_find("wait-die"), 2000001, 17);
}

static void random_worlds_keep_the_law(void **state) {
    (void)state;
    uint64_t first = test_long() ? 1 : 2, last = test_long() ? 150 : 12; /* world 1 loads a large TPC-C database */
    SELECTION_EACH (i) {
        for (uint64_t number = first; (cc_registry[i]->flags & CC_SITES) != 0 && number <= last; number++) {
            assert_law(cc_registry[i], test_seed(1), number);
        }
    }
}

static void mgl_chooses_by_the_size_of_the_whole_transaction(void **state) {
    (void)state;
    const char *settings =
        WINDOW "system.terminals=1 cost.cpu_access=1ms cost.cpu_lock=1ms workload.rows=1000 workload.requests=4 "
               "algorithm.granularity=auto algorithm.escalation=4";
    struct run_result one = run_of("mgl", "ycsb", "%s", settings), two = run_of("mgl", "ycsb", "%s" UNUSED, settings);
    assert_int_equal(two.commits, one.commits);
    run_result_free(&one);
    run_result_free(&two);
}

static void assert_same(const char *algorithm, const char *workload, const char *settings) {
    struct run_result one = run_of(algorithm, workload, WINDOW "%s", settings);
    struct run_result two = run_of(algorithm, workload, WINDOW "%s" UNUSED " sites.inside=0", settings);
    assert_true(one.commits > 0);
    assert_int_equal(two.commits, one.commits);
    assert_int_equal(runs_aborts(&two), runs_aborts(&one));
    assert_int_equal(two.waits, one.waits);
    assert_int_equal(two.cpu_busy_ns, one.cpu_busy_ns);
    run_result_free(&one);
    run_result_free(&two);
}

static void free_statements_do_not_take_turns(void **state) {
    (void)state;
    assert_same("2pl", "bank",
                "system.terminals=8 system.start_within=0 system.think_time=1ms cost.cpu_access=0 workload.rows=4");
}

static void cockroachdb_pays_once_for_finding_a_deadlock(void **state) {
    (void)state;
    assert_same("cockroachdb", "bank",
                "system.terminals=6 system.think_time=exp(1ms) cost.cpu_access=1ms cost.cpu_detect=7us "
                "cost.round_trip=13us cost.wake=3us restart.delay=exp(5ms) workload.rows=4 workload.access=increment "
                "algorithm.push_after=1ms algorithm.victim=youngest");
}

/* Each transaction has one statement, which is refused or paid. So no commit can take longer than the others. */
static void arrivals_owe_nothing(void **state) {
    (void)state;
    struct run_result result =
        run_of("no-wait", "hot_row",
               WINDOW "system.arrival_rate=200/s cost.cpu_access=0 cost.statement=5ms restart.max_attempts=1 "
                      "workload.accesses=1 workload.hot_access=increment");
    assert_true(result.gave_up > 0 && result.commits > 0);
    assert_int_equal(result.response_sum_ns, result.commits * 5000000);
    run_result_free(&result);
}

static void assert_alike(const char *algorithm, const char *settings) {
    struct run_result one = run_of(algorithm, "hot_row", WINDOW "%s", settings);
    struct run_result two = run_of(algorithm, "hot_row", WINDOW "%s" UNUSED, settings);
    runs_assert_within((double)two.commits + runs_aborts(&two), (double)one.commits + runs_aborts(&one), 0.05,
                       settings);
    runs_assert_within(two.cpu_busy_ns, one.cpu_busy_ns, 0.05, settings);
    run_result_free(&one);
    run_result_free(&two);
}

static void busy_terminals_do_the_same_work(void **state) {
    (void)state;
    assert_alike("no-wait", "system.terminals=24 system.cpus=4 cost.cpu_statement=1ms restart.delay=1ms");
    assert_alike("wait-die", "system.terminals=24 system.cpus=4 cost.cpu_abort=2ms restart.delay=1ms");
    assert_alike("none", "system.terminals=24 system.cpus=4 cost.cpu_access=1ms cost.cpu_switch=100us");
    assert_alike("none", "system.terminals=8 system.disks=1 cost.cpu_access=1ms cost.io_write=5ms");
}

/* Each terminal can have a few aborts under way. Otherwise the CPUs must have served every abort that is counted. */
static void remote_aborts_are_paid_for(void **state) {
    (void)state;
    static const char *const layouts[] = {REMOTE, " sites.count=3 sites.round_trip=2ms"};
    for (size_t i = 0; i < 2; i++) {
        struct run_result result = run_of(
            "no-wait", "hot_row",
            WINDOW
            "system.terminals=24 system.cpus=1 cost.cpu_access=0 cost.log_force=5ms cost.cpu_abort=5ms restart.delay=1ms %s",
            layouts[i]);
        assert_true(runs_aborts(&result) > 100);
        assert_true(runs_aborts(&result) <= result.cpu_busy_ns / 5e6 + 24);
        run_result_free(&result);
    }
}

static void remote_deferred_writes_limit_the_throughput(void **state) {
    (void)state;
    struct run_result result =
        run_of("none", "hot_row", WINDOW "system.terminals=8 system.disks=1 cost.io_write=20ms" REMOTE);
    assert_in_range(result.commits, 10, 100 + 8);
    run_result_free(&result);
}

TEST_GROUP(unused_site, cmocka_unit_test(random_worlds_keep_the_law), cmocka_unit_test(busy_terminals_do_the_same_work),
           cmocka_unit_test(free_statements_do_not_take_turns), cmocka_unit_test(arrivals_owe_nothing),
           cmocka_unit_test(a_client_timeout_gets_an_instant_of_its_own),
           cmocka_unit_test(cockroachdb_pays_once_for_finding_a_deadlock),
           cmocka_unit_test(a_local_source_needs_no_statement_of_its_own),
           cmocka_unit_test(mgl_chooses_by_the_size_of_the_whole_transaction),
           cmocka_unit_test(remote_aborts_are_paid_for), cmocka_unit_test(remote_deferred_writes_limit_the_throughput))

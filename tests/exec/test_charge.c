/* Every price of the list is paid, and once: one terminal alone, a transaction of four increments, all prices one
 * millisecond, so that the response is the number of what is paid for. No path of a statement is cheaper than another. */
#include "tests/support/runs.h"

static void expect_ms(const char *algorithm, const char *prices, double milliseconds) {
    struct run_result result = run_of(algorithm, "hot_row",
                                      "system.terminals=1 system.cpus=1 cost.cpu_access=1ms workload.accesses=4 "
                                      "workload.hot_rows=0 workload.write_fraction=1 workload.rows=100 duration=10s %s",
                                      prices);
    assert_true(result.commits > 100);
    runs_assert_within(result.response_sum_ns / (double)result.commits * 1e-6, milliseconds, 1e-9, prices);
    run_result_free(&result);
}

static void every_price_is_paid_once(void **state) {
    (void)state;
    static const char *const algorithms[] = {"2pl", "lock-rc", "occ", "si", "to"};
    for (size_t i = 0; i < sizeof algorithms / sizeof algorithms[0]; i++) {
        expect_ms(algorithms[i], "", 4);
        expect_ms(algorithms[i], "cost.cpu_write=1ms", 8);
        expect_ms(algorithms[i], "cost.io_access=1ms", 8);
        expect_ms(algorithms[i], "cost.io_write=1ms", 8);
        expect_ms(algorithms[i], "cost.round_trip=1ms", 9); /* four statements and the commit */
        expect_ms(algorithms[i], "cost.log_force=1ms", 5);
    }
}

static void locks_are_paid_at_the_cpus_or_at_the_latch(void **state) {
    (void)state;
    expect_ms("2pl", "cost.cpu_lock=1ms", 8);
    expect_ms("2pl", "cost.cpu_lock=1ms cost.latch=yes", 8);
    expect_ms("occ", "cost.cpu_validate=1ms", 8); /* the four rows read */
}

/* What is paid for is paid before the next row is asked for: a hot row that comes last is held for its own price and its
 * lock's, 2 ms, and not for what the two cold rows before it cost. */
static void locks_are_paid_as_they_are_taken(void **state) {
    (void)state;
    struct run_result result = run_of("2pl", "hot_row",
                                      "system.terminals=32 system.cpus=unlimited cost.cpu_access=1ms cost.cpu_lock=1ms "
                                      "workload.accesses=3 workload.hot_rows=1 workload.hot_access=increment "
                                      "workload.hot_position=last workload.rows=100000 warmup=1s duration=20s");
    runs_assert_within(runs_tps(&result), 500, .001, "one after another");
    run_result_free(&result);
}

static void expect_tps(const char *settings, double tps) {
    struct run_result result = run_of("2pl", "hot_row",
                                      "system.terminals=4 cost.cpu_access=1ms workload.accesses=1 "
                                      "workload.hot_rows=1 warmup=1s duration=20s %s",
                                      settings);
    runs_assert_within(runs_tps(&result), tps, .002, settings);
    run_result_free(&result);
}

static void a_hot_row_is_idle_during_each_wake_up(void **state) {
    (void)state;
    expect_tps("workload.hot_access=increment cost.wake=1ms", 500);
}

/* Four readers upgrade together: each round has one commit and three deadlocks. */
static void deadlocks_are_paid_one_after_another(void **state) {
    (void)state;
    expect_tps("workload.hot_access=read_write cost.deadlock=3ms restart.delay=0", 100);
}

static void each_purged_version_is_paid(void **state) {
    (void)state;
    expect_ms("si", "cost.cpu_purge=1ms warmup=1s", 8);
    expect_ms("2pl", "cost.cpu_purge=1ms", 4);
}

static void each_undone_write_is_paid(void **state) {
    (void)state;
    struct run_result result = run_of(
        "2pl", "wild",
        "system.terminals=1 cost.cpu_access=1ms cost.cpu_undo=3ms duration=4s "
        "workload.steps_max=1 workload.rows=1 workload.keys_before=1000 workload.hot=0 workload.rollback=1 workload.select_key=0 "
        "workload.select_range=0 workload.update_key=0 workload.update_range=0 workload.delete_key=0 workload.savepoint=0 "
        "workload.rollback_to=0 workload.pause=0"); /* one insert, then a rollback */
    runs_assert_within((double)result.rollbacks, 1000, .01, "rollbacks");
    run_result_free(&result);
}

static void statements_and_begin_have_prices(void **state) {
    (void)state;
    expect_ms("2pl", "cost.round_trip=1ms cost.begin_trip=yes", 10);
    expect_ms("2pl", "cost.statement=1ms", 8);
    expect_ms("2pl", "cost.cpu_statement=1ms", 8);
    expect_tps("workload.hot_access=increment cost.statement=1ms", 500); /* under the lock */
    expect_tps("workload.hot_rows=0 system.cpus=1 cost.statement=1ms", 1000);
    expect_tps("workload.hot_rows=0 system.cpus=1 cost.cpu_statement=1ms", 500);
}

static void waiters_and_context_switches_have_prices(void **state) {
    (void)state;
    expect_tps("workload.hot_access=increment cost.cpu_waiter=1ms", 250);
    expect_tps("workload.hot_rows=0 system.cpus=1 cost.cpu_switch=1ms", 250);
    expect_tps("workload.hot_rows=0 system.cpus=1 cost.cpu_switch=1ms system.mpl=1", 1000);
}

static void each_message_needs_a_cpu_before_its_lock(void **state) {
    (void)state;
    expect_ms("2pl", "cost.cpu_message=1ms", 9); /* four statements and the commit */
    expect_ms("postgres-rc", "cost.cpu_message=1ms cost.begin_trip=yes system.keeps_cpu=yes", 10);
    expect_ms("2pl", "cost.cpu_crowd=1ms", 4);
    /* The row is locked during the access and the COMMIT, but not while the statement arrives. */
    expect_tps("workload.hot_access=increment cost.cpu_message=1ms", 500);
}

/* Each of the two messages pays for the transactions beyond the CPUs, also for blocked ones. */
static void open_transactions_make_messages_dearer(void **state) {
    (void)state;
    expect_tps("workload.hot_rows=0 system.cpus=1 cost.cpu_crowd=1ms", 1000.0 / 7);
    expect_tps("workload.hot_rows=0 system.cpus=2 cost.cpu_crowd=1ms", 2000.0 / 5);
    expect_tps("workload.hot_access=increment system.cpus=1 cost.cpu_crowd=1ms", 1000.0 / 7);
    expect_tps("workload.hot_rows=0 system.cpus=1 cost.cpu_crowd=1ms system.mpl=1", 1000);
    /* Each of two sites counts half of the transactions, which is not beyond its CPUs. */
    const char *sites = "system.terminals=4 system.cpus=2 workload.hot_rows=0 sites.count=2 warmup=1s duration=20s";
    struct run_result without = run_of("2pl", "hot_row", "%s", sites);
    struct run_result with = run_of("2pl", "hot_row", "%s cost.cpu_crowd=1ms", sites);
    runs_assert_within(with.cpu_busy_ns, without.cpu_busy_ns, .05, "CPU time at two sites");
    run_result_free(&without);
    run_result_free(&with);
}

static void a_woken_transaction_needs_a_cpu(void **state) {
    (void)state;
    expect_tps("workload.hot_access=increment cost.cpu_wake=1ms", 500);
    expect_tps("workload.hot_access=increment cost.cpu_wake=1ms cost.wake=2ms", 250);
    expect_ms("2pl", "cost.cpu_wake=1ms", 4);
}

/* On one CPU, a transaction that never pauses meets no lock, so no wake-up is paid. The terminals still take turns. */
static void a_transaction_that_keeps_its_cpu_runs_to_its_end(void **state) {
    (void)state;
    struct run_result result = run_of("2pl", "hot_row",
                                      "system.terminals=4 system.cpus=1 system.keeps_cpu=yes cost.cpu_access=1ms "
                                      "cost.cpu_message=1ms cost.cpu_wake=5ms workload.accesses=1 workload.hot_rows=1 "
                                      "workload.hot_access=increment warmup=1s duration=20s");
    runs_assert_within(runs_tps(&result), 1000.0 / 3, .002, "commits");
    runs_assert_within(result.response_sum_ns / (double)result.commits * 1e-6, 12, 1e-9, "response");
    runs_assert_within(result.cpu_useful_ns, result.cpu_busy_ns, .002, "useful CPU time");
    run_result_free(&result);
}

/* Two clients share one CPU, and a transaction visits six rows of 1 ms. */
#define SIX_ROWS                                                                                     \
    "system.terminals=2 system.cpus=1 system.keeps_cpu=yes cost.cpu_access=1ms workload.accesses=6 " \
    "workload.hot_rows=0 workload.write_fraction=0 "

static void long_work_shares_its_cpu_wherever_the_window_begins(void **state) {
    (void)state;
    static const struct {
        const char *shares_after;
        int first_commit_ms;
    } cases[] = {{"0", 6}, {"6ms", 6}, {"3ms", 9}, {"2ms", 10}};

    /* The window ends before the second commit, at 12 ms. */
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        for (int warmup_us = 500; warmup_us < 6000; warmup_us += 1000) {
            struct run_result result =
                run_of("2pl", "hot_row", SIX_ROWS "system.shares_cpu_after=%s warmup=%dus duration=%dus",
                       cases[i].shares_after, warmup_us, 11500 - warmup_us);
            assert_int_equal(result.commits, 1);
            assert_near(result.response_sum_ns * 1e-6, cases[i].first_commit_ms, 1e-9);
            run_result_free(&result);
        }
    }
}

static void short_statements_do_not_add_up_to_long_work(void **state) {
    (void)state;
    const char *statements = SIX_ROWS "cost.cpu_message=1ms cost.round_trip=exp(1ms) duration=1s";
    struct run_result kept = run_of("2pl", "hot_row", "%s", statements);
    struct run_result shared = run_of("2pl", "hot_row", "%s system.shares_cpu_after=3ms", statements);
    assert_near(shared.response_sum_ns, kept.response_sum_ns, 0);
    run_result_free(&kept);
    run_result_free(&shared);
}

static void two_connections_can_deadlock_a_pool(void **state) {
    (void)state;
    expect_tps("workload.hot_rows=0 system.connections=2 system.mpl=8", 4000);
    expect_tps("workload.hot_rows=0 system.connections=2 system.mpl=2", 0);
}

/* With a timeout near 0 the pool is Erlang's loss system. Two connections at a load of 1 lose a fifth of the arrivals. */
static void a_timeout_sheds_arrivals(void **state) {
    (void)state;
    struct run_result result = run_of("2pl", "hot_row",
                                      "system.arrival_rate=1000/s system.mpl=2 system.connection_timeout=1ns "
                                      "cost.cpu_access=1ms workload.accesses=1 workload.hot_rows=0 duration=100s");
    runs_assert_within((double)result.gave_up, 20000, .03, "timeouts");
    runs_assert_within(runs_tps(&result), 800, .01, "commits");
    run_result_free(&result);
}

TEST_GROUP(charge, cmocka_unit_test(each_message_needs_a_cpu_before_its_lock),
           cmocka_unit_test(open_transactions_make_messages_dearer), cmocka_unit_test(a_woken_transaction_needs_a_cpu),
           cmocka_unit_test(a_transaction_that_keeps_its_cpu_runs_to_its_end),
           cmocka_unit_test(long_work_shares_its_cpu_wherever_the_window_begins),
           cmocka_unit_test(short_statements_do_not_add_up_to_long_work),
           cmocka_unit_test(statements_and_begin_have_prices),
           cmocka_unit_test(waiters_and_context_switches_have_prices),
           cmocka_unit_test(two_connections_can_deadlock_a_pool), cmocka_unit_test(a_timeout_sheds_arrivals),
           cmocka_unit_test(a_hot_row_is_idle_during_each_wake_up),
           cmocka_unit_test(deadlocks_are_paid_one_after_another), cmocka_unit_test(each_purged_version_is_paid),
           cmocka_unit_test(each_undone_write_is_paid), cmocka_unit_test(locks_are_paid_as_they_are_taken),
           cmocka_unit_test(every_price_is_paid_once), cmocka_unit_test(locks_are_paid_at_the_cpus_or_at_the_latch))

/* test_cockroachdb_rates.c - compares CockroachDB's throughput and restart rates with closed forms. */
#include <math.h>

#include "tests/support/runs.h"
#include "tests/support/scenario.h"
#include "tests/support/sections.h"

#define REMOTE "sites.names=A,B sites.clients=A sites.place=B sites.inside=0 "
#define WRITER "[transaction writer]\nlet a = uniform(t)\nsteps = w(t a, 1)\n"

static struct run_result run_mix(const char *settings, const char *mix) {
    struct spec spec;
    struct run_result result;
    struct text error = {0};
    assert_true(spec_open(&spec, "cockroachdb", "mix"));
    if (!spec_set(&spec, "cost.cpu_access=0 cost.log_force=0 warmup=6s", &error) ||
        !spec_set(&spec, settings, &error)) {
        fail_msg("%s", text_string(&error));
    }
    sections_compile(spec.run.workload, spec.workload_options, mix);
    run_simulate(&spec.run, &result);
    assert_false(result.promise_broken);
    spec.run.workload->config.discard(spec.workload_options);
    spec_close(&spec);
    return result;
}

static void expect_hot_row(const char *clients, const char *begin, double holding_ms) {
    char settings[256], mix[128];
    snprintf(settings, sizeof settings,
             REMOTE "sites.clients=%s sites.round_trip=60ms cost.log_force=2ms system.terminals=64 duration=20s",
             clients);
    snprintf(mix, sizeof mix, "[table t]\nrows = 1\n[transaction add]\nbegin = %s\nsteps = w(t 1, +=1)", begin);
    struct run_result result = run_mix(settings, mix);
    runs_assert_within(runs_tps(&result), 1000 / holding_ms, 0.01, "commits per second");
    assert_true(runs_aborts(&result) == 0);
    run_result_free(&result);
}

static void a_hot_row_is_held_for_a_round_trip_and_a_force(void **state) {
    (void)state;
    expect_hot_row("A", "message", 62);
    expect_hot_row("A", "autocommit", 2);
    expect_hot_row("B", "message", 2);
}

/* Half of the arrivals are writers, so each row is written `rate` times per second. */
static void expect_uncertain(int rate, int after_ms) {
    char mix[256];
    snprintf(mix, sizeof mix,
             "[table t]\nrows = %d\n[transaction reader]\nlet a = uniform(t)\nsteps = think(%dms) r(t a)\n" WRITER,
             1000 / rate, after_ms);
    struct run_result result = run_mix(REMOTE "sites.round_trip=0 system.arrival_rate=2000/s duration=100s", mix);
    runs_assert_within((double)result.sites.uncertain_reads / (double)result.types[0].commits,
                       1 - exp(-rate * after_ms / 1000.0), 0.03, "uncertain reads");
    run_result_free(&result);
}

static void writes_before_the_first_visit_are_uncertain(void **state) {
    (void)state;
    expect_uncertain(1, 100);
    expect_uncertain(10, 50);
}

/* In a long run, messages would raise the slow clock. So each reader gets a world of its own. Its timestamp is the
 * writer's time 0, and the next write comes at a quantile of the exponential distribution with a mean of 1 s. */
static void max_offset_limits_the_window(void **state) {
    (void)state;
    enum { READERS = 200 };
    uint64_t uncertain = 0;
    for (int i = 0; i < READERS; i++) {
        double write_ms = -1000 * log((i + 0.5) / (double)READERS);
        uncertain +=
            scenario_expect("cockroachdb", "sites.clock_offset=A +600ms", "A @%.3f: w(x,1) c; B @600: r(x) c", write_ms)
                ->result.sites.uncertain_reads;
    }
    runs_assert_within((double)uncertain / (double)READERS, 1 - exp(-0.5), 0.03, "uncertain reads");
}

static void long_transactions_restart_after_three_seconds(void **state) {
    (void)state;
    static const double thinks_s[] = {2.9, 3.5, 5};
    for (size_t i = 0; i < sizeof thinks_s / sizeof thinks_s[0]; i++) {
        char mix[320];
        snprintf(mix, sizeof mix,
                 "[table t]\nrows = 200\n[table other]\nrows = 0\n[transaction long]\nlet a = uniform(t)\n"
                 "let b = sequence(other)\nsteps = r(t a) think(%gs) i(other b, 1)\n" WRITER,
                 thinks_s[i]);
        struct run_result result = run_mix("system.arrival_rate=400/s restart.max_attempts=1 duration=150s", mix);
        double restarts = (double)result.aborts_by_reason[REASON_RETRY_SERIALIZABLE];
        runs_assert_within(restarts / (restarts + (double)result.types[0].commits), 1 - exp(-fmax(thinks_s[i] - 3, 0)),
                           0.03, "restarts");
        run_result_free(&result);
    }
}

TEST_GROUP(cockroachdb_rates, cmocka_unit_test(a_hot_row_is_held_for_a_round_trip_and_a_force),
           cmocka_unit_test(writes_before_the_first_visit_are_uncertain),
           cmocka_unit_test(max_offset_limits_the_window),
           cmocka_unit_test(long_transactions_restart_after_three_seconds))

/* test_growing_window.c - a window that grows in rounds, against runs that have each length from the start. */
#include "tests/support/runs.h"

enum { FACTOR = 3, ROUNDS = 3, INTERVALS = 10 };

static struct run_result fixed_run(const struct run_spec *first, int round) {
    struct run_spec spec = *first;
    for (int i = 1; i < round; i++) {
        spec.series_ns *= FACTOR;
        spec.duration_ns *= FACTOR;
    }
    struct run_result result;
    run_simulate(&spec, &result);
    return result;
}

static void assert_sums_agree(const struct run_result *grown, const struct run_result *fixed) {
    assert_int_equal(grown->digest, fixed->digest);
    assert_int_equal(grown->events, fixed->events);
    assert_true(grown->sim_seconds == fixed->sim_seconds && grown->cpu_busy_ns == fixed->cpu_busy_ns);
    assert_true(grown->live_area_ns == fixed->live_area_ns && grown->blocked_area_ns == fixed->blocked_area_ns);
    assert_memory_equal(grown->time_ns, fixed->time_ns, sizeof fixed->time_ns);

    assert_int_equal(grown->samples.count, INTERVALS);
    for (size_t i = 0; i < INTERVALS; i++) {
        const struct run_sample *sample = &grown->samples.items[i], *expected = &fixed->samples.items[i];
        assert_int_equal(sample->time_ns, expected->time_ns);
        assert_int_equal(sample->arrivals, expected->arrivals);
        assert_int_equal(sample->commits, expected->commits);
        assert_true(sample->live_area_ns == expected->live_area_ns);
        assert_int_equal(sample->recent_p99_ns, 0);
    }
}

static bool compare_round(const void *first, const struct run_result *so_far, int round) {
    struct run_result fixed = fixed_run(first, round);
    assert_sums_agree(so_far, &fixed);
    run_result_free(&fixed);
    return round < ROUNDS;
}

static void compare_growth(const char *algorithm, const char *settings) {
    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, algorithm, "bank"));
    assert_true(spec_set(&spec,
                         "system.arrival_rate=300/s system.stall=100ms system.stall_at=10ms warmup=110ms duration=50ms "
                         "workload.rows=30 system.cpus=4 cost.cpu_access=exp(1ms) cost.log_force=1ms "
                         "restart.delay=exp(5ms)",
                         &error));
    assert_true(spec_set(&spec, settings, &error));
    spec.run.series_ns = spec.run.duration_ns / INTERVALS;

    struct run_spec growing = spec.run;
    growing.growth = (struct run_growth){.factor = FACTOR, .goes_on = compare_round, .context = &spec.run};
    struct run_result grown, fixed = fixed_run(&spec.run, ROUNDS);
    run_simulate(&growing, &grown);
    assert_true(grown.status == RUN_OK && grown.commits > 0);
    assert_sums_agree(&grown, &fixed);
    assert_int_equal(grown.unfinished.count, fixed.unfinished.count);

    run_result_free(&grown);
    run_result_free(&fixed);
    spec_close(&spec);
}

static void each_round_equals_a_run_of_its_length(void **state) {
    (void)state;
    static const char *const algorithms[] = {"2pl", "occ", "ssi", "postgres", "mysql"};
    for (size_t i = 0; i < sizeof algorithms / sizeof *algorithms; i++) {
        compare_growth(algorithms[i], "system.mpl=8");
        compare_growth(algorithms[i], "system.keeps_cpu=yes system.shares_cpu_after=1ms");
    }
    compare_growth("2pl", "sites.count=3 sites.round_trip=4ms");
    compare_growth("spanner", "sites.count=3 sites.round_trip=4ms");
}

TEST_GROUP(growing_window, cmocka_unit_test(each_round_equals_a_run_of_its_length))

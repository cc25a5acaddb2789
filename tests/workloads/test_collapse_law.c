/* test_collapse_law.c - the law of the collapse on a hot row (docs/reference/model.md). */
#include "tests/support/runs.h"

struct setting {
    int clients, cpus;
    int work_ms; /* the CPU time of an attempt, which is 1 ms for each row */
    int delay_ms;
};

/* The first setting is that of the guide. In the last two, the delay is over half of a round. */
static const struct setting settings[] = {
    {64, 4, 8, 30}, {16, 2, 8, 0}, {48, 3, 20, 50}, {40, 1, 12, 250}, {96, 2, 8, 200},
};

/* The other costs are those of configs/workload_hot_row.ini. */
static double throughput_of(const char *algorithm, struct setting setting) {
    struct run_result result =
        run_of(algorithm, "hot_row",
               "system.terminals=%d system.cpus=%d workload.accesses=%d restart.delay=uniform(0ms,%dms) "
               "system.think_time=exp(20ms) cost.cpu_access=uniform(0.5ms,1.5ms) cost.cpu_abort=20us "
               "cost.round_trip=exp(100us) cost.log_force=100us seed=1 warmup=3s duration=10s",
               setting.clients, setting.cpus, setting.work_ms, 2 * setting.delay_ms);
    double tps = runs_tps(&result);
    run_result_free(&result);
    return tps;
}

static void optimistic_control_commits_once_in_the_time_of_an_attempt(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        struct setting setting = settings[i];
        double round_ms = (double)setting.clients * setting.work_ms / setting.cpus;
        runs_assert_within(throughput_of("occ", setting), 1e3 / (round_ms - setting.delay_ms), .15, "occ");
    }
}

static void locking_commits_once_in_the_time_of_a_lone_transaction(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        /* Each row has a round trip. The update, the commit and the log flush add 0.1 ms each. */
        double alone_ms = 1.1 * settings[i].work_ms + .3;
        runs_assert_within(throughput_of("2pl", settings[i]), 1e3 / alone_ms, .03, "2pl");
    }
}

TEST_GROUP(collapse_law, cmocka_unit_test(optimistic_control_commits_once_in_the_time_of_an_attempt),
           cmocka_unit_test(locking_commits_once_in_the_time_of_a_lone_transaction))

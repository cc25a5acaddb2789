/* test_innodb_racers.c - of the upserts that a commit wakes, only one gets the end of the table. */
#include "sim/experiments/stats/metrics.h"
#include "tests/support/loaded_point.h"

#define COSTS                         \
    "[experiment]\ndefaults = none\n" \
    "[cost]\ncpu_access = 1us\ncpu_statement = 80us\nround_trip = 0.2ms\nlog_force = 1ms\n"

/* Each holds that gap for its pause of 20 ms and the log flush of 1 ms. */
static void only_the_first_woken_upsert_passes_with_any_costs(void **state) {
    (void)state;
    static const char *const settings[] = {"", COSTS,
                                           "cpus = 8\ntick = 4ms\n" COSTS "cpu_wake = lognormal(30us, 0.5)\n"};
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++) {
        SCOPED_TEXT(config);
        text_add(&config,
                 "[experiment]\nalgorithm = mysql\nwarmup = 1s\nduration = 3s\n[system]\nterminals = 16\n%s"
                 "[workload]\nname = sql\n[sql]\n"
                 "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, page int, n int, UNIQUE KEY (page));\n"
                 "INSERT INTO t (page, n) VALUES (1, 0), (2, 0), (3, 0), (4, 0), (5, 0), (6, 0), (7, 0), (8, 0);\n"
                 "-- transaction hit\n\\set p random(1, 8)\nBEGIN;\n"
                 "INSERT INTO t (page, n) VALUES (:p, 1) ON DUPLICATE KEY UPDATE n = n + 1;\n\\sleep 20 ms\nCOMMIT;\n",
                 settings[i]);
        struct run_result result = loaded_point_run(config.bytes);
        assert_near(metric_of_result(&result, "throughput_tps"), 47, 2);
        run_result_free(&result);
    }
}

TEST_GROUP(innodb_racers, cmocka_unit_test(only_the_first_woken_upsert_passes_with_any_costs))

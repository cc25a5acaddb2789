/* test_fair.c - under default settings, only concurrency control decides a ranking.
 *
 * Each law covers every textbook algorithm of the registry. An algorithm is exempt only if its idea breaks the law. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/stats/metrics.h"
#include "tests/support/loaded_point.h"

#define NOISE 0.1

/* A transaction waits for its batch, or conflicts with another one in its partition. */
static const char *const coarse[] = {"aria", "calvin", "hstore", NULL};
/* They log the input of a batch, pass a row on before the commit, or let increments share a flush. */
static const char *const early[] = {"aria", "calvin", "bamboo", "2pl-basic", "escrow", NULL};
static const char *const nothing[] = {NULL};

static bool is_covered(const struct cc_ops *ops, const char *const *exempt) {
    for (; *exempt != NULL; exempt++) {
        if (strcmp(ops->name, *exempt) == 0) {
            return false;
        }
    }
    return ops->engine == NULL && ops->distributed == NULL && strcmp(ops->name, "none") != 0;
}

static double throughput(const char *algorithm, const char *load) {
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = %s\n%s", algorithm, load);
    struct run_result result = loaded_point_run(config.bytes);
    double tps = metric_of_result(&result, "throughput_tps");
    run_result_free(&result);
    return tps;
}

static void expect_all_between(const char *load, const char *const *exempt, double low_tps, double high_tps) {
    size_t covered = 0;
    for (size_t i = 0; i < cc_registry_count; i++) {
        if (!is_covered(cc_registry[i], exempt)) {
            continue;
        }
        covered++;
        double tps = throughput(cc_registry[i]->name, load);
        if (tps < low_tps || tps > high_tps) {
            fail_msg("%s commits %.0f a second, but %.0f to %.0f would be fair", cc_registry[i]->name, tps, low_tps,
                     high_tps);
        }
    }
    assert_true(covered >= 20);
}

static void without_conflicts_all_are_as_fast_as_locking(void **state) {
    (void)state;
    static const char load[] = "warmup = 0.1s\nduration = 0.5s\n[system]\nterminals = 16\ncpus = 16\n"
                               "[cost]\nlog_force = 5ms\n[workload]\nname = bank\nrows = 100000\n";
    double locking_tps = throughput("2pl", load);
    assert_true(locking_tps > 5 * 200); /* one commit for each flush would give 200 */
    expect_all_between(load, coarse, (1 - NOISE) * locking_tps, (1 + NOISE) * locking_tps);
}

static void a_commit_holds_a_hot_row_through_its_flush(void **state) {
    (void)state;
    static const char load[] =
        "warmup = 0.2s\nduration = 1s\n[system]\nterminals = 8\ncpus = 8\nthink_time = exp(2ms)\n"
        "[cost]\ncpu_access = 0.5ms\nlog_force = 4.5ms\n[workload]\nname = hot_row\naccesses = 1\n";
    expect_all_between(load, early, 1, 1.02 * 200);
}

static void retries_without_a_round_trip_do_not_livelock(void **state) {
    (void)state;
    static const char load[] =
        "warmup = 3s\nduration = 1s\n[system]\nterminals = 8\ncpus = 8\n[cost]\nlog_force = 0.1ms\n"
        "[workload]\nname = hot_row\nhot_rows = 0\nrows = 1000\nwrite_fraction = 50%\n";
    double locking_tps = throughput("2pl", load);
    expect_all_between(load, coarse, locking_tps / 2, 2 * locking_tps);
}

/* If the delay grew with the pool's queue, it would lengthen that queue, and few aborts would halve the throughput. */
static void few_conflicts_cost_little_behind_a_pool(void **state) {
    (void)state;
    static const char load[] = "warmup = 1s\nduration = 4s\n[system]\nterminals = 200\nmpl = 4\ncpus = 4\n"
                               "[restart]\ndelay = adaptive\n[workload]\nname = hot_row\nhot_rows = 100\n";
    double locking_tps = throughput("2pl", load);
    expect_all_between(load, coarse, (1 - NOISE) * locking_tps, (1 + NOISE) * locking_tps);
}

static int delay_of(const char *algorithm, const char *rest) {
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = %s\n[system]\nterminals = 2\ncpus = 2\n[workload]\nname = hot_row\n%s",
             algorithm, rest);
    struct loaded_point loaded;
    loaded_point_open(&loaded, config.bytes);
    const struct option_call *delay = spec_restart_delay(&loaded.point.spec);
    assert_true(distribution_is_zero(&delay->distribution));
    int choice = delay->choice;
    loaded_point_close(&loaded);
    return choice;
}

static void all_have_the_same_retry_delay(void **state) {
    (void)state;
    for (size_t i = 0; i < cc_registry_count; i++) {
        if (is_covered(cc_registry[i], nothing)) {
            assert_int_equal(delay_of(cc_registry[i]->name, ""), RESTART_BRIEF);
            assert_int_equal(delay_of(cc_registry[i]->name, "[cost]\nround_trip = 1ms\n"), RESTART_DISTRIBUTION);
        }
    }

    /* In a sweep, each point has the delay that it would have alone. */
    assert_int_equal(delay_of("2pl", "[sweep]\ncost.round_trip = 0ms 1ms\n"), RESTART_BRIEF);
    assert_int_equal(delay_of("2pl", "[sweep]\ncost.round_trip = 1ms 0ms\n"), RESTART_DISTRIBUTION);
    assert_int_equal(delay_of("2pl", "[restart]\ndelay = auto\n"), RESTART_BRIEF);

    assert_int_equal(delay_of("postgres", ""), RESTART_DISTRIBUTION);
    assert_int_equal(delay_of("spanner", ""), RESTART_DISTRIBUTION);
    assert_int_equal(delay_of("sqlite", "[cost]\nround_trip = 1ms\n"), RESTART_ADAPTIVE);
}

static void a_brief_delay_lasts_as_long_as_a_statement_on_one_row(void **state) {
    (void)state;
    struct run_result result =
        loaded_point_run("[experiment]\nalgorithm = no-wait\nwarmup = 0\nduration = 5s\n[system]\nterminals = 4\n"
                         "cpus = 4\nio_miss = 50%\n[cost]\ncpu_access = 1ms\nio_access = 2ms\ncpu_statement = 0.5ms\n"
                         "statement = 0.5ms\n[workload]\nname = hot_row\n");
    double delay_ms = metric_of_result(&result, "time_restart_ms") / metric_of_result(&result, "restarts_per_commit");
    assert_near(delay_ms, 3, 0.2);
    run_result_free(&result);
}

/* Clients that move in step would let the CPUs and the log take turns to idle. */
static void clients_of_sql_do_not_stay_in_step(void **state) {
    (void)state;
    static const char load[] =
        "warmup = 0.05s\nduration = 0.1s\n[system]\nterminals = 64\n[workload]\nname = sql\n[sql]\n"
        "CREATE TABLE account (id int PRIMARY KEY, balance int);\n"
        "INSERT INTO account SELECT i, 1000 FROM generate_series(1, 200) AS i;\n"
        "-- transaction transfer\n\\set a :client_id + 1\n\\set b :client_id + 101\nBEGIN;\n"
        "SELECT balance FROM account WHERE id = :a FOR UPDATE;\nSELECT balance FROM account WHERE id = :b FOR UPDATE;\n"
        "UPDATE account SET balance = balance - 1 WHERE id = :a;\nUPDATE account SET balance = balance + 1 WHERE id = :b;\n"
        "COMMIT;\n";
    SCOPED_TEXT(config);
    text_add(&config, "[experiment]\nalgorithm = postgres\n%s", load);
    struct run_result result = loaded_point_run(config.bytes);
    assert_true(metric_of_result(&result, "cpu_utilization") > 0.9);
    run_result_free(&result);
}

static void a_validation_waits_for_the_row_of_a_committer(void **state) {
    (void)state;
    struct run_result result = loaded_point_run(
        "[experiment]\nalgorithm = occ\nwarmup = 0\nduration = 0.05s\n[system]\nterminals = 4\n[workload]\nname = sql\n"
        "[sql]\nCREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0), (2, 0);\n"
        "-- transaction add\nBEGIN;\nSELECT n FROM t WHERE id = 1;\nUPDATE t SET n = n + 1 WHERE id = 2;\nCOMMIT;\n");
    const struct blame_entry *row = blames_next_of(&result.blames, NULL, BLAME_ROW);
    assert_non_null(row);
    assert_string_equal(row->words[BLAME_CAUSE], "the row id = 2 of t");
    assert_null(blames_next_of(&result.blames, row, BLAME_ROW));
    run_result_free(&result);
}

TEST_GROUP(fair, cmocka_unit_test(a_validation_waits_for_the_row_of_a_committer),
           cmocka_unit_test(without_conflicts_all_are_as_fast_as_locking),
           cmocka_unit_test(a_commit_holds_a_hot_row_through_its_flush),
           cmocka_unit_test(retries_without_a_round_trip_do_not_livelock),
           cmocka_unit_test(few_conflicts_cost_little_behind_a_pool), cmocka_unit_test(all_have_the_same_retry_delay),
           cmocka_unit_test(a_brief_delay_lasts_as_long_as_a_statement_on_one_row),
           cmocka_unit_test(clients_of_sql_do_not_stay_in_step))

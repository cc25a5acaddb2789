/* test_sql_commit_wait.c - what a commit waits for, and whether it holds its locks meanwhile. */
#include "tests/support/loaded_point.h"
#include "tests/support/runs.h"

#define REPLICA     "[sites]\nreplicas = 2\ninside = 20ms\n"
#define SYNC(value) "SET synchronous_commit = " value ";"

/* A flush takes 20 ms. All other work of a transaction takes far less than 1 ms. */
static struct run_result simulate_script(const char *algorithm, const char *settings, int clients, const char *set_up,
                                         const char *script) {
    SCOPED_TEXT(config);
    text_add(
        &config,
        "defaults = none\n[experiment]\nalgorithm = %s\nwarmup = 0\nduration = 300ms\n%s\n[workload]\nname = sql\n"
        "[system]\nterminals = %d\nthink_time = 10ms\n[cost]\ncpu_access = 1us\nround_trip = 10us\nlog_force = 20ms\n"
        "[sql]\n%s\nCREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);\n"
        "-- transaction add\n%s\n",
        algorithm, settings, clients, set_up, script);
    return loaded_point_run(config.bytes);
}

#define WRITE "UPDATE t SET n = n + 1 WHERE id = 1; "

static struct run_result simulate(const char *algorithm, const char *settings, int clients, const char *set_up,
                                  const char *statement) {
    SCOPED_TEXT(script);
    text_add(&script, "BEGIN; " WRITE "%s COMMIT;", statement);
    return simulate_script(algorithm, settings, clients, set_up, script.bytes);
}

static void a_commit_follows_the_setting_of_its_session(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *settings, *set_up, *statement;
        int64_t response_ms;
    } cases[] = {
        {"postgres", "", SYNC("'OFF'"), "", 0},
        {"postgres", "always_flushes = yes", SYNC("off"), "", 20},
        {"postgres", "", "ALTER SYSTEM " SYNC("off"), "", 0},
        {"postgres", "", "", "SET LOCAL synchronous_commit = off;", 0},
        {"postgres", "", SYNC("off"), "SET LOCAL synchronous_commit = on;", 20},
        {"postgres", "", SYNC("off") "RESET synchronous_commit;", "", 20},
        {"postgres", "", "BEGIN; SET LOCAL synchronous_commit = off; COMMIT;", "", 20},
        /* A replica adds its round trip and its own flush. */
        {"postgres", REPLICA, "", "", 60},
        {"postgres", REPLICA, SYNC("remote_apply"), "", 60},
        {"postgres", REPLICA, SYNC("local"), "", 20},
        {"postgres", REPLICA "release = before_replica", "", "", 60},
        {"postgres", REPLICA "release = before_replica", SYNC("local"), "", 20},
        {"mariadb", "", "", "", 20},
        {"sqlite", "", "PRAGMA synchronous = NORMAL; PRAGMA journal_mode = WAL;", "", 0},
        {"sqlite-wal", "", "PRAGMA main.synchronous = 1;", "", 0},
        {"sqlite", "", "PRAGMA synchronous = NORMAL;", "", 20},
        {"sqlite", "", "PRAGMA synchronous = OFF;", "", 0},
        {"sqlite", "", "PRAGMA temp.synchronous = OFF;", "", 20},
        {"sqlite-wal", "", "PRAGMA synchronous = OFF; PRAGMA synchronous = FULL;", "", 20},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result =
            simulate(cases[i].algorithm, cases[i].settings, 1, cases[i].set_up, cases[i].statement);
        if (result.commits == 0 || result.response.max_ns / 1000000 != cases[i].response_ms) {
            fail_msg("case %zu takes %g ms", i, (double)result.response.max_ns / 1e6);
        }
        run_result_free(&result);
    }
}

/* A row that is locked during each flush allows 50 commits a second. */
static void only_mariadb_without_a_binary_log_releases_early(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *settings;
        bool releases;
    } cases[] = {
        {"mariadb", "", true},
        {"mariadb", "[cost]\nio_write = 100us", true},
        {"mariadb", "[mariadb]\nbinary_log = yes", false},
        {"mariadb", REPLICA, false},
        {"mysql", "", false},
        {"innodb-rr", "[innodb-rr]\nflavour = mariadb\nbinary_log = no", true},
        {"innodb-rr", "[innodb-rr]\nflavour = mysql\nbinary_log = no", false},
        {"2pl", "", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = simulate(cases[i].algorithm, cases[i].settings, 8, "", "");
        assert_int_equal(runs_tps(&result) > 50, cases[i].releases);
        run_result_free(&result);
    }
}

static void an_option_beats_the_timeout_of_the_set_up(void **state) {
    (void)state;
    static const struct {
        const char *settings, *set_up;
        bool aborts;
    } cases[] = {
        {"", "SET lock_timeout = '5ms';", true},
        {"[postgres]\nlock_timeout = 1s", "SET lock_timeout = '5ms';", false},
        {"[postgres]\nlock_timeout = 5ms", "SET lock_timeout = 0;", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = simulate("postgres", cases[i].settings, 2, cases[i].set_up, "");
        assert_int_equal(runs_aborts(&result) > 0, cases[i].aborts);
        run_result_free(&result);
    }
}

#define LOCKS      "BEGIN; SELECT n FROM t WHERE id = 1 FOR UPDATE; COMMIT;"
#define UNDOES     "BEGIN; SELECT n FROM t; SAVEPOINT s; " WRITE "ROLLBACK TO s; COMMIT;"
#define ROLLS_BACK "BEGIN; " WRITE "ROLLBACK;"

/* Servers with a slow log showed these waits. With two clients, a flush under the row's lock also delays the other one. */
static void a_transaction_without_a_change_waits_if_it_has_logged(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *script;
        int clients;
        int64_t response_ms;
    } cases[] = {
        {"postgres", "SELECT n FROM t;", 1, 0},
        {"postgres", LOCKS, 1, 20},
        {"postgres", LOCKS, 2, 30},
        {"postgres", UNDOES, 1, 20},
        {"postgres", ROLLS_BACK, 1, 0},
        {"postgres", "BEGIN; LOCK TABLE t; COMMIT;", 1, 20},
        {"postgres", "BEGIN; LOCK TABLE t IN EXCLUSIVE MODE; COMMIT;", 1, 0},
        {"mysql", LOCKS, 1, 0},
        {"mysql", UNDOES, 4, 10},
        {"mysql", ROLLS_BACK, 4, 10},
        {"mysql", "BEGIN; " WRITE "SAVEPOINT s; " WRITE "ROLLBACK TO s; COMMIT;", 1, 20},
        {"mariadb", ROLLS_BACK, 1, 0},
        {"innodb-rr", ROLLS_BACK, 1, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = simulate_script(cases[i].algorithm, "", cases[i].clients, "", cases[i].script);
        double ms = (result.response_sum_ns + result.rollback_response_sum_ns) / 1e6 /
                    (double)(result.commits + result.rollbacks);
        assert_near(ms, (double)cases[i].response_ms, 1.5);
        run_result_free(&result);
    }
}

#define UNLOGGED "CREATE UNLOGGED TABLE u (id int PRIMARY KEY, n int UNIQUE); INSERT INTO u VALUES (1, 0);"
#define COUNTS   "UPDATE u SET n = n + 1 WHERE id = 1; "

static void a_commit_that_touched_only_unlogged_tables_waits_for_no_flush(void **state) {
    (void)state;
    static const struct {
        const char *set_up, *script;
        int64_t response_ms;
    } cases[] = {
        {UNLOGGED, COUNTS, 0},
        {UNLOGGED, "BEGIN; SELECT n FROM t; SELECT n FROM u FOR UPDATE; " COUNTS "COMMIT;", 0},
        {UNLOGGED, "BEGIN; " COUNTS WRITE "COMMIT;", 20},
        {UNLOGGED, "BEGIN; " COUNTS "INSERT INTO t SELECT n + 1, 0 FROM u; COMMIT;", 20},
        {UNLOGGED, "BEGIN; " COUNTS "SELECT n FROM t FOR SHARE; COMMIT;", 20},
        {UNLOGGED "ALTER TABLE u SET LOGGED;", COUNTS, 20},
        {UNLOGGED "ALTER TABLE u SET LOGGED; ALTER TABLE u SET UNLOGGED;", COUNTS, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = simulate_script("postgres", "", 1, cases[i].set_up, cases[i].script);
        if (result.commits == 0 || result.response.max_ns / 1000000 != cases[i].response_ms) {
            fail_msg("case %zu takes %g ms", i, (double)result.response.max_ns / 1e6);
        }
        run_result_free(&result);
    }
}

static void a_shared_lock_on_an_unlogged_row_needs_a_flush(void **state) {
    (void)state;
    static const struct {
        const char *statement;
        int clients;
        bool flushes;
    } cases[] = {
        {"INSERT INTO child VALUES (1);", 4, true},
        {"INSERT INTO child VALUES (1);", 1, false},
        {"SELECT n FROM u FOR SHARE;", 4, true},
        {"SELECT n FROM u FOR UPDATE;", 2, false},
        {"SELECT n FROM u FOR KEY SHARE; " COUNTS, 1, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(script);
        text_add(&script, "BEGIN; %s\n\\sleep 5 ms\nCOMMIT;", cases[i].statement);
        struct run_result result =
            simulate_script("postgres", "", cases[i].clients,
                            UNLOGGED "CREATE UNLOGGED TABLE child (id int REFERENCES u);", script.bytes);
        assert_true(result.commits > 0);
        assert_int_equal(result.response.max_ns >= 20000000, cases[i].flushes);
        run_result_free(&result);
    }

    for (int clients = 1; clients <= 8; clients *= 8) {
        struct run_result result = simulate_script("postgres", "[cost]\ncpu_statement = exp(2ms)", clients,
                                                   UNLOGGED "CREATE UNLOGGED TABLE child (id int REFERENCES u);",
                                                   "INSERT INTO child VALUES (1);");
        assert_int_equal(result.response.max_ns >= 20000000, clients > 1);
        run_result_free(&result);
    }
}

TEST_GROUP(sql_commit_wait, cmocka_unit_test(a_shared_lock_on_an_unlogged_row_needs_a_flush),
           cmocka_unit_test(a_commit_that_touched_only_unlogged_tables_waits_for_no_flush),
           cmocka_unit_test(a_commit_follows_the_setting_of_its_session),
           cmocka_unit_test(only_mariadb_without_a_binary_log_releases_early),
           cmocka_unit_test(an_option_beats_the_timeout_of_the_set_up),
           cmocka_unit_test(a_transaction_without_a_change_waits_if_it_has_logged))

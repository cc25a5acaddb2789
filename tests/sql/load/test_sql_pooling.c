/* test_sql_pooling.c - which scripts have session state, and when a client returns its connection. */
#include <string.h>

#include "tests/support/loaded_point.h"
#include "tests/support/runs.h"
#include "workloads/sql/sql_pooling.h"

#define TABLE   "CREATE TABLE t (id int PRIMARY KEY, n int); INSERT INTO t VALUES (1, 0);\n"
#define WRITE   "UPDATE t SET n = n + 1 WHERE id = 1;\n"
#define INSERT  "INSERT INTO t VALUES ()"
#define NEW_KEY "SELECT LAST_INSERT_ID()"
#define SLEEP   "\\sleep 100 ms\n"

enum { LINES_MAX = 10 };

/* The statements stay unparsed, as those for a server do. */
static struct sql_pooling pooling_of(enum sql_dialect dialect, const char *const *lines) {
    static const struct {
        const char *text;
        enum sql_command command;
    } metas[] = {
        {"\\if", SQL_IF}, {"\\elif", SQL_ELIF}, {"\\else", SQL_ELSE}, {"\\endif", SQL_ENDIF}, {"\\sleep", SQL_SLEEP}};
    struct sql_statement statements[LINES_MAX], *steps[LINES_MAX];
    struct sql_script script = {.values.dialect = dialect, .steps.items = steps};
    for (uint32_t i = 0; i < LINES_MAX && lines[i] != NULL; i++) {
        statements[i] = (struct sql_statement){.text = lines[i], .place.line = i + 1};
        for (size_t k = 0; k < sizeof metas / sizeof *metas; k++) {
            if (strcmp(lines[i], metas[k].text) == 0) {
                statements[i].is_meta = true;
                statements[i].command = metas[k].command;
            }
        }
        steps[script.steps.count++] = &statements[i];
    }
    assert_int_equal(sql_pooling_of(&script, /*type=*/1).state_line, 0);
    return sql_pooling_of(&script, /*type=*/0);
}

static void state_is_what_outlives_a_transaction(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *lines[LINES_MAX];
        uint32_t state_line, format_line;
    } cases[] = {
        {SQL_POSTGRES, {"SELECT 1", "SET lock_timeout = 5", "LISTEN a"}, 2, 0},
        {SQL_POSTGRES, {"SET LOCAL lock_timeout = 5", "SET TRANSACTION READ ONLY", "LOCK t"}, 0, 0},
        {SQL_POSTGRES, {"SELECT set_config('a', 'b', true)", "SELECT set_config('a', 'b', false)"}, 2, 0},
        {SQL_POSTGRES, {"CREATE TEMP TABLE a (n int) ON COMMIT DROP", "CREATE TEMP TABLE b (n int)"}, 2, 0},
        {SQL_POSTGRES, {"SELECT pg_advisory_xact_lock(1)", "SELECT pg_advisory_lock(1)"}, 2, 0},
        {SQL_POSTGRES, {"PREPARE a AS SELECT 1"}, 1, 0},
        /* PgBouncer restores these. Only the application's name changes no result. */
        {SQL_POSTGRES, {"SET IntervalStyle = postgres"}, 0, 1},
        {SQL_POSTGRES, {"SET SESSION TIME ZONE 'UTC'", "SET application_name = 'a'"}, 0, 1},
        {SQL_MYSQL, {"SET NAMES utf8"}, 1, 0},
        /* In MySQL, LOCAL means the session, and a table lock outlives a commit. */
        {SQL_MYSQL, {"SET LOCAL sql_mode = ''"}, 1, 0},
        {SQL_MYSQL, {"LOCK TABLES t WRITE"}, 1, 0},
        {SQL_MYSQL, {"SELECT @x"}, 1, 0},
        /* A result of the same transaction needs no session. */
        {SQL_MYSQL, {INSERT, NEW_KEY}, 2, 0},
        {SQL_MYSQL, {"BEGIN", INSERT, NEW_KEY, "COMMIT", NEW_KEY}, 5, 0},
        {SQL_MYSQL, {"BEGIN", "SELECT ROW_COUNT()", "COMMIT", "SELECT ROW_COUNT()"}, 4, 0},
        /* A branch does not see what another branch does. */
        {SQL_MYSQL, {"BEGIN", INSERT, "\\if", "ROLLBACK", "\\else", NEW_KEY}, 0, 0},
        {SQL_MYSQL, {"BEGIN", "\\if", INSERT, "\\else", NEW_KEY}, 5, 0},
        /* After the branches, only what all paths have done counts. */
        {SQL_MYSQL, {"BEGIN", "\\if", INSERT, "\\endif", NEW_KEY}, 5, 0},
        {SQL_MYSQL, {"BEGIN", "\\if", INSERT, "\\else", INSERT, "\\endif", NEW_KEY}, 0, 0},
        {SQL_MYSQL, {"BEGIN", "\\if", "COMMIT", "\\else", "\\endif", "SELECT ROW_COUNT()"}, 6, 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_pooling found = pooling_of(cases[i].dialect, cases[i].lines);
        if (found.state_line != cases[i].state_line || found.format_line != cases[i].format_line) {
            fail_msg("case %zu: the lines %u and %u", i, found.state_line, found.format_line);
        }
    }
}

static void a_sleep_counts_outside_a_block(void **state) {
    (void)state;
    static const struct {
        const char *lines[LINES_MAX];
        bool sleeps_between;
    } cases[] = {
        {{"\\if", "\\endif"}, false},
        {{"BEGIN", "COMMIT", "\\sleep"}, true},
        {{"BEGIN", "SELECT 1", "ROLLBACK TO a", "COMMIT AND CHAIN", "\\sleep"}, false},
        {{"BEGIN", "\\if", "ROLLBACK", "\\sleep"}, true},
        {{"BEGIN", "\\if", "ROLLBACK", "\\elif", "\\sleep", "ROLLBACK", "\\else", "\\sleep"}, false},
        {{"BEGIN", "\\if", "ROLLBACK", "\\if", "\\endif", "\\else", "\\sleep"}, false},
        {{"\\if", "BEGIN", "\\else", "\\sleep"}, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        if (pooling_of(SQL_POSTGRES, cases[i].lines).sleeps_between != cases[i].sleeps_between) {
            fail_msg("case %zu", i);
        }
    }
}

/* Four clients have one connection. A script takes 100 ms, so each client that runs at once gives 10 commits a second. */
static void only_an_idle_client_returns_its_connection(void **state) {
    (void)state;
    static const struct {
        const char *mode, *script;
        double tps;
    } cases[] = {
        {"session", WRITE SLEEP WRITE, 10},
        {"transaction", WRITE SLEEP WRITE, 40},
        {"transaction", SLEEP "BEGIN;" WRITE "COMMIT;", 40},
        {"transaction", "BEGIN;" WRITE "ROLLBACK;" WRITE SLEEP, 40},
        {"transaction", "\\sleep 50 ms\nSELECT 1;\n\\sleep 50 ms", 40},
        {"transaction", "BEGIN;\n" SLEEP WRITE "COMMIT;", 10},
        {"transaction", "BEGIN;" WRITE SLEEP "COMMIT;", 10},
        {"transaction", "\\sleep 1 ms\nSELECT pg_sleep(0.1);", 10},
        {"transaction", "SELECT pg_advisory_lock(:client_id);\n" SLEEP "SELECT pg_advisory_unlock(:client_id);", 10},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        static const char *const algorithms[] = {"postgres", "mysql", "sqlite", "2pl", "occ"};
        size_t count = strstr(cases[i].script, "pg_") != NULL ? 1 : sizeof algorithms / sizeof *algorithms;
        for (size_t k = 0; k < count; k++) {
            SCOPED_TEXT(config);
            text_add(
                &config,
                "defaults = none\n[experiment]\nalgorithm = %s\nwarmup = 50ms\nduration = 1s\n[workload]\nname = sql\n"
                "[system]\nterminals = 4\nmpl = 1\npool_mode = %s\n[cost]\ncpu_access = 1us\nround_trip = 10us\n"
                "[sql]\n" TABLE "-- transaction work\n%s\n",
                algorithms[k], cases[i].mode, cases[i].script);
            struct run_result result = loaded_point_run(config.bytes);
            runs_assert_within(runs_tps(&result), cases[i].tps, 0.1, config.bytes);
            run_result_free(&result);
        }
    }
}

TEST_GROUP(sql_pooling, cmocka_unit_test(state_is_what_outlives_a_transaction),
           cmocka_unit_test(a_sleep_counts_outside_a_block),
           cmocka_unit_test(only_an_idle_client_returns_its_connection))

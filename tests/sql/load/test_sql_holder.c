/* test_sql_holder.c - the statement that took a lock, what its client does meanwhile, and the statement behind a conflict. */
#include <string.h>

#include "sim/experiments/report/report_holders.h"
#include "tests/support/loaded_point.h"

#define READ             "SELECT n FROM t WHERE id = 10"
#define LOCK             "SELECT n FROM t WHERE id = 10 FOR UPDATE"
#define WRITE            "UPDATE t SET n = n + 1 WHERE id = 10"
#define REWRITE          "UPDATE t SET n = n + 2 WHERE id = 10"
#define OTHER            "UPDATE t SET n = n + 1 WHERE id = 90"
#define INSERT           "INSERT INTO t VALUES (30, 0)"
#define GAP              "SELECT n FROM t WHERE id = 40 FOR UPDATE"
#define ADVISORY         "SELECT pg_advisory_xact_lock(7)"
#define SLEEP            "\\sleep 20 ms"
#define HOLD(statements) "BEGIN; " statements ";\n" SLEEP "\nROLLBACK;"
#define UNKNOWN          "an unknown statement"

/* Each of the two scripts has one client, which pauses after it. */
static struct run_result simulate(const char *algorithm, const char *slow, const char *quick, const char *setting) {
    SCOPED_TEXT(config);
    text_add(&config,
             "defaults = none\n[experiment]\nalgorithm = %s\nwarmup = 0\nduration = 1s\n%s\n[workload]\nname = sql\n"
             "[clients]\nslow = 1\nquick = 1\n[cost]\ncpu_access = 10us\nround_trip = 100us\nlog_force = 100us\n[sql]\n"
             "CREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (10, 0), (70, 0), (90, 0);\n"
             "-- transaction slow\n%s\n\\sleep 7 ms\n-- transaction quick\n%s;\n\\sleep 3 ms\n",
             algorithm, setting, slow, quick);
    return loaded_point_run(config.bytes);
}

/* A word of the largest entry, or else its cause. */
static const char *largest(const struct run_result *result, enum blame_kind kind, enum blame_word word) {
    const struct blame_entry *entry = blames_next_of(&result->blames, NULL, kind);
    if (entry == NULL) {
        return "";
    }
    return entry->words[word] != NULL ? entry->words[word] : entry->words[BLAME_CAUSE];
}

static double waited_ns(const struct run_result *result, enum blame_kind kind) {
    const struct blame_entry *first = blames_next_of(&result->blames, NULL, kind);
    return first->wait_ns / blames_share(&result->blames, first);
}

static void the_holder_is_the_statement_that_took_the_lock(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *slow, *quick, *holder, *activity;
    } cases[] = {
        /* Neither the first read nor the last write has taken the lock. */
        {"postgres", HOLD(READ ";" LOCK ";" REWRITE), WRITE, LOCK, SLEEP},
        {"mysql", HOLD(READ ";" LOCK ";" REWRITE), WRITE, LOCK, SLEEP},
        {"lock-rc", HOLD(READ ";" LOCK ";" REWRITE), WRITE, LOCK, SLEEP},
        {"oracle", HOLD(READ ";" LOCK ";" REWRITE), WRITE, LOCK, SLEEP},
        {"cockroachdb", HOLD(READ ";" LOCK ";" REWRITE), WRITE, LOCK, SLEEP},
        {"sqlserver", HOLD(READ ";" REWRITE ";" WRITE), WRITE, REWRITE, SLEEP},
        {"sqlite-wal", HOLD(OTHER ";" REWRITE), WRITE, OTHER, SLEEP},
        {"sqlite-wal", "BEGIN IMMEDIATE;" OTHER ";\n" SLEEP "\nCOMMIT;", WRITE, "BEGIN IMMEDIATE", SLEEP},
        /* Only a lock that conflicts counts. */
        {"postgres", HOLD(READ " FOR KEY SHARE;" REWRITE), WRITE, REWRITE, SLEEP},
        {"postgres", HOLD(READ " FOR KEY SHARE;" REWRITE ";" LOCK), WRITE, REWRITE, SLEEP},
        {"postgres", HOLD(LOCK ";" REWRITE), "INSERT INTO t VALUES (10, 0)", REWRITE, SLEEP},
        {"postgres", HOLD(INSERT "; UPDATE t SET n = 1 WHERE id = 30"), "BEGIN; INSERT INTO t VALUES (30, 1); ROLLBACK",
         INSERT, SLEEP},
        {"postgres", HOLD(READ " FOR KEY SHARE; SAVEPOINT s;" REWRITE), LOCK, READ " FOR KEY SHARE", SLEEP},
        {"postgres", HOLD(READ "; LOCK t IN SHARE MODE; LOCK t"), WRITE, "LOCK t IN SHARE MODE", SLEEP},
        {"mysql", HOLD(READ " FOR SHARE;" LOCK), READ " FOR SHARE", LOCK, SLEEP},
        {"2pl", HOLD(READ ";" REWRITE), READ, REWRITE, SLEEP},
        {"2pl", HOLD(READ ";" OTHER), WRITE, READ, SLEEP},
        /* These locks do not know their statement. */
        {"plor", HOLD(LOCK ";" REWRITE), WRITE, UNKNOWN, NULL},
        {"plor", HOLD(READ ";" LOCK), WRITE, UNKNOWN, NULL},
        {"plor", HOLD(REWRITE ";" WRITE), WRITE, REWRITE, SLEEP},
        /* InnoDB creates these locks late: an implicit lock, half of a split gap, and the gap of a removed row. */
        {"mysql", HOLD(INSERT "; UPDATE t SET n = 1 WHERE id = 30;" OTHER), "DELETE FROM t WHERE id = 30", INSERT,
         SLEEP},
        {"mysql", HOLD(GAP "; INSERT INTO t VALUES (50, 0)"), "BEGIN;" INSERT "; ROLLBACK", GAP, SLEEP},
        {"mysql", "\\sleep 1 ms\n" HOLD(GAP ";" OTHER), "BEGIN; INSERT INTO t VALUES (50, 0);\n\\sleep 12 ms\nROLLBACK",
         GAP, SLEEP},
        /* The ticket of a transaction's advisory lock outlives its commit. A session's lock outlives its transaction. */
        {"postgres", HOLD(ADVISORY) "\n-- transaction idle\n" ADVISORY " AS idle;\n-- transaction pause",
         ADVISORY " AS quick", ADVISORY, SLEEP},
        {"mysql", "SELECT GET_LOCK('a', 9);" OTHER ";\n" SLEEP "\nSELECT RELEASE_LOCK('a');",
         "SELECT GET_LOCK('a', 8); SELECT RELEASE_LOCK('a')", "SELECT GET_LOCK('a', 9)", SLEEP},
        {"postgres", "BEGIN;" LOCK ";\n" OTHER "; -- cost: 20ms\nCOMMIT;", WRITE, LOCK, OTHER},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        bool has_more_types = strstr(cases[i].slow, "-- transaction") != NULL;
        const char *setting = has_more_types ? "[system]\narrival_rate = 100/s" : "";
        if (strcmp(cases[i].algorithm, "sqlite-wal") == 0) {
            setting = "[sqlite-wal]\nbusy_timeout = 5s";
        }
        struct run_result result = simulate(cases[i].algorithm, cases[i].slow, cases[i].quick, setting);
        const char *holder = largest(&result, BLAME_HOLDER, BLAME_TEXT);
        if (strcmp(holder, cases[i].holder) != 0) {
            fail_msg("%s names \"%s\" in %s", cases[i].algorithm, holder, cases[i].slow);
        }
        if (cases[i].activity != NULL) {
            assert_string_equal(largest(&result, BLAME_HOLDING, BLAME_OTHER_TEXT), cases[i].activity);
        }
        assert_near(waited_ns(&result, BLAME_HOLDER) / waited_ns(&result, BLAME_STATEMENT), 1, 0.15);
        run_result_free(&result);
    }
}

static void a_holder_between_statements_has_a_cause(void **state) {
    (void)state;
    static const struct {
        const char *slow, *quick, *cause;
    } cases[] = {
        {"BEGIN;" LOCK ";" READ ";" READ ";" READ "; ROLLBACK;", WRITE, "round trips"},
        {"BEGIN;" WRITE ";\n" SLEEP "\n" OTHER "; COMMIT;", "BEGIN;" OTHER ";" WRITE "; COMMIT", "undetected deadlock"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = simulate("postgres", cases[i].slow, cases[i].quick, "");
        assert_string_equal(largest(&result, BLAME_HOLDING, BLAME_OTHER_TEXT), cases[i].cause);
        run_result_free(&result);
    }
}

static void a_dense_series_changes_no_sample(void **state) {
    (void)state;
    struct run_result plain = simulate("postgres", HOLD(LOCK), WRITE, "");
    struct run_result dense = simulate("postgres", HOLD(LOCK), WRITE, "series = 1ms");
    assert_near(waited_ns(&dense, BLAME_HOLDER), waited_ns(&plain, BLAME_HOLDER), 1);
    run_result_free(&plain);
    run_result_free(&dense);
}

static void a_failed_commit_names_the_statement_of_its_row(void **state) {
    (void)state;
    static const struct {
        const char *algorithm, *statement;
    } cases[] = {{"si-fcw", REWRITE}, {"occ", REWRITE}, {"silo", REWRITE}, {"tictoc", REWRITE}, {"occ", READ}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(slow);
        text_add(&slow, "BEGIN;" OTHER "; %s;" OTHER ";\n" SLEEP "\nCOMMIT;", cases[i].statement);
        struct run_result result = simulate(cases[i].algorithm, slow.bytes, WRITE, "");
        assert_string_equal(largest(&result, BLAME_CONFLICT, BLAME_TEXT), cases[i].statement);
        assert_near(blames_next_of(&result.blames, NULL, BLAME_CONFLICT)->count,
                    blames_next_of(&result.blames, NULL, BLAME_FAILURE)->count, 0.5);
        run_result_free(&result);
    }
}

static void write_skew_under_ssn_names_the_read(void **state) {
    (void)state;
    struct run_result result = simulate("ssn", "BEGIN;" READ ";" OTHER ";\n" SLEEP "\nCOMMIT;",
                                        "BEGIN; SELECT n FROM t WHERE id = 90;" WRITE "; COMMIT", "");
    assert_non_null(blames_next_of(&result.blames, NULL, BLAME_FAILURE));
    assert_string_equal(largest(&result, BLAME_CONFLICT, BLAME_TEXT), READ);
    run_result_free(&result);
}

static void a_narrow_line_loses_whole_parts(void **state) {
    (void)state;
    struct blames blames = {0};
    blames_add(&blames, BLAME_HOLDER, (const char *[]){"a:3", LOCK, "", "", "", ""}, 19, 100);
    blames_add(&blames, BLAME_HOLDING, (const char *[]){"a:3", WRITE, "", "", "round trips", ""}, 1, 90);
    blames_add(&blames, BLAME_HOLDING, (const char *[]){"a:3", LOCK, "a:4", SLEEP, "", ""}, 1, 60);
    blames_add(&blames, BLAME_HOLDING, (const char *[]){"a:3", LOCK, "a:3", LOCK, "", ""}, 1, 35);
    blames_add(&blames, BLAME_HOLDING, (const char *[]){"a:3", LOCK, "", "", "log flush", ""}, 1, 5);
    static const struct {
        size_t width;
        const char *line;
    } cases[] = {{200, "held during: 60% line 4 (" SLEEP "), 35% line 3 itself"},
                 {50, "held during: 60% line 4 (" SLEEP ")"},
                 {30, "held during: 60% line 4"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(line);
        report_holders_add_holding(&blames, blames_next(&blames, NULL), cases[i].width, &line);
        assert_string_equal(text_string(&line), cases[i].line);
    }

    assert_near(report_holders_named_share(&blames), 0, 1e-9); /* 19 samples are too few */
    blames_add(&blames, BLAME_HOLDER, (const char *[]){"", "", "", "", UNKNOWN, ""}, 1, 300);
    assert_near(report_holders_named_share(&blames), 0.25, 1e-9);
    blames_free(&blames);
}

static void a_retry_counts_against_the_row_of_its_version_check(void **state) {
    (void)state;
    static const char *const algorithms[] = {"postgres", "mysql"};
    for (size_t i = 0; i < sizeof algorithms / sizeof *algorithms; i++) {
        struct run_result result = simulate(algorithms[i],
                                            "BEGIN; " READ " \\gset\n" OTHER ";\n" SLEEP "\n" WRITE
                                            " AND n = :n;\n\\if :ROW_COUNT = 0\n\\retry\n\\endif\nCOMMIT;",
                                            WRITE, "");
        assert_string_equal(largest(&result, BLAME_ABORT_ROW, BLAME_CAUSE), "the row id = 10 of t");
        run_result_free(&result);
    }

    struct run_result result =
        simulate("postgres", "BEGIN; " READ " \\gset\n\\if :n < 9\n" SLEEP "\n\\retry\n\\endif\nCOMMIT;", WRITE, "");
    assert_string_equal(largest(&result, BLAME_ABORT_ROW, BLAME_CAUSE), BLAME_NO_ROW);
    run_result_free(&result);
}

TEST_GROUP(sql_holder, cmocka_unit_test(a_retry_counts_against_the_row_of_its_version_check),
           cmocka_unit_test(the_holder_is_the_statement_that_took_the_lock),
           cmocka_unit_test(a_holder_between_statements_has_a_cause),
           cmocka_unit_test(a_dense_series_changes_no_sample),
           cmocka_unit_test(a_failed_commit_names_the_statement_of_its_row),
           cmocka_unit_test(write_skew_under_ssn_names_the_read), cmocka_unit_test(a_narrow_line_loses_whole_parts))

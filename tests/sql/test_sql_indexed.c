/* test_sql_indexed.c - a secondary index does not change the verdict of a play. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/certifier/flaw.h"
#include "sim/core/store/difference.h"
#include "sim/sql/play/sql_play.h"
#include "tests/support/harness.h"

struct verdict {
    bool loses_update, is_serializable, notes_dropped_row;
    unsigned flaws;
};

static struct verdict verdict_of(const char *algorithm, enum sql_dialect dialect, const char *steps) {
    SCOPED_TEXT(sql);
    text_add(&sql,
             "CREATE TABLE t (id int PRIMARY KEY, n int, m int); CREATE INDEX i ON t (n);\n"
             "INSERT INTO t VALUES (1, 5, 0), (2, 5, 0);\nT1: BEGIN;\n%sT1: COMMIT;\n",
             steps);
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play play = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find(algorithm)};
    assert_true(sql_script_read(&script, sql.bytes, sql.length, dialect, &mistake));
    assert_true(sql_play_run(&play, &request, &mistake));

    struct verdict verdict = {play.loses_update, play.serializable, (play.differences & DIFFERENCE_DROPPED_ROW) != 0,
                              play.flaws};
    sql_play_free(&play);
    sql_script_free(&script);
    return verdict;
}

static bool loses_update(const char *algorithm, enum sql_dialect dialect, const char *steps) {
    return verdict_of(algorithm, dialect, steps).loses_update;
}

#define READ  "T1: SELECT n, m FROM t WHERE n > 0;\n"
#define RIVAL "T2: UPDATE t SET n = 6 WHERE id = 1;\n"

static void a_lost_update_of_an_indexed_column_has_its_name(void **state) {
    (void)state;
    static const struct {
        const char *steps;
        bool loses;
    } cases[] = {
        {READ RIVAL "T1: UPDATE t SET n = 7 WHERE id = 1;\n", true},
        {READ RIVAL "T1: UPDATE t SET n = 7 WHERE id = 2;\nT1: UPDATE t SET n = 6 WHERE id = 1;\n", true},
        {READ RIVAL "T1: UPDATE t SET n = n + 1 WHERE id = 1;\n", false},
        {READ RIVAL "T1: UPDATE t SET m = 1 WHERE id = 1;\n", false},
        {READ RIVAL READ "T1: UPDATE t SET n = 7 WHERE id = 1;\n", false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_int_equal(loses_update("postgres", SQL_POSTGRES, cases[i].steps), cases[i].loses);
        assert_int_equal(loses_update("oracle", SQL_ORACLE, cases[i].steps), cases[i].loses);
    }
}

#define ENTRIES "T1: SELECT n FROM t WHERE n > 0;\n"
#define WRITE   "T1: UPDATE t SET n = 7 WHERE id = 1;\n"

static void a_read_of_an_index_alone_can_lose_an_update(void **state) {
    (void)state;
    static const struct {
        const char *steps;
        bool loses_at_rr, loses_at_rc;
    } cases[] = {
        {ENTRIES RIVAL WRITE, true, true},
        {ENTRIES RIVAL "T1: UPDATE t SET n = 6 WHERE id = 1;\n", true, true},
        {ENTRIES RIVAL "T1: UPDATE t SET n = 7 WHERE n > 0;\n", true, true},
        {ENTRIES RIVAL "T1: UPDATE t SET m = 1 WHERE id = 1;\n" WRITE, true, true},
        {ENTRIES RIVAL "T3: UPDATE t SET n = 2 WHERE id = 1;\n" WRITE, true, true},
        {ENTRIES RIVAL ENTRIES "T3: UPDATE t SET n = 2 WHERE id = 1;\n" WRITE, true, true},
        {ENTRIES RIVAL ENTRIES WRITE, true, false},
        {ENTRIES RIVAL READ WRITE, true, false},
        {ENTRIES RIVAL "T1: UPDATE t SET n = n + 1 WHERE id = 1;\n", false, false},
        {ENTRIES RIVAL "T1: UPDATE t SET m = 1 WHERE id = 1;\n", false, false},
        /* T1 reads only the entry of row 2. */
        {"T2: UPDATE t SET n = 50 WHERE id = 2;\nT1: SELECT n FROM t WHERE n = 50;\nT2: UPDATE t SET n = n + 1;\n" WRITE,
         false, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_int_equal(loses_update("mysql", SQL_MYSQL, cases[i].steps), cases[i].loses_at_rr);
        assert_int_equal(loses_update("innodb-rc", SQL_MYSQL, cases[i].steps), cases[i].loses_at_rc);
    }

    const char *other_column =
        READ RIVAL "T3: UPDATE t SET n = 2 WHERE id = 1;\nT1: UPDATE t SET m = 1 WHERE id = 1;\n";
    assert_true(verdict_of("mysql", SQL_MYSQL, other_column).flaws & 1u << FLAW_PHANTOM);
}

#define CLAIM " LIMIT 1 FOR UPDATE SKIP LOCKED"

/* T1 and T2 each search, and then update their own row. */
static void an_anomaly_beside_dropped_rows_gets_a_note(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *first, *second;
        bool is_serializable, has_note;
    } cases[] = {
        {SQL_POSTGRES, "WHERE n = 5 AND id % 2 = 1 ORDER BY m" CLAIM, "WHERE n = 5 AND id % 2 = 0 ORDER BY m" CLAIM,
         true, false},
        {SQL_POSTGRES, "ORDER BY m + id" CLAIM, "ORDER BY m - id" CLAIM, true, false},
        {SQL_POSTGRES, "ORDER BY m + id" CLAIM, "ORDER BY m + id" CLAIM, true, false},
        {SQL_POSTGRES, "GROUP BY m, id ORDER BY m + id LIMIT 1", "WHERE id = 1", false, true},
        {SQL_POSTGRES, "WHERE EXISTS (SELECT 1 FROM t u WHERE u.id = t.id + 1)" CLAIM, "WHERE id = 1", false, true},
        /* Real write skews. */
        {SQL_POSTGRES, "WHERE n = 5 ORDER BY m", "WHERE n = 5", false, false},
        {SQL_POSTGRES, "WHERE id = 2 AND m = 1", "WHERE id = 1 AND m = 1", false, false},
        {SQL_MYSQL, "WHERE m = 0", "WHERE n = 5", false, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(steps);
        text_add(&steps,
                 "T2: BEGIN;\nT1: SELECT m FROM t %s;\nT2: SELECT m FROM t %s;\n"
                 "T1: UPDATE t SET m = 1 WHERE id = 1;\nT2: UPDATE t SET m = 1 WHERE id = 2;\nT2: COMMIT;\n",
                 cases[i].first, cases[i].second);
        const char *algorithm = cases[i].dialect == SQL_MYSQL ? "mysql" : "postgres";
        struct verdict verdict = verdict_of(algorithm, cases[i].dialect, steps.bytes);
        assert_int_equal(verdict.is_serializable, cases[i].is_serializable);
        assert_int_equal(verdict.notes_dropped_row, cases[i].has_note);
    }
}

static void assert_serializable(const char *steps, bool expected) {
    static const char *const algorithms[] = {"postgres", "postgres-rr", "mysql", "innodb-rc"};
    for (size_t i = 0; i < sizeof algorithms / sizeof *algorithms; i++) {
        enum sql_dialect dialect = i < 2 ? SQL_POSTGRES : SQL_MYSQL;
        if (verdict_of(algorithms[i], dialect, steps).is_serializable != expected) {
            fail_msg("%s:\n%s", algorithms[i], steps);
        }
    }
}

#define SET_2(columns) "UPDATE t SET " columns " WHERE id = 2"
#define LOWEST         "m FROM t WHERE n = 5 ORDER BY m, id LIMIT 1"

/* T2 reads the row that T1 changes. So the cycle closes only if T2's write matters to T1's search. */
static void a_dropped_row_counts_only_if_a_change_makes_it_match(void **state) {
    (void)state;
    static const struct {
        const char *search, *write;
        bool matters;
    } cases[] = {
        {"m FROM t WHERE n = 5 AND m = 7", SET_2("m = 1"), false},
        {"m FROM t WHERE n = 5 AND m = 7", SET_2("m = 7"), true},
        {"m FROM t WHERE n = 5 AND m = 7", SET_2("n = 6"), false},
        {"m FROM t WHERE n = 5 AND m = 0", SET_2("n = 6"), true},
        {"m FROM t WHERE n = 5 AND m = 7", "DELETE FROM t WHERE id = 2", false},
        {"m FROM t WHERE n = 5 AND m = 7", "INSERT INTO t VALUES (3, 5, 1)", false},
        {"m FROM t WHERE n = 5 AND m = 7", "INSERT INTO t VALUES (3, 5, 7)", true},
        {"m FROM t WHERE id = 2 AND m = 7", SET_2("m = 1"), false},
        {"m FROM t WHERE id = 2 AND m = 7", SET_2("m = 7"), true},
        {"id FROM t WHERE n = 5 AND id % 2 = 1", SET_2("n = 6"), false},
        {"id FROM t WHERE n = 5 AND id % 2 = 0", SET_2("n = 6"), true},
        {LOWEST, SET_2("m = 1"), false},
        {LOWEST, SET_2("m = -1"), true},
        {LOWEST, SET_2("m = -1, n = 6"), false},
        {LOWEST, "INSERT INTO t VALUES (3, 5, 0)", false},
        {LOWEST, "INSERT INTO t VALUES (0, 5, 0)", true},
        {LOWEST " OFFSET 1", SET_2("m = 1"), true},
        {"m FROM t ORDER BY m DESC, id LIMIT 1", SET_2("m = -1"), false},
        {"m FROM t ORDER BY m DESC, id LIMIT 1", SET_2("m = 1"), true},
        {"m FROM t ORDER BY m LIMIT 3", "INSERT INTO t VALUES (3, 5, 9)", true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(steps);
        text_add(&steps,
                 "T2: BEGIN;\nT1: SELECT %s;\nT2: SELECT m FROM t WHERE id = 1;\nT2: %s;\nT2: COMMIT;\n"
                 "T1: UPDATE t SET m = 3 WHERE id = 1;\n",
                 cases[i].search, cases[i].write);
        assert_serializable(steps.bytes, !cases[i].matters);
    }
}

static void each_product_sorts_null_in_its_own_place(void **state) {
    (void)state;
    const char *steps = "T2: BEGIN;\nT1: SELECT " LOWEST ";\nT2: SELECT m FROM t WHERE id = 1;\n"
                        "T2: " SET_2("m = NULL") ";\nT2: COMMIT;\nT1: UPDATE t SET m = 3 WHERE id = 1;\n";
    assert_true(verdict_of("postgres", SQL_POSTGRES, steps).is_serializable);
    assert_false(verdict_of("mysql", SQL_MYSQL, steps).is_serializable);
}

/* T3's row fails the filter. T2 makes it match only after T1 has ended. */
static void a_missed_row_can_become_a_phantom_later(void **state) {
    (void)state;
    assert_serializable("T1: SELECT m FROM t WHERE n = 5 AND m = 7;\nT3: INSERT INTO t VALUES (3, 5, 1);\n"
                        "T2: BEGIN;\nT2: SELECT m FROM t WHERE id = 1;\nT1: UPDATE t SET m = 3 WHERE id = 1;\n"
                        "T1: COMMIT;\nT2: UPDATE t SET m = 7 WHERE id = 3;\nT2: COMMIT;\nT1: BEGIN;\n",
                        false);
}

static void readpast_skips_the_locked_row_of_an_entry(void **state) {
    (void)state;
    assert_false(
        loses_update("sqlserver", SQL_SQLSERVER,
                     "T1: UPDATE t SET m = 6 WHERE id = 1;\nT2: SELECT m FROM t WITH (READPAST) WHERE n = 5;\n"));
}

TEST_GROUP(sql_indexed, cmocka_unit_test(a_lost_update_of_an_indexed_column_has_its_name),
           cmocka_unit_test(an_anomaly_beside_dropped_rows_gets_a_note),
           cmocka_unit_test(a_dropped_row_counts_only_if_a_change_makes_it_match),
           cmocka_unit_test(each_product_sorts_null_in_its_own_place),
           cmocka_unit_test(a_missed_row_can_become_a_phantom_later),
           cmocka_unit_test(a_read_of_an_index_alone_can_lose_an_update),
           cmocka_unit_test(readpast_skips_the_locked_row_of_an_entry))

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
         false, true},
        {SQL_POSTGRES, "ORDER BY m + id" CLAIM, "ORDER BY m - id" CLAIM, false, true},
        {SQL_POSTGRES, "WHERE n = 5 AND id % 2 = 1", "WHERE n = 5 AND id % 2 = 0", false, true},
        {SQL_MYSQL, "WHERE n = 5 AND id % 2 = 1", "WHERE n = 5 AND id % 2 = 0", false, true},
        {SQL_POSTGRES, "ORDER BY m + id" CLAIM, "ORDER BY m + id" CLAIM, true, false},
        {SQL_MYSQL, "ORDER BY m + id LIMIT 1", "ORDER BY m - id LIMIT 1", false, true},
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

static void readpast_skips_the_locked_row_of_an_entry(void **state) {
    (void)state;
    assert_false(
        loses_update("sqlserver", SQL_SQLSERVER,
                     "T1: UPDATE t SET m = 6 WHERE id = 1;\nT2: SELECT m FROM t WITH (READPAST) WHERE n = 5;\n"));
}

TEST_GROUP(sql_indexed, cmocka_unit_test(a_lost_update_of_an_indexed_column_has_its_name),
           cmocka_unit_test(an_anomaly_beside_dropped_rows_gets_a_note),
           cmocka_unit_test(a_read_of_an_index_alone_can_lose_an_update),
           cmocka_unit_test(readpast_skips_the_locked_row_of_an_entry))

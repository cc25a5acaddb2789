/* test_sql_autocommit.c - a missing BEGIN is noticed, in the model and for a real server. */
#include <string.h>

#include "sim/sql/read/sql_autocommit.h"
#include "tests/support/loaded_point.h"

#define TYPE  "-- transaction a\n"
#define WRITE "UPDATE t SET v = 1;\n"

static void check_note(const char *sql, enum sql_dialect dialect, bool is_verbatim, const char *expected) {
    struct sql_script script;
    struct sql_mistake mistake = {0};
    if (is_verbatim) {
        assert_true(sql_script_read_verbatim(&script, sql, strlen(sql), dialect, NULL, &mistake));
    } else {
        assert_true(sql_script_read(&script, sql, strlen(sql), dialect, &mistake));
    }

    SCOPED_TEXT(note);
    sql_autocommit_add_note(&script, &note);
    sql_script_free(&script);
    if (expected == NULL) {
        assert_string_equal(text_string(&note), "");
    } else if (strstr(text_string(&note), expected) == NULL) {
        fail_msg("`%s' lacks `%s' for\n%s", text_string(&note), expected, sql);
    }
}

static void the_note_follows_the_state_of_each_session(void **state) {
    (void)state;
    static const struct {
        enum sql_dialect dialect;
        const char *sql, *expected;
    } cases[] = {
        {SQL_POSTGRES, TYPE WRITE "COMMIT;\n", "COMMIT at line 3 "},
        {SQL_POSTGRES, TYPE "BEGIN;\n" WRITE "COMMIT;\n" WRITE "ROLLBACK;\n", "ROLLBACK at line 6 "},
        {SQL_POSTGRES, TYPE "WITH x AS (SELECT 1) " WRITE "END;\n", "line 3 "},
        {SQL_POSTGRES, TYPE "SELECT v FROM t FOR UPDATE;\nCOMMIT;\n", "line 3 "},
        {SQL_POSTGRES, TYPE "UPDATE t SET autocommit = 0;\n" WRITE "COMMIT;\n", "line 4 "},
        {SQL_POSTGRES, "T1: BEGIN;\nT2: " WRITE "T1: COMMIT;\nT2: COMMIT;\n", "line 4 "},
        {SQL_POSTGRES, TYPE WRITE "\\if 1\nROLLBACK;\n\\else\nCOMMIT;\n\\endif\n", "2 places"},
        {SQL_POSTGRES, TYPE "BEGIN;\n\\if 1\n" WRITE "\\endif\nCOMMIT;\n" WRITE "COMMIT;\n", "line 8 "},
        {SQL_POSTGRES, TYPE "BEGIN;\n\\if 1\nCOMMIT;\n\\else\nROLLBACK;\n\\endif\n" WRITE "ROLLBACK;\n", "line 9 "},
        {SQL_MYSQL, TYPE "SET autocommit = 1;\n" WRITE "COMMIT;\n", "line 4 "},
        {SQL_MYSQL, "SET autocommit = 0;\n" TYPE WRITE "COMMIT;\n", "set-up's autocommit"},
        {SQL_MYSQL, "/*!40101 SET @old = @@AUTOCOMMIT, @@AUTOCOMMIT = 0 */;\n" TYPE WRITE "COMMIT;\n", "line 4 "},
        {SQL_POSTGRES, TYPE "SELECT v FROM t;\nCOMMIT;\n", NULL},
        {SQL_POSTGRES, TYPE WRITE "BEGIN;\n" WRITE "COMMIT;\n", NULL},
        {SQL_POSTGRES, TYPE "BEGIN;\nSAVEPOINT s;\nROLLBACK TO s;\n" WRITE "COMMIT;\n", NULL},
        {SQL_POSTGRES, TYPE "BEGIN;\n\\if 1\nROLLBACK;\n\\else\n" WRITE "COMMIT;\n\\endif\n", NULL},
        {SQL_POSTGRES, TYPE "BEGIN;\n\\if 1\nROLLBACK;\n\\retry\n\\endif\n" WRITE "COMMIT;\n", NULL},
        {SQL_MYSQL, TYPE "SET SESSION autocommit = OFF;\n" WRITE "COMMIT;\n" WRITE "COMMIT;\n", NULL},
        {SQL_MYSQL, TYPE "SET @@session.autocommit=0;\n" WRITE "COMMIT;\n", NULL},
        {SQL_MYSQL, TYPE "SET @@autocommit=0;\n" WRITE "COMMIT;\n", NULL},
        {SQL_SQLITE, TYPE "SAVEPOINT s;\n" WRITE "COMMIT;\n", NULL},
        {SQL_SQLSERVER, TYPE "SET IMPLICIT_TRANSACTIONS ON;\n" WRITE "COMMIT;\n", NULL},
        {SQL_ORACLE, TYPE WRITE "COMMIT;\n", NULL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check_note(cases[i].sql, cases[i].dialect, /*is_verbatim=*/false, cases[i].expected);
        check_note(cases[i].sql, cases[i].dialect, /*is_verbatim=*/true, cases[i].expected);
    }
}

static void an_experiment_has_the_note(void **state) {
    (void)state;
    struct loaded_point loaded;
    loaded_point_open(&loaded,
                      "[experiment]\nalgorithm = postgres\n[system]\nterminals = 1\n[workload]\nname = sql\n[sql]\n"
                      "CREATE TABLE t (v int);\nINSERT INTO t VALUES (0);\n" TYPE WRITE "COMMIT;\n");
    assert_non_null(strstr(loaded.experiment->caveats.items[0].sentence, ":12 has no BEGIN"));
    loaded_point_close(&loaded);
}

TEST_GROUP(sql_autocommit, cmocka_unit_test(the_note_follows_the_state_of_each_session),
           cmocka_unit_test(an_experiment_has_the_note))

/* test_sql_givens.c - the values of variables, written into the text of SQL. */
#include "workloads/sql/sql_givens.h"

#include "tests/support/harness.h"

#define TABLE "CREATE TABLE t (n int);\n"
#define TYPE  "-- transaction a\n"

static void a_value_replaces_the_defaults_and_keeps_the_lines(void **state) {
    (void)state;
    static struct {
        char value[8]; /* of x, or empty */
        const char *sql, *expected;
    } cases[] = {
        {"0", "-- a shop\n" TABLE "\\set x 1\n" TYPE "SELECT :x;\n",
         "-- a shop\n\\set x 0; " TABLE "\\set x 0\n" TYPE "SELECT :x;\n"},
        {"it's", TABLE TYPE "\\set x random(1, 9)\nSELECT :x;\n\\set x 2\n",
         "\\set x 'it''s'; " TABLE TYPE "\\set x 'it''s'\nSELECT :x;\n\\set x 2\n"},
        {"0", TABLE "\\if :x\nCREATE INDEX\nON t (n);\n\\endif\n" TYPE "SELECT 1;\n",
         "\\set x 0; " TABLE "\n\n\n\n" TYPE "SELECT 1;\n"},
        {"", TABLE TYPE "SELECT :scale;\n", "\\set scale 1; " TABLE TYPE "SELECT :scale;\n"},
        {"", TABLE TYPE "\\if 1\r\nSELECT 1;\n\\endif\n", TABLE TYPE "\\if 1\r\nSELECT 1;\n\\endif\n"},
        {"0", TABLE TYPE "SELECT 1;\n", "variables.x: the SQL has no such variable"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char name[] = "x";
        struct sql_givens variables = {.items = &(struct sql_given){name, cases[i].value},
                                       .count = cases[i].value[0] != '\0' ? 1 : 0};
        struct sql_mistake mistake = {0};
        SCOPED_TEXT(sql);
        text_add(&sql, "%s", cases[i].sql);
        sql_givens_write(&variables, &sql, &mistake);
        assert_string_equal(mistake.found ? mistake.message.bytes : sql.bytes, cases[i].expected);
        text_free(&mistake.message);
    }
}

TEST_GROUP(sql_givens, cmocka_unit_test(a_value_replaces_the_defaults_and_keeps_the_lines))

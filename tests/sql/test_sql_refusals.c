/* test_sql_refusals.c - one run lists all statements that the model refuses. */
#include "sim/sql/host/sql_refusals.h"

#include <string.h>

#include "sim/sql/play/sql_play.h"
#include "tests/support/harness.h"

#define TABLE   "CREATE TABLE t (id int PRIMARY KEY, s text); INSERT INTO t VALUES (1, 'a');\n"
#define UNREAD  "A: SELECT rank() OVER () AS r FROM t;\n"
#define UNKNOWN "A: SELECT f(1);\n"
#define NEEDS   "A: DELETE FROM t WHERE reverse(s) = 'a';\n"
#define STORES  "A: UPDATE t SET s = reverse(s);\n"
#define TESTS   "B: SELECT id FROM t WHERE s = 'a';\n"
#define FINE    "A: SELECT 1;\n"

static void read_text(const void *text, enum sql_dialect dialect, struct sql_script *script,
                      struct sql_mistake *mistake) {
    (void)sql_script_read(script, text, strlen(text), dialect, mistake);
}

static void add_line(const void *text, const struct sql_mistake *mistake, struct text *out) {
    (void)text;
    text_add(out, "%u", (unsigned)mistake->place.line);
}

/* `expected` has the refused lines with a blank behind each, and then the last sentence. */
static void check(const char *sql, const char *expected) {
    struct sql_script script;
    struct sql_mistake first = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find("postgres")};
    read_text(sql, SQL_POSTGRES, &script, &first);
    if (!first.found) {
        struct sql_play play;
        (void)sql_play_run(&play, &request, &first);
        sql_play_free(&play);
    }
    assert_true(first.found);

    SCOPED_TEXT(out);
    struct sql_refused_file file = {.input = sql, .read = read_text, .add = add_line, .algorithm = request.algorithm};
    sql_refusals_add(&file, &first, &out, &out);
    for (char *end = strchr(out.bytes, '\n'); end != NULL; end = strchr(end, '\n')) {
        *end = ' ';
    }
    assert_string_equal(out.bytes, expected);
    text_free(&first.message);
    sql_script_free(&script);
}

static void each_stage_adds_its_refusals_in_the_order_of_the_file(void **state) {
    (void)state;
    check(TABLE UNKNOWN FINE, "2");
    check(TABLE NEEDS UNKNOWN FINE UNREAD NEEDS "A: SELECT nothing FROM t;\n",
          "2 3 5 6 7 ccsim refuses these 5 statements");
    check(TABLE "CREATE VIEW v AS SELECT 1;\nA: SELECT * FROM v;\n" UNKNOWN "A: SELECT * FROM v;\n",
          "3 4 5 ccsim refuses these 3 statements");
    check(TABLE "INSERT INTO t VALUES (f(), 'b');\n" UNKNOWN "A: CREATE VIEW v AS SELECT 1;\n",
          "2 3 4 ccsim refuses these 3 statements");
    check(TABLE UNREAD STORES TESTS, "2 4 ccsim refuses these 2 statements");
}

static void the_list_ends_after_ten(void **state) {
    (void)state;
    check(TABLE UNKNOWN UNKNOWN UNKNOWN NEEDS NEEDS NEEDS UNREAD UNREAD UNREAD UNREAD UNREAD UNREAD,
          "2 3 4 5 6 7 8 9 10 11 ccsim refuses these 10 statements, and at least 2 more");
}

static void a_consequence_of_a_dropped_statement_is_not_listed(void **state) {
    (void)state;
    check(TABLE "A: SELECT rank() OVER () AS r FROM t \\gset\nA: SELECT :r;\n" UNKNOWN,
          "2 4 ccsim refuses these 2 statements");
    check(TABLE "A: CREATE TEMP TABLE u (id int);\nA: SELECT id FROM u;\n", "2");
    check(TABLE UNREAD "A: BEGIN;\n" STORES "A: ROLLBACK;\n" TESTS, "2");
    check(TABLE UNREAD "A: \\if false\n" NEEDS "A: \\endif\n", "2");
    check("CREATE TABLE t (id int DEFAULT f());\nA: INSERT INTO t DEFAULT VALUES;\nA: INSERT INTO t DEFAULT VALUES;\n",
          "1");
}

static void a_large_set_up_hides_no_refusal(void **state) {
    (void)state;
    check(TABLE "INSERT INTO t SELECT g, 'a' FROM generate_series(2, 200000) g;\n" UNKNOWN UNREAD,
          "3 4 ccsim refuses these 2 statements");
}

TEST_GROUP(sql_refusals, cmocka_unit_test(each_stage_adds_its_refusals_in_the_order_of_the_file),
           cmocka_unit_test(the_list_ends_after_ten),
           cmocka_unit_test(a_consequence_of_a_dropped_statement_is_not_listed),
           cmocka_unit_test(a_large_set_up_hides_no_refusal))

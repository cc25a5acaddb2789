/* test_sql_literal.c - the rows of a dump are data: they need no trees, and they mean what the parser makes of them. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/sql/read/sql_script.h"
#include "sim/sql/show/sql_show.h"
#include "tests/support/harness.h"

#define FIRST  "INSERT INTO t VALUES (1, 'a');"
#define SECOND "INSERT INTO t VALUES (2, 'b');\n"

static void inserts_of_one_form_share_a_tree(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        size_t values; /* of the last statement of the set-up */
        bool is_repeat;
    } cases[] = {
        {FIRST "\n" SECOND, 2, true},
        {FIRST " -- first\r\n\r\n-- further rows\r\n/* here */\r\n  " SECOND, 2, true},
        {FIRST "\nINSERT INTO u VALUES (1);\nINSERT INTO u VALUES (now());\n" SECOND, 2, true},
        {FIRST "\nSET search_path = s;\n" SECOND, 2, false},
        {FIRST "\nINSERT INTO u VALUES (2, 'b');", 2, false},
        {FIRST "\nINSERT INTO t VALUES (2, 3);", 2, false},
        {FIRST "\nINSERT INTO t VALUES (2, 'b'),\n(-3, NULL);", 4, false},
        {FIRST "\nINSERT INTO t VALUES (2, 'b') ON CONFLICT DO NOTHING;", 0, false},
        {FIRST "\nINSERT INTO t SELECT a FROM u UNION VALUES (1), (2);", 0, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct sql_script script;
        struct sql_mistake mistake = {0};
        assert_true(sql_script_read(&script, cases[i].sql, strlen(cases[i].sql), SQL_POSTGRES, &mistake));
        const struct sql_statement *last = script.setup.items[script.setup.count - 1];
        assert_int_equal(last->data.count, cases[i].values);
        assert_int_equal(last->query == script.setup.items[0]->query, cases[i].is_repeat);
        sql_script_free(&script);
    }
}

/* Each INSERT is followed by `end`. Adds the final rows, or the mistake. */
static void add_outcome(const char *algorithm, const char *rows, const char *end, struct text *out) {
    SCOPED_TEXT(sql);
    text_add(&sql, "CREATE TABLE t (id serial PRIMARY KEY, n decimal(6,2) UNIQUE, s varchar(9));\n");
    text_add(&sql, "INSERT INTO t (n, s) VALUES (1, 'a')%s\n\nINSERT INTO t (n, s) VALUES %s%s\n", end, rows, end);
    text_add(&sql, "INSERT INTO t (n, s) VALUES (9, 'z')%s -- T1\n", end);

    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find(algorithm)};
    if (sql_script_read(&script, sql.bytes, sql.length, product_dialect(request.algorithm, NULL), &mistake)) {
        struct sql_play play;
        if (sql_play_run(&play, &request, &mistake)) {
            sql_show_end(&(struct sql_show_view){.play = &play, .width = 80}, out);
        }
        sql_play_free(&play);
    }
    text_add(out, "%u: %s", mistake.place.line, text_string(&mistake.message));
    text_free(&mistake.message);
    sql_script_free(&script);
}

static void the_values_are_those_of_the_parser(void **state) {
    (void)state;
    static const char *const algorithms[] = {"postgres", "mysql"};
    static const char *const rows[] = {"(2, 'it''s')",
                                       "(1, 'again')",
                                       "(2, 'a\\\\b'), (-3.25, NULL), ('4', 5)",
                                       "(2, 'b'), (3, 'c'), (4, 'd')",
                                       "(2, 'b'), (false, 'c')",
                                       "(2, 'b'), (3)",
                                       "(2, 'b'), (1e2, 'c')",
                                       "(2, 'b'), ('x', 'c')"};
    for (size_t a = 0; a < sizeof algorithms / sizeof *algorithms; a++) {
        for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
            SCOPED_TEXT(as_data);
            SCOPED_TEXT(parsed);
            add_outcome(algorithms[a], rows[i], ";", &as_data);
            add_outcome(algorithms[a], rows[i], " /* needs the parser */;", &parsed);
            assert_string_equal(as_data.bytes, parsed.bytes);
            if (i == 0) {
                assert_contains(as_data.bytes, "it'");
            }
        }
    }
}

static void only_the_rows_of_inserts_can_choose_the_dialect(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        bool is_mysql;
    } cases[] = {{"COPY t FROM stdin;\n1\tLock in the code `SPRING`\n\\.\n", false},
                 {"COPY t FROM STDIN; \r\n1\tLock in the code `SPRING`\r\n\\.\r\n", false},
                 {"INSERT INTO t VALUES (1, 'Joe\\'s');\n", true}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_int_equal(sql_script_dialect(cases[i].sql, strlen(cases[i].sql)) == SQL_MYSQL, cases[i].is_mysql);
    }
}

TEST_GROUP(sql_literal, cmocka_unit_test(inserts_of_one_form_share_a_tree),
           cmocka_unit_test(the_values_are_those_of_the_parser),
           cmocka_unit_test(only_the_rows_of_inserts_can_choose_the_dialect))

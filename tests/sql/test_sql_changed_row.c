/* test_sql_changed_row.c - when a change after a snapshot fails a write, in MariaDB and SQLite. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/core/store/difference.h"
#include "sim/sql/play/sql_play.h"
#include "tests/support/harness.h"

#define READ(level) "A: SET TRANSACTION ISOLATION LEVEL " level ";\nA: BEGIN;\nA: SELECT v FROM t WHERE id = 1;\n"
#define WRITE(session, id) session ": UPDATE t SET v = v + 1 WHERE id = " #id ";\n"
#define STALE              READ("REPEATABLE READ") WRITE("B", 1) WRITE("A", 1)

struct changed_row_outcome {
    bool has_note, fails;
};

static struct changed_row_outcome play_steps(const char *algorithm, const char *setting, const char *steps) {
    SCOPED_TEXT(file);
    text_add(&file, "%sCREATE TABLE t (id int PRIMARY KEY, v int);\nINSERT INTO t VALUES (1, 0), (2, 0);\n%s", setting,
             steps);
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play_request request = {.script = &script, .algorithm = cc_find(algorithm)};
    assert_true(sql_script_read(&script, file.bytes, file.length, product_dialect(request.algorithm, NULL), &mistake));

    struct sql_play play;
    assert_true(sql_play_run(&play, &request, &mistake));
    struct changed_row_outcome outcome = {
        .has_note = (play.differences & DIFFERENCES_OF_SERVERS & DIFFERENCE_CHANGED_ROW) != 0,
        .fails = play.statements.items[play.statements.count - 1].outcome == SQL_PLAY_FAILED};
    sql_play_free(&play);
    sql_script_free(&script);
    return outcome;
}

static void the_note_appears_where_the_option_decides(void **state) {
    (void)state;
    static const struct {
        const char *steps;
        bool decides;
    } cases[] = {
        {STALE, true},
        {READ("REPEATABLE READ") WRITE("B", 2) WRITE("A", 1), false},
        {WRITE("B", 1) READ("REPEATABLE READ") WRITE("A", 1), false},
        {"A: BEGIN;\n" WRITE("A", 2) WRITE("B", 1) WRITE("A", 1), false},
        {READ("READ COMMITTED") WRITE("B", 1) WRITE("A", 1), false},
        {READ("SERIALIZABLE") WRITE("B", 2) WRITE("A", 2), true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct changed_row_outcome off = play_steps("mariadb", "", cases[i].steps);
        assert_int_equal(off.has_note, cases[i].decides);
        assert_false(off.fails);

        struct changed_row_outcome on = play_steps("mariadb", "SET innodb_snapshot_isolation = ON;\n", cases[i].steps);
        assert_int_equal(on.fails, cases[i].decides);
        assert_false(on.has_note);
    }
}

static void other_models_of_innodb_have_no_note(void **state) {
    (void)state;
    assert_false(play_steps("mysql", "", STALE).has_note);
    assert_false(play_steps("innodb-rr", "", STALE).has_note);
}

/* The cases follow the change counter in the header of a real SQLite's file. */
static void sqlite_rewrites_an_assigned_index_entry(void **state) {
    (void)state;
    static const struct {
        const char *index, *assignment;
        bool writes;
    } cases[] = {{"", "v = 0", false},
                 {"", "v = 7", true},
                 {"", "id = 2", true},
                 {"CREATE INDEX i ON t (v);", "v = v", true},
                 {"CREATE INDEX i ON t (v) WHERE id = 1;", "v = 0", false}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(steps);
        text_add(&steps, "%s\nA: BEGIN;\nA: SELECT v FROM t;\nB: UPDATE t SET %s WHERE id = 2;\n" WRITE("A", 1),
                 cases[i].index, cases[i].assignment);
        assert_int_equal(play_steps("sqlite-wal", "", steps.bytes).fails, cases[i].writes);
    }
}

TEST_GROUP(sql_changed_row, cmocka_unit_test(sqlite_rewrites_an_assigned_index_entry),
           cmocka_unit_test(the_note_appears_where_the_option_decides),
           cmocka_unit_test(other_models_of_innodb_have_no_note))

/* test_sql_likeness_rules.c - one small rewrite for each rule of the experiment. */
#include <string.h>

#include "tests/support/harness.h"
#include "tests/support/rewrites.h"
#include "workloads/sql/likeness/sql_witness.h"

#define TABLE(name, key)                                                     \
    "CREATE TABLE " name " (id int" key ", n int, m int); INSERT INTO " name \
    " VALUES (1, 3, 0), (2, 3, 0), (3, 3, 0);\n"
#define T TABLE("t", " PRIMARY KEY")
#define U TABLE("u", " PRIMARY KEY")
#define TYPED(type, value) \
    "CREATE TABLE t (id int PRIMARY KEY, n int, m " type "); INSERT INTO t VALUES (1, 3, " value ");\n"
#define TYPE(name)         "-- transaction " name "\n"
#define CALL               TYPE("take")
#define VERSIONS(old, new) "== old\n" old "== new\n" new
#define PAIR(old, new)     T U CALL VERSIONS(old, new)
#define SET(assignments)   "UPDATE t SET " assignments " WHERE id = 1;\n"
#define TAKE               SET("n = n - 1")
#define TAKE_TWO           SET("n = n - 2")
#define TAKE_ALL           "UPDATE t SET n = n - 1;\n"
#define READ               "SELECT n FROM t WHERE id = 1 \\gset\n"
#define SWAP               "UPDATE t SET n = :n - 1 WHERE id = 1 AND n = :n;\n"
#define ADD(rows)          "INSERT INTO u VALUES " rows " ON CONFLICT DO NOTHING;\n"
#define REMOVE(test)       "DELETE FROM u WHERE id " test ";\n"
#define DRAW(name)         "\\set " name " random(1, 9)\n"
#define IF(test, lines)    "\\if " test "\n" lines "\\endif\n"
#define REPEATABLE(lines)  "BEGIN ISOLATION LEVEL REPEATABLE READ;\n" lines "COMMIT;\n"

struct rewrite_rule {
    const char *name, *pair;
    enum likeness_kind kind;
    const char *words; /* a part of the answer, in which ^ stands for the start and $ for the end */
};

static void check(const struct rewrite_rule *rules, size_t count) {
    size_t failures = 0;
    for (size_t i = 0; i < count; i++) {
        struct likeness found = rewrites_compare("postgres", rules[i].pair);
        SCOPED_TEXT(answer);
        text_add(&answer, "^%s$", found.sentence.bytes);
        if (found.kind != rules[i].kind || strstr(answer.bytes, rules[i].words) == NULL) {
            print_error("%s: the kind %d: %s\n", rules[i].name, (int)found.kind, answer.bytes);
            failures++;
        }
        text_free(&found.sentence);
    }
    assert_int_equal(failures, 0);
}

static void only_like_writes_are_compared(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"a dropped insert", PAIR(TAKE ADD("(7, 1, 2)"), TAKE), LIKENESS_OTHER_VALUES,
         "u had 3 rows. It has 4 in the old version, but 3 in the new one. The row (id = 7, n = 1, m = 2) is missing."},
        {"a replaced insert", PAIR(TAKE ADD("(7, 1, 2)"), SET("n = n - 1, m = 1")), LIKENESS_SAME,
         "^Only the old version inserts into u. Only the new version updates t.m.\n"},
        {"a further insert", PAIR(TAKE, TAKE ADD("(7, 1, 2)")), LIKENESS_SAME, "new version inserts into u."},
        {"an update becomes an insert",
         PAIR(TAKE, "INSERT INTO t VALUES (7, 1, 0) ON CONFLICT (id) DO UPDATE SET n = 2;\n"), LIKENESS_UNCHECKED,
         "nothing that can be compared"},
        {"a further delete", PAIR(TAKE, TAKE REMOVE("= 1")), LIKENESS_SAME, "new version deletes from u."},
        {"a random new value", PAIR(SET("n = 1, m = 1"), DRAW("r") SET("n = 1, m = :r")), LIKENESS_UNCHECKED,
         "t.m is random in only one version"},
        {"a dropped random value", PAIR(DRAW("r") SET("n = 1, m = :r"), SET("n = 1")), LIKENESS_DROPPED_WRITE,
         "drops a write to t.m."},
        {"an added random value", PAIR(SET("n = 1"), DRAW("r") SET("n = 1, m = :r")), LIKENESS_SAME,
         "new version updates t.m"},
        {"two random values", PAIR(SET("n = 1, m = random() * 99"), DRAW("r") SET("n = 1, m = :r")), LIKENESS_SAME,
         "^t.m varies by chance, so it is not compared.\nOtherwise"},
        {"a random old value", PAIR(DRAW("r") SET("n = 1, m = :r"), SET("n = 1, m = 1")), LIKENESS_UNCHECKED,
         "t.m is random in only one version"},
        {"a time", TYPED("timestamp", "NULL") CALL SET("n = 1, m = now()") VERSIONS("", ""), LIKENESS_SAME, "^Both"},
        {"another key keeps the sum", VERSIONS(T CALL TAKE, TABLE("t", "") CALL TAKE), LIKENESS_SAME, "^Both"},
        {"another key, another sum", VERSIONS(T CALL TAKE, TABLE("t", "") CALL TAKE_TWO), LIKENESS_OTHER_VALUES,
         "The sum of t.n was 9. It is 8 in the old version, but 7"},
        {"another key, other rows", VERSIONS(U CALL REMOVE("= 1"), TABLE("u", "") CALL REMOVE("< 3")),
         LIKENESS_UNCHECKED, "nothing that can be compared"},
        {"no keys", TABLE("u", "") CALL VERSIONS(REMOVE("= 1"), REMOVE("< 3")), LIKENESS_OTHER_VALUES,
         "It has 2 in the old version, but 1"},
        {"another start", T VERSIONS(CALL SET("n = 1, m = 1"), SET("m = 5") CALL SET("n = 1, m = 1")), LIKENESS_SAME,
         "^The set-ups have different rows.\n"},
        {"equal amounts", VERSIONS(TYPED("int", "0") CALL SET("m = 2"), TYPED("numeric(9, 2)", "0") CALL SET("m = 2")),
         LIKENESS_SAME, "^Both"},
    };
    check(rules, sizeof rules / sizeof *rules);
}

static void a_dropped_write_is_not_the_same_work(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"a column", PAIR(TAKE SET("m = m + 1"), TAKE), LIKENESS_DROPPED_WRITE,
         "It is 1 in the old version, but 0 in the new one.\n  old, [sql]:5: UPDATE t SET m = m + 1 WHERE id = 1$"},
        {"a delete", PAIR(TAKE REMOVE("= 1"), TAKE), LIKENESS_DROPPED_WRITE, "is extra"},
        {"a table", T VERSIONS(U CALL TAKE REMOVE("= 1"), CALL TAKE), LIKENESS_DROPPED_WRITE, "drops a write to u.$"},
        {"an upsert that never inserts is no move",
         PAIR(SET("n = 1, m = 1"), "INSERT INTO t VALUES (1, 1, 0) ON CONFLICT (id) DO UPDATE SET n = 1;\n"),
         LIKENESS_DROPPED_WRITE, "t.m in the row"},
        {"a move to another table", PAIR(TAKE SET("m = m + 1"), TAKE "UPDATE u SET m = m + 1;\n"), LIKENESS_SAME,
         "^Only the old version updates t.m. Only the new version updates u.m.\nOtherwise"},
        {"a move to another transaction", PAIR(TAKE SET("m = 1"), TAKE TYPE("later") SET("m = 1")), LIKENESS_SAME,
         "runs the transaction later"},
        {"a move into the insert", PAIR(ADD("(7, 1, 0)") "UPDATE u SET m = 2 WHERE id = 7;\n", ADD("(7, 1, 2)")),
         LIKENESS_SAME, "^Only the old version updates u.m."},
    };
    check(rules, sizeof rules / sizeof *rules);
}

#define KEYED(key)   "CREATE TABLE t (id " key ", n int, m int); INSERT INTO t (n, m) VALUES (1, 0), (2, 0);\n" CALL
#define SERIAL       KEYED("serial PRIMARY KEY")
#define UUID         KEYED("uuid PRIMARY KEY DEFAULT gen_random_uuid()")
#define APPEND(rows) "INSERT INTO t (n, m) VALUES " rows ";\n"
#define REWARD(n)    APPEND("(0, 0)") "UPDATE t SET m = m + 1 WHERE n = " n ";\n"
#define PLENTY       T "UPDATE t SET n = 1000000;\n" CALL
#define GUARD(test)  "UPDATE t SET n = n - 1 WHERE id = 1 AND " test ";\n"
#define MANY_ROWS    T U "INSERT INTO u SELECT i, 0, 0 FROM generate_series(4, 20000) i;\n"
#define SCAN         "SELECT sum(n) FROM u;\n"
#define SCANS        SCAN SCAN SCAN SCAN SCAN SCAN

static void keys_stocks_and_large_tables_hide_nothing(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"another row, with a sequence", SERIAL VERSIONS(REWARD("1"), REWARD("2")), LIKENESS_OTHER_VALUES, "(n = 1)"},
        {"another row, with UUIDs", UUID VERSIONS(REWARD("1"), REWARD("2")), LIKENESS_OTHER_VALUES, "(n = 1)"},
        {"new rows swap their values", SERIAL VERSIONS(APPEND("(3, 5), (4, -5)"), APPEND("(3, -5), (4, 5)")),
         LIKENESS_OTHER_VALUES, "(m = -5) is 4 in the old version, but 3"},
        {"new rows swap their keys", SERIAL VERSIONS(APPEND("(3, 5), (4, -5)"), APPEND("(4, -5), (3, 5)")),
         LIKENESS_SAME, "^Both"},
        {"a dropped guard", PLENTY VERSIONS(GUARD("n > 0"), TAKE), LIKENESS_OTHER_VALUES,
         "but -1 in the new one. To get there"},
        {"a stricter guard", PLENTY VERSIONS(GUARD("n > 0"), GUARD("n > 1")), LIKENESS_OTHER_VALUES,
         "(changes no row)"},
        {"a first guard", PLENTY VERSIONS(TAKE, GUARD("n > 0")), LIKENESS_SAME, "^Both"},
        {"a large table", MANY_ROWS CALL TAKE REMOVE("= 1") VERSIONS("", ""), LIKENESS_SAME, "in 400 calls"},
        {"a long report", MANY_ROWS TYPE("report") SCANS CALL TAKE VERSIONS("", ""), LIKENESS_SAME, "in 400 calls"},
        {"a type without a call", MANY_ROWS CALL TAKE SCANS SCANS TYPE("rare") VERSIONS(TAKE, TAKE_TWO),
         LIKENESS_UNCHECKED, "before it ran the transaction rare"},
    };
    check(rules, sizeof rules / sizeof *rules);
}

static void some_differences_prove_nothing(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"a new type", PAIR(TAKE, TAKE_TWO TYPE("more") TAKE), LIKENESS_UNCHECKED, "may make up"},
        {"a dropped type", PAIR(TAKE TYPE("more") TAKE, TAKE_TWO), LIKENESS_UNCHECKED, "may make up"},
        {"other set-ups", T VERSIONS(CALL TAKE, SET("m = 5") CALL TAKE_TWO), LIKENESS_UNCHECKED, "set-ups may explain"},
        {"only reads", PAIR(READ, READ), LIKENESS_UNCHECKED, "only what transactions write"},
        {"no common type", T VERSIONS(TYPE("a") TAKE TYPE("b weight 0") TAKE, TYPE("a weight 0") TAKE TYPE("b") TAKE),
         LIKENESS_UNCHECKED, "no transaction in common"},
        {"the old call never ends", PAIR("BEGIN;\n" TAKE IF("1", "\\retry\n") "COMMIT;\n", TAKE), LIKENESS_UNCHECKED,
         "take() of the old version does not end"},
        {"a mistake in the old version", PAIR(SET("z = 1"), TAKE), LIKENESS_UNCHECKED, "the test stops at [sql]:4"},
        {"a mistake in the new version", PAIR(TAKE, TAKE SET("z = 1")), LIKENESS_UNCHECKED,
         "the test stops at [sql]:5"},
    };
    check(rules, sizeof rules / sizeof *rules);
}

static void types_and_arguments_find_their_partners(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"types by name", T VERSIONS(TYPE("a") TAKE TYPE("b") TAKE_TWO, TYPE("b") TAKE_TWO TYPE("a") TAKE),
         LIKENESS_SAME, "^Both"},
        {"types by position", T VERSIONS(TYPE("a") TAKE, TYPE("b") TAKE), LIKENESS_SAME, "^Both"},
        {"a position that a name takes", T VERSIONS(TYPE("a") TAKE_TWO TYPE("b") TAKE, TYPE("b") TAKE), LIKENESS_SAME,
         "^Only the old version runs the transaction a.\n"},
        {"a type that is off", T CALL TAKE VERSIONS(TYPE("b weight 0") TAKE, TYPE("b") TAKE_TWO), LIKENESS_SAME,
         "^Only the new version runs the transaction b.\n"},
        {"a rare type", T TYPE("a weight 100000") TAKE TYPE("b") VERSIONS(TAKE, TAKE_TWO), LIKENESS_OTHER_VALUES,
         "the call b()"},
        {"arguments by name", PAIR(DRAW("a") DRAW("b") SET("n = :a"), DRAW("b") DRAW("a") SET("n = :a")), LIKENESS_SAME,
         "^Both"},
        {"arguments by expression", PAIR(DRAW("a") SET("n = :a"), "\\set b random(1,9)\n" SET("n = :b")), LIKENESS_SAME,
         "^Both"},
        {"only drawn values are shown", PAIR(TAKE, "\\set a random(4, 4)\n\\set b 1\n" IF("0", DRAW("c")) TAKE_TWO),
         LIKENESS_OTHER_VALUES, "take(a=4)."},
        {"the client is shown", PAIR(TAKE, "SELECT :client_id;\n" TAKE_TWO), LIKENESS_OTHER_VALUES,
         "take(client_id=0)."},
    };
    check(rules, sizeof rules / sizeof *rules);
}

static void a_visible_refusal_is_no_race(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"an ignored miss", PAIR(TAKE, READ SWAP), LIKENESS_RACE, "(changes no row)"},
        {"both versions give up", PAIR(READ SWAP, READ SWAP), LIKENESS_SAME, "^Both"},
        {"only the old version gives up", PAIR(READ SWAP, READ SET("n = :n - 1")), LIKENESS_RACE, "Only the new"},
        {"a retry", PAIR(TAKE, "BEGIN;\n" READ SWAP IF(":ROW_COUNT = 0", "\\retry\n") "COMMIT;\n"), LIKENESS_SAME,
         "^Both"},
        {"a rollback", PAIR(TAKE, "BEGIN;\n" READ SWAP IF(":ROW_COUNT = 0", "ROLLBACK;\n\\else\nCOMMIT;\n")),
         LIKENESS_SAME, "^Both"},
        {"a skipped write", PAIR(TAKE, READ SWAP IF(":ROW_COUNT = 1", SET("n = n"))), LIKENESS_SAME, "^Both"},
        {"a skipped read", PAIR(TAKE, READ SWAP IF(":ROW_COUNT = 1", READ)), LIKENESS_RACE, "has a race"},
        {"a refusal after a write", PAIR(TAKE, READ SET("n = :n - 1") IF("0", TAKE)), LIKENESS_RACE, "(skipped)"},
        {"a conflict is repeated", PAIR(TAKE SET("m = m + 1"), SET("m = m + 1") REPEATABLE(READ SET("n = :n - 1"))),
         LIKENESS_SAME, "^Both"},
        {"a duplicate is not repeated", PAIR(ADD("(7, 1, 2)"), "INSERT INTO u VALUES (7, 1, 2);\n"), LIKENESS_SAME,
         "^Both"},
        {"a race in a block", PAIR(TAKE, "BEGIN;\n" READ SET("n = :n - 1") "COMMIT;\n"), LIKENESS_RACE,
         "before its commit"},
        {"a race in one statement", PAIR(TAKE, SET("n = (SELECT n - 1 FROM t WHERE id = 1)")), LIKENESS_RACE,
         "(waits)$"},
        {"two races hide no difference", PAIR(READ SET("n = :n - 1"), READ SET("n = :n - 2")), LIKENESS_OTHER_VALUES,
         "^The versions do"},
        {"a skipped update comes first", PAIR(TAKE, READ "UPDATE t SET n = :n - 1 WHERE id = 1 AND n > -9;\n"),
         LIKENESS_SKIPPED_UPDATE, "12 earlier calls, ending with take(), take() and take()."},
    };
    check(rules, sizeof rules / sizeof *rules);
}

static void a_witness_fits_its_difference(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"a forgotten WHERE", PAIR(TAKE, TAKE_ALL), LIKENESS_OTHER_VALUES, "(changes 3 rows)$"},
        {"texts", TYPED("text", "'a'") CALL VERSIONS(SET("m = 'b'"), SET("m = 'c'")), LIKENESS_OTHER_VALUES,
         "t.m in the row (id = 1) was 'a'. It is 'b' in the old version, but 'c'"},
        {"dates", TYPED("date", "NULL") CALL VERSIONS(SET("m = '2020-01-01'"), SET("m = '2020-01-02'")),
         LIKENESS_OTHER_VALUES, "was NULL"},
        {"NULL is not 0", PAIR(SET("m = 0"), SET("m = NULL")), LIKENESS_OTHER_VALUES,
         "was 0. It is 0 in the old version, but NULL"},
        {"another key", PAIR(ADD("(7, 1, 2)"), ADD("(8, 1, 2)")), LIKENESS_OTHER_VALUES,
         "u.id in the row (n = 1, m = 2) is 7 in the old version, but 8"},
        {"another row", PAIR(ADD("(7, 1, 2)"), ADD("(8, 5, 2)")), LIKENESS_OTHER_VALUES,
         "u has the row (id = 7, n = 1, m = 2) in the old version, but (id = 8, n = 5, m = 2)"},
        {"a column that only one version updates names no row", TABLE("t", "") CALL VERSIONS(TAKE, SET("n = 1, m = 1")),
         LIKENESS_OTHER_VALUES, "t.n in the row (id = 1) was 3."},
        {"one column",
         "CREATE TABLE t (n int); INSERT INTO t VALUES (3);\n" CALL VERSIONS(TAKE_ALL, "UPDATE t SET n = 1;\n"),
         LIKENESS_OTHER_VALUES, "\nt.n was 3. It is 2"},
        {"a missed delete is no update", PAIR(REMOVE("= 1"), REMOVE("= 9")), LIKENESS_OTHER_VALUES,
         "(id = 1, n = 3, m = 0) is extra"},
        {"a miss in another table", PAIR(TAKE TAKE, TAKE "UPDATE u SET n = 0 WHERE id = 9;\n"), LIKENESS_OTHER_VALUES,
         "(changes no row)$"},
        {"the statements that explain",
         PAIR(TAKE, REPEATABLE("SELECT 1;\nSELECT n FROM u WHERE id = 9;\n" IF("0", READ TAKE))), LIKENESS_OTHER_VALUES,
         "  new, [sql]:4: BEGIN ISOLATION LEVEL REPEATABLE READ\n"
         "  new, [sql]:5: SELECT 1\n"
         "  new, [sql]:6: SELECT n FROM u WHERE id = 9 (finds no row)\n"
         "  new, [sql]:7: \\if 0\n"
         "  new, [sql]:9: UPDATE t SET n = n - 1 WHERE id = 1 (skipped)$"},
    };
    check(rules, sizeof rules / sizeof *rules);
}

static bool uses_up_the_work(void *context) {
    struct sql_edition *version = context;
    version->work = REWRITE_WORK_MAX;
    return true;
}

static void a_witness_first_omits_calls_with_other_arguments(void **state) {
    (void)state;
    enum { CALLS = 4 };
    static const char *const arguments[CALLS] = {"k=12", "a=5, k=1", "rank=1", "k=1, a=2"};
    static const bool expected[CALLS] = {true, false, true, false};
    bool omits[REWRITE_CALLS_MAX] = {0};
    struct sql_edition version = {.omits = omits, .work_max = REWRITE_WORK_MAX};
    for (size_t i = 0; i < CALLS; i++) {
        text_add(&version.arguments[i], "%s", arguments[i]);
    }

    sql_witness_shorten(&version, CALLS - 1, uses_up_the_work, &version);
    for (size_t i = 0; i < CALLS; i++) {
        assert_int_equal(omits[i], expected[i]);
        text_free(&version.arguments[i]);
    }
}

#define DOCUMENTS(old, new) TYPED("jsonb", "'{}'") CALL VERSIONS(old, new)
#define MARK(document)      "m = jsonb_set(" document ", '{a}', '1')"

static void different_digests_prove_nothing(void **state) {
    (void)state;
    static const struct rewrite_rule rules[] = {
        {"one spelling", DOCUMENTS(SET(MARK("m")), SET(MARK("m"))), LIKENESS_SAME, "same rows"},
        {"two spellings", DOCUMENTS(SET("n = 1, " MARK("m")), SET("n = 1, m = m || '{\"a\": 1}'")), LIKENESS_UNCHECKED,
         "the values of t.m, and cannot tell whether they are equal"},
        {"one is computed", DOCUMENTS(SET(MARK("m")), SET("m = '{\"a\": 1}'")), LIKENESS_UNCHECKED, "cannot tell"},
        {"another column differs", DOCUMENTS(SET("n = 1, " MARK("m")), SET("n = 2, m = m || '{}'")),
         LIKENESS_OTHER_VALUES, "n = 2"},
        {"a race of digests", DOCUMENTS(SET(MARK("m")), "SELECT m FROM t WHERE id = 1 \\gset\n" SET(MARK(":m"))),
         LIKENESS_UNCHECKED, "cannot tell whether overlapping calls lose a change"},
    };
    check(rules, sizeof rules / sizeof *rules);
}

TEST_GROUP(sql_likeness_rules, cmocka_unit_test(different_digests_prove_nothing),
           cmocka_unit_test(a_witness_first_omits_calls_with_other_arguments),
           cmocka_unit_test(a_dropped_write_is_not_the_same_work),
           cmocka_unit_test(keys_stocks_and_large_tables_hide_nothing), cmocka_unit_test(only_like_writes_are_compared),
           cmocka_unit_test(some_differences_prove_nothing), cmocka_unit_test(types_and_arguments_find_their_partners),
           cmocka_unit_test(a_visible_refusal_is_no_race), cmocka_unit_test(a_witness_fits_its_difference))

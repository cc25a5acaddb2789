/* The experiment on rewrites: its answers and its witnesses. */
#include <string.h>

#include "tests/support/rewrites.h"
#include "tests/support/runs.h"

#define SET_UP "CREATE TABLE t (id int PRIMARY KEY, n int, m int);\nINSERT INTO t VALUES (1, 3, 0), (2, 3, 0);\n"
#define PAIR(old, new)     SET_UP "-- transaction take\n\\set k random(1, 2)\n== old\n" old "== new\n" new
#define PUT(value)         "UPDATE t SET n = " value " WHERE id = :k;\n"
#define TAKE               PUT("n - 1")
#define TAKE_IF(condition) "UPDATE t SET n = n - 1 WHERE id = :k AND " condition ";\n"
#define READ               "SELECT n FROM t WHERE id = :k \\gset\n"
#define COUNT              "UPDATE t SET m = m + 1 WHERE id = :k;\n"

struct expectation {
    const char *pair;
    enum likeness_kind kind;
    bool has_gap;
    const char *words;
};

static void check(const char *algorithm, struct expectation expected) {
    struct likeness found = rewrites_compare(algorithm, expected.pair);
    if (found.kind != expected.kind || found.has_gap != expected.has_gap ||
        strstr(found.sentence.bytes, expected.words) == NULL) {
        fail_msg("%s\n%s gives the kind %d: %s", expected.pair, algorithm, (int)found.kind, found.sentence.bytes);
    }
    text_free(&found.sentence);
}

static void each_rewrite_gets_its_answer(void **state) {
    (void)state;
    static const struct expectation cases[] = {
        {PAIR(TAKE, PUT("-1 + n")), LIKENESS_SAME, false, "Both versions leave the same rows in 400 calls."},
        {PAIR(TAKE COUNT, TAKE), LIKENESS_DROPPED_WRITE, true, "Only the old version updates t.m.\nThe versions do"},
        {PAIR(TAKE, PUT("n - 2")), LIKENESS_OTHER_VALUES, false, "was 3. It is 2 in the old version, but 1 in"},
        {PAIR(TAKE_IF("n > 0"), TAKE), LIKENESS_OTHER_VALUES, false, "3 earlier calls"},
        {PAIR(TAKE, "\\set s random(0, 1)\nUPDATE t SET n = n - 2 WHERE id = :s + 1;\n"), LIKENESS_OTHER_VALUES, false,
         "The sum of t.n was 6. It is 5 in the old version, but 4 in the new one."},
        {PAIR(TAKE, "WITH u AS (UPDATE t SET n = 0 WHERE id = 9 RETURNING n) SELECT * FROM u;\n"),
         LIKENESS_SKIPPED_UPDATE, false, "changes nothing"},
        {PAIR(TAKE, "INSERT INTO t VALUES (:k, 0, 0) ON CONFLICT (id) DO UPDATE SET n = 0;\n"), LIKENESS_OTHER_VALUES,
         true, "but 0 in the new one"},
        {PAIR(TAKE, "\\set token random(1, 900000000000000000)\n" TAKE), LIKENESS_SAME, false, "400 calls"},
        /* Other values hide neither a skipped UPDATE nor a race. */
        {PAIR(TAKE, "UPDATE t SET n = n - 2 WHERE id = :k AND id = 1;\n"), LIKENESS_SKIPPED_UPDATE, false, "take(k=2)"},
        {PAIR(TAKE, "UPDATE t SET n = n - 2 WHERE id = :k AND id = 2;\n"), LIKENESS_SKIPPED_UPDATE, false, "take(k=1)"},
        {PAIR(TAKE, READ PUT(":n - 2")), LIKENESS_RACE, false, "The versions do different work"},
        {PAIR(TAKE_IF("n > 0"), READ "\\if :n > 0\n" TAKE "\\endif\n"), LIKENESS_RACE, false, "but -1 if they overlap"},
        {PAIR(READ PUT(":n - 1"), READ PUT(":n - 1")), LIKENESS_UNCHECKED, false, "both versions have a race"},
        {PAIR(READ, READ), LIKENESS_UNCHECKED, false, "only what transactions write"},
        {PAIR(TAKE, TAKE "-- transaction count\n\\set k 1\n" COUNT), LIKENESS_SAME, true, "runs the transaction count"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check("postgres", cases[i]);
    }

    const char *foreign_syntax = PAIR(TAKE, "SELECT n FROM t WHERE id = :k FOR UPDATE;\n" TAKE);
    check("sqlite", (struct expectation){foreign_syntax, LIKENESS_SAME, false, "400 calls"});
}

static void the_experiment_always_ends(void **state) {
    (void)state;
    static const struct expectation cases[] = {
        {PAIR(TAKE, "BEGIN;\n" TAKE "\\if :k > 0\n\\retry\n\\endif\nCOMMIT;\n"), LIKENESS_UNCHECKED, false,
         "of the new version does not end"},
        {PAIR(TAKE, PUT("n / m")), LIKENESS_OTHER_VALUES, false, "(fails: division by zero)"},
        {PAIR(TAKE, "BEGIN;\n" TAKE "SELECT pg_sleep(100000000);\nCOMMIT;\n"), LIKENESS_SAME, false, "400 calls"},
        {SET_UP
         "INSERT INTO t SELECT i, 0, 0 FROM generate_series(3, 9000000) i;\n-- transaction take\n\\set k 1\n== old\n" TAKE
         "== new\n" TAKE,
         LIKENESS_UNCHECKED, false, "[sql]:3: the set-up has over 300000 rows"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        check("postgres", cases[i]);
    }
}

static void a_witness_has_the_calls_the_row_and_both_values(void **state) {
    (void)state;
    const char *skip =
        "The versions do different work in the call take(k=1): an UPDATE of the new version changes nothing. This follows 2 earlier calls: take(k=1) and take(k=1).\n"
        "t.n in the row (id = 1) was 1. It is 0 in the old version, but 1 in the new one.\n"
        "  old, [sql]:5: UPDATE t SET n = n - 1 WHERE id = :k\n"
        "  new, [sql]:5: UPDATE t SET n = n - 1 WHERE id = :k AND n > 1 (changes no row)";
    check("postgres", (struct expectation){PAIR(TAKE, TAKE_IF("n > 1")), LIKENESS_SKIPPED_UPDATE, false, skip});

    const char *witness =
        "Only the new version has a race. Call A, take(k=1), stops after [sql]:6, before its commit. Call B, take(k=1), runs meanwhile.\n"
        "t.n in the row (id = 1) was 3. It is 1 if A runs after B, but 2 if they overlap.\n"
        "  A, [sql]:5: SELECT n FROM t WHERE id = :k (gives 3)\n"
        "  A, [sql]:6: UPDATE t SET n = :n - 1 WHERE id = :k\n"
        "  B, [sql]:5: SELECT n FROM t WHERE id = :k (gives 3)\n"
        "  B, [sql]:6: UPDATE t SET n = :n - 1 WHERE id = :k (waits)";
    struct expectation race = {PAIR(TAKE, READ PUT(":n - 1")), LIKENESS_RACE, false, witness};
    check("postgres", race);

    race.words = "It is 1 if A runs after B, but 2 if they overlap.";
    const char *algorithms[] = {"mysql", "oracle", "sqlite-wal", "2pl", "occ"};
    for (size_t i = 0; i < sizeof algorithms / sizeof *algorithms; i++) {
        check(algorithms[i], race);
    }
}

static void a_witness_names_an_extra_row(void **state) {
    (void)state;
    struct likeness found = rewrites_compare_file("tests/sql/rewrites/broken_advisory_wrong_key.txt");
    assert_non_null(
        strstr(found.sentence.bytes,
               "booking had 0 rows. It has 1 if A runs after B, but 2 if they overlap. The row (room_id = "));
    text_free(&found.sentence);
}

TEST_GROUP(sql_likeness, cmocka_unit_test(each_rewrite_gets_its_answer), cmocka_unit_test(the_experiment_always_ends),
           cmocka_unit_test(a_witness_has_the_calls_the_row_and_both_values),
           cmocka_unit_test(a_witness_names_an_extra_row))

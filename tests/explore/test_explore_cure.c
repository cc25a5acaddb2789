/* test_explore_cure.c - the changes that the cures make, and the choice among them. The searcher here only reads each
 * file, and calls it safe if it contains certain words. tests/cli/explore/explore_cures.bats uses the real search. */
#include "sim/explore/cure/explore_cure.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/explore/show/explore_show_cures.h"
#include "sim/sql/host/sql_host.h"
#include "tests/support/harness.h"

#define TABLE "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1), (2, 1);\n"
#define READ  "SELECT v FROM t WHERE id = 1"
#define WRITE "UPDATE t SET v = 2 WHERE id = 1"
#define OTHER "T2: " WRITE ";\n"

struct judge {
    const char *words, *more_words; /* a safe file has both */
    bool is_slow;                   /* a search that finds nothing is not complete */
};

static void add_finding(struct explore_answer *answer, enum explore_kind kind, const char *name) {
    vector_push(&answer->findings, ((struct explore_finding){.kind = kind, .name = mem_string(name)}));
}

static bool judge_file(void *context, const struct explore_input *input, struct explore_request request,
                       struct explore_answer *answer) {
    const struct judge *judge = context;
    struct sql_script script;
    struct sql_mistake mistake = {0};
    sql_script_read(&script, input->bytes, input->length, product_dialect(input->algorithm, input->options), &mistake);
    assert_string_equal(text_string(&mistake.message), "");
    assert_true(request.stops_when_unsafe);
    sql_script_free(&script);
    *answer = (struct explore_answer){.is_complete = !judge->is_slow, .orders = 6, .playouts = 6};
    if (strstr(input->bytes, judge->words) == NULL || strstr(input->bytes, judge->more_words) == NULL) {
        add_finding(answer, strstr(input->bytes, "LOCK TABLE") != NULL ? EXPLORE_HANG : EXPLORE_DEADLOCK, "");
    }
    return true;
}

static void expect_of(struct judge judge, const char *algorithm, const char *file, const char *expected) {
    struct explore_input input = {.bytes = file, .length = strlen(file), .algorithm = cc_find(algorithm)};
    struct explore_answer base = {0};
    struct explore_cures cures;
    struct text shown = {0};
    add_finding(&base, EXPLORE_DEADLOCK, "");
    explore_cures_find(&input, true, (struct explore_request){0}, &base, judge_file, &judge, &cures);
    explore_show_cures(&cures, "", 120, &shown);
    json_t *object = json_object();
    explore_show_cures_add_json(&cures, "", object);
    for (size_t i = 0; i < cures.list.count; i++) {
        const json_t *cure = json_array_get(json_object_get(object, "cures"), i);
        text_add(&shown, "%s: %s.\n", cures.list.items[i].title.bytes,
                 json_string_value(json_object_get(cure, "outcome")));
    }
    json_decref(object);
    if (strstr(shown.bytes, expected) == NULL) {
        fail_msg("expected\n%s\nin\n%s", expected, shown.bytes);
    }
    text_free(&shown);
    explore_cures_free(&cures);
    explore_answer_free(&base);
}

static void expect(const char *algorithm, const char *file, const char *words, const char *expected) {
    expect_of((struct judge){words, "", false}, algorithm, file, expected);
}

static void new_statements_stay_in_their_session(void **state) {
    (void)state;
    expect("postgres", TABLE "T1> " READ ";\r\nT1> " WRITE "\r\n", "FOR NO KEY UPDATE",
           "  - T1> " READ ";\n  + T1> BEGIN;\n  + T1> " READ " FOR NO KEY UPDATE;\n"
           "  - T1> " WRITE "\n  + T1> " WRITE ";\n  + T1> COMMIT;\n");
    expect("postgres", TABLE READ "; -- session ada\n" WRITE "; -- ada\n", "FOR NO KEY UPDATE",
           "  + COMMIT; -- session ada\n    (after line 3)\n");
    expect("postgres", TABLE READ "; " WRITE "; -- T1\n", "FOR NO KEY UPDATE",
           "  + BEGIN; " READ " FOR NO KEY UPDATE; " WRITE "; COMMIT; -- T1\n");
    expect("postgres", "setup {" TABLE "}\nsession a\nsetup { BEGIN; }\nstep w { " WRITE " }\nstep c { COMMIT }\n",
           "LOCK TABLE", "  + step w { LOCK TABLE t IN EXCLUSIVE MODE; " WRITE " }\n");
}

static void names_and_texts_are_printed_as_written(void **state) {
    (void)state;
    expect(
        "postgres",
        "CREATE TABLE \"a \"\"b\" (id int PRIMARY KEY, v text);\nT1: BEGIN; UPDATE “a \"\"b” SET v = 'x  y' WHERE id = 1; COMMIT;\n",
        "LOCK TABLE", "LOCK TABLE \"a \"\"b\" IN EXCLUSIVE MODE; UPDATE \"a \"\"b\" SET v = 'x  y'");
    expect("mysql", "CREATE TABLE `a b` (id int PRIMARY KEY, `k;` int);\nT1: DELETE FROM `a b` WHERE `k;` = 1;\n",
           "CREATE INDEX", "CREATE INDEX a_b_k__idx ON `a b` (`k;`);");
}

static void a_transaction_does_not_cross_a_branch(void **state) {
    (void)state;
    expect("postgres", TABLE "-- T1\n" READ " \\gset\n\\if :v > 0\n" WRITE ";\n\\endif\n", "FOR NO KEY UPDATE",
           "  + COMMIT;\n    (after line 6)\n");
    expect("postgres", TABLE "-- T1\nBEGIN;\n\\if true\n" WRITE ";\nCOMMIT;\n\\else\nROLLBACK;\n\\endif\n",
           "LOCK TABLE", "(line 4).\n  + LOCK TABLE t IN EXCLUSIVE MODE;");
}

static void each_product_gets_its_own_syntax(void **state) {
    (void)state;
    static const char count[] =
        TABLE "T1: BEGIN TRANSACTION;\nT1: SELECT count(*) FROM t WHERE v = 1;\nT1: " WRITE ";\nT1: COMMIT;\n" OTHER;
    expect("postgres", count, "FOR NO",
           "+ T1: SELECT count(*) FROM (SELECT * FROM t WHERE v = 1 ORDER BY id FOR NO KEY UPDATE) AS t;\n");
    expect("oracle", count, "FOR UPDATE", "+ T1: SELECT id FROM t WHERE id = 1 FOR UPDATE;");
    expect("mysql", count, "FOR UPDATE", "  + T1: SELECT count(*) FROM t WHERE v = 1 FOR UPDATE;\n");
    expect("sqlserver", count, "UPDLOCK", "  + T1: SELECT count(*) FROM t WITH (UPDLOCK) WHERE v = 1;\n");
    expect("sqlite", count, "IMMEDIATE", "  + T1: BEGIN IMMEDIATE;\n");
    expect("mysql", count, "INDEX", "CREATE INDEX t_v_idx ON t (v);");
    expect("mysql", count, "LOCK TABLES", "  + T1: SET autocommit = 0;\n  + T1: LOCK TABLES t WRITE;");
    expect("postgres", count, "SERIALIZABLE", "  + T1: BEGIN TRANSACTION ISOLATION LEVEL SERIALIZABLE;\n");
    expect("mysql", count, "SERIALIZABLE", "  + T1: SET SESSION TRANSACTION ISOLATION LEVEL SERIALIZABLE;");
}

static void a_level_in_the_file_is_replaced(void **state) {
    (void)state;
    expect("mysql", TABLE "T1: SET transaction_isolation = 'READ-COMMITTED';\nT1: " WRITE ";\n" OTHER, "SERIALIZABLE",
           "  + T1: SET transaction_isolation = 'SERIALIZABLE';\n");
    expect("postgres", TABLE "T1: BEGIN ISOLATION LEVEL READ COMMITTED, READ WRITE; " WRITE "; COMMIT;\n" OTHER,
           "SERIALIZABLE", "  + T1: BEGIN ISOLATION LEVEL SERIALIZABLE, READ WRITE;");
}

static void rows_are_locked_only_by_values_that_are_known(void **state) {
    (void)state;
    expect("postgres",
           TABLE "-- T1\n\\set a 2\nBEGIN;\n" READ " \\gset\nUPDATE t SET v = 0 WHERE id = :v;\n"
                 "DELETE FROM t WHERE v > 0 AND id IN (:a, 1 + 2);\nDELETE FROM t WHERE v = 7 OR v = 8;\nCOMMIT;\n",
           "\nSELECT id", "+ SELECT id FROM t WHERE id IN (:a, 1 + 2) ORDER BY id FOR UPDATE;");
}

static void values_are_sorted_by_their_key(void **state) {
    (void)state;
    expect("postgres", TABLE "T1: INSERT INTO t (v, id) VALUES (1, 10), (2, 9), (3, -4);\n", "VALUES (3",
           "VALUES (3, -4), (2, 9), (1, 10);\n");
}

static void pairs_and_other_outcomes_are_reported(void **state) {
    (void)state;
    static const char file[] = TABLE "T1: BEGIN;\nT1: SELECT v FROM t WHERE id = 2;\nT1: " WRITE ";\n" OTHER;
    expect_of((struct judge){"2 FOR NO", "1 FOR NO", false}, "postgres", file,
              "Cure: read t with FOR NO KEY UPDATE; lock the rows first, in a fixed order (");
    expect_of((struct judge){"2 FOR NO", "", true}, "postgres", file,
              "No cure is proved safe. The search of this one is not complete: read t");
    expect("postgres", file, "no cure has this",
           "T1 is still open at the end, so every cure adds its COMMIT.\nNone of");
    expect("postgres", file, "no cure has this", "read t with FOR NO KEY UPDATE: leaves a deadlock.\n");
    expect("postgres", file, "no cure has this", "order: turns the fault into a session that hangs.\n");
}

static void an_equal_change_is_shown_once_and_a_long_line_is_whole(void **state) {
    (void)state;
#define LONG \
    "SELECT v AS first_long_name, v AS second_long_name, v AS third_long_name, v AS fourth_long_name FROM t WHERE id = 1"
    expect("mysql", TABLE "T1: BEGIN; " LONG "; " WRITE "; COMMIT;\nT2: BEGIN; " LONG "; " WRITE "; COMMIT;\n",
           "FOR UPDATE",
           "(lines 2 and 3).\n  - T1: BEGIN; " LONG "; " WRITE "; COMMIT;\n  + T1: BEGIN; " LONG " FOR UPDATE; " WRITE
           "; COMMIT;\nSafe in all orders.");
}

static void skip_locked_is_offered_only_if_the_product_has_it(void **state) {
    (void)state;
    const char *queue = TABLE "T1: BEGIN;\nT1: SELECT id FROM t ORDER BY id LIMIT 1 \\gset\n"
                              "T1: DELETE FROM t WHERE id = :id; COMMIT;\n";
    expect("cockroachdb", queue, "SKIP LOCKED", "FOR UPDATE SKIP LOCKED");
    expect("tidb-pessimistic", queue, "SKIP LOCKED", "None of ccsim's cures");
    expect("spanner", queue, "SKIP LOCKED", "None of ccsim's cures");
}

static bool skip_search(void *context, const struct explore_input *input, struct explore_request request,
                        struct explore_answer *answer) {
    (void)input;
    (void)request;
    (*(int *)context)++;
    *answer = (struct explore_answer){0};
    return true;
}

static void no_cure_is_tried_after_the_time_limit(void **state) {
    (void)state;
    const char *file = TABLE "T1: BEGIN; " READ "; " WRITE "; COMMIT;\n" OTHER;
    struct explore_input input = {.bytes = file, .length = strlen(file), .algorithm = cc_find("postgres")};
    struct explore_answer base = {0};
    add_finding(&base, EXPLORE_DEADLOCK, "");

    int searches = 0;
    struct explore_cures cures;
    explore_cures_find(&input, true, (struct explore_request){0}, &base, skip_search, &searches, &cures);
    assert_int_equal(searches, 1);
    assert_int_equal(cures.list.count, 1);
    assert_false(explore_is_cured(&cures.list.items[0].answer));
    explore_cures_free(&cures);
    explore_answer_free(&base);
}

static void a_claim_without_begin_gets_skip_locked(void **state) {
    (void)state;
    const char *queue = TABLE "T1: SELECT id FROM t ORDER BY id LIMIT 1 \\gset\nT1: DELETE FROM t WHERE id = :id;\n";
    expect_of((struct judge){"SKIP LOCKED", "BEGIN", false}, "postgres", queue, "FOR UPDATE SKIP LOCKED");
}

#define LOANS                                                                                               \
    "CREATE TABLE member (id int PRIMARY KEY, name text); CREATE TABLE card (member_id int PRIMARY KEY);\n" \
    "CREATE TABLE loan (id serial PRIMARY KEY, member_id int, state text);\n"
#define COUNT_OPEN "(SELECT count(*) FROM loan l WHERE l.member_id = m.id AND l.state = 'open')"

static void a_lock_gets_the_key_that_comes_through_a_join(void **state) {
    (void)state;
    static const char by_member[] = "hashtext(concat('loan/', :who";
    static const struct {
        const char *set_up, *read, *expected;
    } cases[] = {
        {"", "SELECT 1 FROM member m WHERE m.id = :who AND " COUNT_OPEN " < 2", by_member},
        {"", "SELECT " COUNT_OPEN " FROM member m WHERE id = :who", by_member},
        {"", "SELECT count(*) FROM member m JOIN loan l ON m.id = l.member_id WHERE m.id = :who AND state = 'open'",
         by_member},
        {"", "SELECT count(*) FROM loan JOIN member ON member.id = member_id AND member.id = :who WHERE state = 'open'",
         by_member},
        {"", "SELECT count(*) FROM card c JOIN loan USING (member_id) WHERE c.member_id = :who AND state = 'open'",
         by_member},
        {"",
         "SELECT count(*) FROM loan l, card c, member m WHERE l.member_id = c.member_id AND m.id = c.member_id AND m.id = :who",
         by_member},
        {"CREATE INDEX ON loan (state);", "SELECT count(*) FROM loan WHERE member_id = :who AND state = 'open'",
         by_member},
        {"", "SELECT 1 FROM member m WHERE m.name = 'a' AND " COUNT_OPEN " < 2", "one advisory lock for all of loan"},
        {"", "SELECT 1 FROM member m WHERE (m.id = :who OR m.id = 1) AND " COUNT_OPEN " < 2",
         "one advisory lock for all of loan"},
        {"", "SELECT count(*) FROM loan WHERE member_id = (SELECT max(id) FROM member) AND state = 'open'",
         "one advisory lock for all of loan"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(file);
        text_add(&file,
                 LOANS "%s\n-- transaction borrow\n\\set who random(1, 2)\nBEGIN;\n%s;\n"
                       "INSERT INTO loan (member_id, state) VALUES (:who, 'open');\nCOMMIT;\n",
                 cases[i].set_up, cases[i].read);
        expect("postgres", file.bytes, "hashtext(", cases[i].expected);
    }
}

TEST_GROUP(explore_cure, cmocka_unit_test(a_lock_gets_the_key_that_comes_through_a_join),
           cmocka_unit_test(no_cure_is_tried_after_the_time_limit),
           cmocka_unit_test(an_equal_change_is_shown_once_and_a_long_line_is_whole),
           cmocka_unit_test(new_statements_stay_in_their_session),
           cmocka_unit_test(names_and_texts_are_printed_as_written),
           cmocka_unit_test(a_transaction_does_not_cross_a_branch), cmocka_unit_test(each_product_gets_its_own_syntax),
           cmocka_unit_test(a_level_in_the_file_is_replaced),
           cmocka_unit_test(rows_are_locked_only_by_values_that_are_known),
           cmocka_unit_test(values_are_sorted_by_their_key), cmocka_unit_test(pairs_and_other_outcomes_are_reported),
           cmocka_unit_test(skip_locked_is_offered_only_if_the_product_has_it),
           cmocka_unit_test(a_claim_without_begin_gets_skip_locked))

/* test_explore_load.c - the random load that tests a safe answer, and the words for what a race has harmed. */
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/explore/show/explore_show.h"
#include "sim/explore/sql/explore_sample.h"
#include "sim/explore/sql/explore_sql.h"
#include "sim/explore/sql/explore_unit.h"
#include "tests/support/harness.h"

#define ITEMS    "CREATE TABLE item (id int PRIMARY KEY, stock int); INSERT INTO item VALUES (1, 20);\n"
#define IN_STOCK "-- invariant in stock: SELECT min(stock) >= 0 FROM item\n"
#define TYPE     "-- transaction buy\n"
#define TAKE     "UPDATE item SET stock = stock - 1 WHERE id = 1;\n"
#define CHECK_AND_TAKE \
    "SELECT count(*) AS ok FROM item WHERE id = 1 AND stock > 0 \\gset\n\\if :ok > 0\n" TAKE "\\endif\n"
/* Each fourth call runs this command. */
#define SOMETIMES(command) "SELECT nextval('s') % 4 = 0 AS due \\gset\n\\if :due\n" command "\n\\endif\n"

enum { ALL_CALLS = EXPLORE_SAMPLES * EXPLORE_CALLS };

static struct explore_result open_result(const char *file) {
    struct explore_result result = {.input = {.bytes = file, .length = strlen(file), .algorithm = cc_find("postgres")}};
    result.subject = explore_sql_new(&result.input);
    assert_string_equal(text_string(&result.subject->mistake), "");
    return result;
}

static struct explore_result search(const char *file, bool keeps_statements) {
    struct explore_result result = open_result(file);
    result.request.keeps_statements = keeps_statements;
    struct explore *running = explore_new(result.subject, result.request);
    assert_int_equal(explore_advance(running, UINT64_MAX), EXPLORE_IS_DONE);
    explore_conclude(running, &result.answer);
    explore_free(running);
    return result;
}

static void free_result(struct explore_result *result) {
    explore_answer_free(&result->answer);
    result->subject->free(result->subject);
}

/* The answer tells its example by playing it. So these words also show that `play` repeats the fault. */
static void expect_words(const struct explore_result *result, const char *words, bool are_there) {
    SCOPED_TEXT(out);
    explore_show_lead(result, /*tells=*/true, /*width=*/1000, &out);
    explore_show_limits(result, /*width=*/1000, &out);
    if ((strstr(out.bytes, words) != NULL) != are_there) {
        fail_msg("\"%s\" must %s in:\n%s", words, are_there ? "be" : "not be", out.bytes);
    }
}

static int count_words(const char *text, const char *word) {
    int count = 0;
    for (const char *at = strstr(text, word); at != NULL; at = strstr(at + 1, word)) {
        count++;
    }
    return count;
}

static void the_last_item_is_sold_twice(void **state) {
    (void)state;
    static const struct {
        const char *file;
        enum explore_kind kind;
    } cases[] = {
        {ITEMS IN_STOCK TYPE "BEGIN;\n" CHECK_AND_TAKE "COMMIT;\n", EXPLORE_BROKEN},
        {ITEMS TYPE "BEGIN;\n" CHECK_AND_TAKE "COMMIT;\n", EXPLORE_UNSERIAL},
        {ITEMS TYPE CHECK_AND_TAKE, EXPLORE_UNSERIAL},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct explore_result result = search(cases[i].file, /*keeps_statements=*/true);
        const struct explore_finding *worst = explore_show_worst(&result.answer);
        assert_non_null(worst);
        assert_int_equal(worst->kind, cases[i].kind);
        assert_int_equal(worst->rules.variant, EXPLORE_LOAD);
        assert_int_equal(count_words(worst->example.bytes, "AS ok"), 21); /* one call more than there are items */
        expect_words(&result, "Why: buy", true);
        expect_words(&result, "stock = 0, not -1", true);
        free_result(&result);
    }
}

static void an_invariant_that_breaks_without_overlap_gets_a_note(void **state) {
    (void)state;
    struct explore_result result = search(ITEMS IN_STOCK TYPE TAKE, /*keeps_statements=*/false);
    expect_words(&result, "Safe in all 2 orders for 2 sessions, and in 4608 random calls", true);
    expect_words(&result, "further calls break \"in stock\" even one after the other", true);
    free_result(&result);
}

static void a_client_goes_on_after_a_failed_call(void **state) {
    (void)state;
    static const char *const files[] = {
        ITEMS "CREATE SEQUENCE s;\n" TYPE "BEGIN;\n" SOMETIMES("\\retry") "COMMIT;\n",
        ITEMS "CREATE SEQUENCE s;\n" TYPE "BEGIN;\n" SOMETIMES("INSERT INTO item VALUES (1, 0);") "COMMIT;\n",
    };
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        struct explore_result result = search(files[i], /*keeps_statements=*/true);
        assert_true(explore_is_safe(&result.answer));
        assert_int_equal(result.answer.calls, ALL_CALLS / 4 * 3);
        free_result(&result);
    }
}

/* The constant of one call must not count as computed from the read of the call before it. */
static void a_write_depends_only_on_its_own_call(void **state) {
    (void)state;
    static const char file[] =
        ITEMS "T1: SELECT stock FROM item WHERE id = 1;\nT1: BEGIN;\nT1: UPDATE item SET stock = 5 WHERE id = 1;\n";
    struct sql_script script;
    struct sql_mistake mistake = {0};
    struct sql_play play;
    struct sql_play_request request = {.script = &script, .algorithm = cc_find("postgres")};
    assert_true(sql_script_read(&script, file, strlen(file), SQL_POSTGRES, &mistake));
    assert_true(sql_play_run(&play, &request, &mistake));

    for (size_t start = 0; start < 3; start++) {
        play.statements.items[start].begins_call = true;
        struct explore_dependency *dependencies = explore_unit_dependencies(&play);
        assert_int_equal(dependencies[0].write, start == 0 ? 2 : 0);
        play.statements.items[start].begins_call = false;
        mem_free(dependencies);
    }
    sql_play_free(&play);
    sql_script_free(&script);
}

static void the_load_can_stop_after_each_sample(void **state) {
    (void)state;
    struct explore_result result = open_result(ITEMS TYPE TAKE);
    struct explore *running = explore_new(result.subject, result.request);
    while (explore_progress(running).rules.sample < 2) {
        assert_int_equal(explore_advance(running, 1), EXPLORE_GOES_ON);
    }
    explore_conclude(running, &result.answer);
    assert_int_equal(result.answer.calls, 2 * EXPLORE_CALLS);
    assert_false(explore_is_safe(&result.answer));
    explore_free(running);
    free_result(&result);
}

static void moved_rows_deadlock_only_with_another_plan(void **state) {
    (void)state;
    struct explore_result result =
        search(ITEMS "INSERT INTO item VALUES (2, 20);\n" TYPE
                     "BEGIN;\nSELECT id FROM item WHERE id IN (1, 2) FOR UPDATE;\n" TAKE "COMMIT;\n",
               /*keeps_statements=*/false);
    expect_words(&result, "Not safe: some orders deadlock, but only with another plan and", true);
    const char *example = explore_show_worst(&result.answer)->example.bytes;
    assert_int_equal(count_words(example, "SeqScan"), count_words(example, "FOR UPDATE"));
    free_result(&result);
}

#define RAISE(update)                                                                                            \
    ITEMS TYPE                                                                                                   \
        "\\set n random(21, 500)\nBEGIN;\nSELECT stock FROM item WHERE id = 1 \\gset\n\\if :n > :stock\n" update \
        ";\n\\endif\nCOMMIT;\n"

static void an_update_is_lost_only_if_the_rows_are_wrong(void **state) {
    (void)state;
    static const struct {
        const char *file;
        bool is_lost, are_rows_right;
    } cases[] = {
        {RAISE("UPDATE item SET stock = :n WHERE id = 1"), true, false},
        {RAISE("UPDATE item SET stock = :n WHERE id = 1 AND stock < :n"), false, true},
        {RAISE("UPDATE item SET stock = :n WHERE id = 1 AND stock < 1000"), true, false},
        /* The rows are right, but only by luck: a stale value has decided a write. */
        {RAISE("UPDATE item SET stock = 600 WHERE id = 1"), false, false},
        /* The application has computed 19 from the result. */
        {ITEMS TYPE "SELECT stock FROM item WHERE id = 1;\nUPDATE item SET stock = 19 WHERE id = 1;\n", true, false},
        {ITEMS TYPE "BEGIN;\nSELECT stock FROM item WHERE id = 1;\n" TAKE "COMMIT;\n", false, true},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct explore_result result = search(cases[i].file, /*keeps_statements=*/false);
        assert_non_null(explore_find(&result.answer, EXPLORE_UNSERIAL));
        expect_words(&result, "an update is lost", cases[i].is_lost);
        expect_words(&result, "The stored rows are right", cases[i].are_rows_right);
        free_result(&result);
    }

    /* Of the four pairs of values, two differ. In 9 of the 20 orders of each, the lower value overwrites the higher. */
    struct explore_result result = search(cases[0].file, /*keeps_statements=*/false);
    expect_words(&result, "lost in 18 of 80 orders", true);
    expect_words(&result, "stock = 500, not 21", true);
    free_result(&result);
}

#define ACCOUNTS                                                                                 \
    "CREATE TABLE acct (id int PRIMARY KEY, bal int); INSERT INTO acct VALUES (1, 0), (2, 0);\n" \
    "CREATE TABLE visit (id int PRIMARY KEY);\n"
#define SNAPSHOT(name) "-- session " name "\nBEGIN ISOLATION LEVEL REPEATABLE READ;\n"
#define WITHDRAW_AND_DEPOSIT                                                                                   \
    SNAPSHOT("withdraw")                                                                                       \
    "SELECT sum(bal) AS total FROM acct \\gset\n"                                                              \
    "UPDATE acct SET bal = bal - CASE WHEN :total < 10 THEN 11 ELSE 10 END WHERE id = 1;\nCOMMIT;\n" SNAPSHOT( \
        "deposit") "UPDATE acct SET bal = bal + 20 WHERE id = 2;\nCOMMIT;\n"

static void the_read_only_anomaly_names_its_reader(void **state) {
    (void)state;
    static const char *const files[] = {
        ACCOUNTS WITHDRAW_AND_DEPOSIT SNAPSHOT("report") "SELECT * FROM acct;\nCOMMIT;\n",
        ACCOUNTS SNAPSHOT(
            "report") "SELECT * FROM acct;\nINSERT INTO visit VALUES (1);\nCOMMIT;\n" WITHDRAW_AND_DEPOSIT,
    };
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        struct explore_result result = search(files[i], /*keeps_statements=*/true);
        expect_words(&result, "report sees deposit's change without withdraw's", true);
        expect_words(&result, "they leave", false);
        free_result(&result);
    }
}

TEST_GROUP(explore_load, cmocka_unit_test(the_read_only_anomaly_names_its_reader),
           cmocka_unit_test(the_last_item_is_sold_twice),
           cmocka_unit_test(an_invariant_that_breaks_without_overlap_gets_a_note),
           cmocka_unit_test(a_client_goes_on_after_a_failed_call),
           cmocka_unit_test(a_write_depends_only_on_its_own_call),
           cmocka_unit_test(the_load_can_stop_after_each_sample),
           cmocka_unit_test(moved_rows_deadlock_only_with_another_plan),
           cmocka_unit_test(an_update_is_lost_only_if_the_rows_are_wrong))

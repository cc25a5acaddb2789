/* test_sql_races.c - the search for a race in a single version of SQL. */
#include <string.h>

#include "tests/support/harness.h"
#include "tests/support/rewrites.h"

#define IF(test, lines) "\\if " test "\n" lines "\\endif\n"
#define CALL(lines)     "-- transaction work\nBEGIN;\n" lines "COMMIT;\n"

#define JOBS                                                                                                       \
    "CREATE TABLE job (id int PRIMARY KEY, runs int); INSERT INTO job SELECT i, 0 FROM generate_series(1, 9) i;\n" \
    "CREATE TABLE mail (job int); CREATE TABLE worker (polls int); INSERT INTO worker VALUES (0);\n"
#define FIND  "SELECT min(id) AS j FROM job WHERE runs = 0 \\gset\n"
#define TAKE  "UPDATE job SET runs = runs + 1 WHERE id = :j"
#define CLAIM TAKE " AND runs = 0;\n"
#define SEND  "INSERT INTO mail VALUES (:j);\n"
#define POLL  "UPDATE worker SET polls = polls + 1;\n"

#define ITEM(n, top)                                                                                         \
    "CREATE TABLE item (id int PRIMARY KEY, n int, cap int); INSERT INTO item VALUES (1, " n ", " top ");\n" \
    "CREATE TABLE sale (item int);\n"
#define READ  "SELECT n, cap FROM item \\gset\n"
#define LOWER "UPDATE item SET n = n - 1;\n"
#define RAISE "UPDATE item SET n = n + 1;\n"
#define COUNT "SELECT count(*) AS sold FROM sale \\gset\n"
#define SELL  "INSERT INTO sale VALUES (1);\n"

struct race_rule {
    const char *name, *sql;
    enum likeness_kind kind;
    const char *words;
};

static void check(const char *algorithm, const struct race_rule *rules, size_t count) {
    size_t failures = 0;
    for (size_t i = 0; i < count; i++) {
        struct likeness found = rewrites_find_race(algorithm, rules[i].sql);
        if (found.kind != rules[i].kind || strstr(text_string(&found.sentence), rules[i].words) == NULL) {
            print_error("%s: the kind %d: %s\n", rules[i].name, (int)found.kind, text_string(&found.sentence));
            failures++;
        }
        text_free(&found.sentence);
    }
    assert_int_equal(failures, 0);
}

static void a_guarded_claim_is_no_race(void **state) {
    (void)state;
    static const struct race_rule rules[] = {
        {"a guard", JOBS CALL(FIND CLAIM), LIKENESS_SAME, ""},
        {"a delete", JOBS CALL(FIND "DELETE FROM job WHERE id = :j;\n"), LIKENESS_SAME, ""},
        {"a guard inside WITH", JOBS CALL(FIND "WITH c AS (" TAKE " AND runs = 0 RETURNING id) SELECT id FROM c;\n"),
         LIKENESS_SAME, ""},
        {"a heartbeat", JOBS CALL(FIND CLAIM POLL), LIKENESS_SAME, ""},
        {"a counted loss", JOBS CALL(FIND CLAIM IF(":ROW_COUNT = 1", SEND "\\else\n" POLL)), LIKENESS_SAME, ""},
        {"no guard", JOBS CALL(FIND TAKE ";\n"), LIKENESS_RACE,
         "work() and work() both read j = 1. job.runs in the row (id = 1) is 1 if they run in turn, but 2 if "
         "they overlap.\nCall A"},
        {"an ignored loss", JOBS CALL(FIND CLAIM SEND), LIKENESS_RACE, "both read j = 1."},
        {"a write that always misses is no guard",
         ITEM("0", "0") CALL(READ "DELETE FROM sale;\nUPDATE item SET n = :n + 1;\n"), LIKENESS_RACE,
         "both read n = 0"},
    };
    check("postgres", rules, sizeof rules / sizeof *rules);

    static const struct race_rule same_value = {"MySQL's count of 0 for an equal value is no miss",
                                                ITEM("0", "0") CALL(READ "UPDATE item SET n = :n + 1;\n"),
                                                LIKENESS_RACE, "(writes the same values)"};
    check("mysql", &same_value, 1);
}

static void the_calls_compete_for_the_last_item(void **state) {
    (void)state;
    static const struct race_rule rules[] = {
        {"a large stock", ITEM("1000000", "0") CALL(READ IF(":n > 0", LOWER)), LIKENESS_RACE,
         "but -1 if they overlap. To get there sooner, ccsim first ran UPDATE \"item\" SET \"n\" = "},
        {"a limit in the row", ITEM("500", "1000000") CALL(READ IF(":n < :cap", RAISE)), LIKENESS_RACE,
         "SET \"cap\" = \"n\" + "},
        {"a limit in the SQL", ITEM("0", "0") CALL(READ IF(":n < 1000000", RAISE)), LIKENESS_RACE, "but 1000001 if"},
        {"a limit on rows", ITEM("0", "1000000") CALL(READ COUNT IF(":sold < :cap", SELL)), LIKENESS_RACE, "but 2 if"},
        {"pairs use an even stock up", ITEM("0", "0") CALL(COUNT IF(":sold < 10", SELL)), LIKENESS_RACE, "but 11 if"},
        {"a locked stock", ITEM("1000000", "0") CALL("SELECT n FROM item FOR UPDATE \\gset\n" IF(":n > 0", LOWER)),
         LIKENESS_SAME, ""},
        {"names that need quotes",
         "CREATE TABLE \"order\" (\"a \"\"b\" int); INSERT INTO \"order\" VALUES (1000000);\n" CALL(
             "SELECT \"a \"\"b\" AS n FROM \"order\" \\gset\n" IF(
                 ":n > 0", "UPDATE \"order\" SET \"a \"\"b\" = \"a \"\"b\" - 1;\n")),
         LIKENESS_RACE, "but -1 if"},
    };
    check("postgres", rules, sizeof rules / sizeof *rules);
}

static void the_answer_is_brief_and_names_its_gaps(void **state) {
    (void)state;
    static const struct race_rule rules[] = {
        {"many arguments",
         ITEM("0", "0")
             CALL("\\set customer random(100, 100)\n\\set product random(200, 200)\n\\set shop random(300, 300)\n" READ
                  "UPDATE item SET n = :n + 1;\n"),
         LIKENESS_RACE, "and work(customer=100, product=200, ...) both"},
        {"long scans", ITEM("0", "0") "INSERT INTO sale SELECT i FROM generate_series(1, 30000) i;\n" CALL(COUNT SELL),
         LIKENESS_UNCHECKED, "read too many rows"},
        {"only reads", ITEM("0", "0") CALL(READ), LIKENESS_SAME, ""},
        {"too many rows",
         ITEM("0", "0") "INSERT INTO item SELECT i, 0, 0 FROM generate_series(2, 900000) i;\n" CALL(RAISE),
         LIKENESS_UNCHECKED, "over 300000 rows"},
    };
    check("postgres", rules, sizeof rules / sizeof *rules);
}

TEST_GROUP(sql_races, cmocka_unit_test(a_guarded_claim_is_no_race),
           cmocka_unit_test(the_calls_compete_for_the_last_item),
           cmocka_unit_test(the_answer_is_brief_and_names_its_gaps))

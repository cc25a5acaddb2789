/* test_explore_level.c - a name that includes a level, such as postgres-rr, has the levels and cures of its product. */
#include "sim/explore/cure/explore_level.h"

#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/explore/cure/explore_cure.h"
#include "sim/explore/show/explore_show_cures.h"
#include "sim/explore/sql/explore_sql.h"
#include "tests/support/harness.h"

/* The sessions have different code, so each can get its own level. */
static const char phantom[] = "CREATE TABLE t (id int PRIMARY KEY, v int); INSERT INTO t VALUES (1, 1);\n"
                              "a: BEGIN TRANSACTION;\na: SELECT count(*) FROM t WHERE v = 1;\n"
                              "a: INSERT INTO t VALUES (2, 1);\na: COMMIT;\n"
                              "b: BEGIN TRANSACTION;\nb: SELECT sum(v) FROM t WHERE v = 1;\n"
                              "b: INSERT INTO t VALUES (3, 1);\nb: COMMIT;\n";

/* Calls a file safe if it has as many sessions at SERIALIZABLE as `context` says. */
static bool judge_file(void *context, const struct explore_input *input, struct explore_request request,
                       struct explore_answer *answer) {
    (void)request;
    struct explore_subject *subject = explore_sql_new(input);
    assert_string_equal(text_string(&subject->mistake), "");
    subject->free(subject);

    int sessions = 0;
    for (const char *at = input->bytes; (at = strstr(at, "SERIALIZABLE")) != NULL; at++) {
        sessions++;
    }
    *answer = (struct explore_answer){.is_complete = true, .orders = 6, .playouts = 6};
    if (sessions != *(const int *)context) {
        vector_push(&answer->findings, ((struct explore_finding){.kind = EXPLORE_DEADLOCK, .name = mem_string("")}));
    }
    return true;
}

/* `level` may be NULL. */
static struct explore_cures cures_of(const char *algorithm, const char *level, int serializable_sessions) {
    struct explore_input input = {.bytes = phantom, .length = strlen(phantom), .algorithm = cc_find(algorithm)};
    void *options = explore_level_apply(&input, (struct explore_level_flags){.level = level});
    struct explore_answer base = {0};
    vector_push(&base.findings, ((struct explore_finding){.kind = EXPLORE_DEADLOCK, .name = mem_string("")}));

    struct explore_cures cures;
    explore_cures_find(&input, true, (struct explore_request){0}, &base, judge_file, &serializable_sessions, &cures);
    explore_answer_free(&base);
    mem_free(options);
    return cures;
}

static void a_fixed_name_has_the_cures_of_its_product(void **state) {
    (void)state;
    static const struct {
        const char *name, *product, *level;
    } pairs[] = {{"postgres-rc", "postgres", "read_committed"},   {"postgres-rr", "postgres", "repeatable_read"},
                 {"postgres-ser", "postgres", "serializable"},    {"innodb-rr", "mariadb", "repeatable_read"},
                 {"sqlserver-snapshot", "sqlserver", "snapshot"}, {"oracle-ser", "oracle", "serializable"}};

    for (size_t i = 0; i < sizeof pairs / sizeof *pairs; i++) {
        struct explore_cures own = cures_of(pairs[i].name, NULL, 2);
        struct explore_cures expected = cures_of(pairs[i].product, pairs[i].level, 2);
        assert_int_equal(own.list.count, expected.list.count);
        for (size_t k = 0; k < own.list.count; k++) {
            assert_string_equal(own.list.items[k].title.bytes, expected.list.items[k].title.bytes);
            assert_string_equal(own.list.items[k].source.bytes, expected.list.items[k].source.bytes);
        }
        explore_cures_free(&own);
        explore_cures_free(&expected);
    }
}

static void expect_best(const char *algorithm, int serializable_sessions, const char *expected) {
    struct explore_cures cures = cures_of(algorithm, NULL, serializable_sessions);
    SCOPED_TEXT(shown);
    explore_show_cures(&cures, "", 200, &shown);
    if (strstr(shown.bytes, expected) == NULL) {
        fail_msg("expected\n%s\nin\n%s", expected, shown.bytes);
    }
    explore_cures_free(&cures);
}

static void a_cure_names_the_algorithm_that_has_its_level(void **state) {
    (void)state;
    expect_best("postgres", 2, "run all transactions at SERIALIZABLE (--level serializable)");
    expect_best("postgres-rr", 2, "run all transactions at SERIALIZABLE (-a postgres --level serializable)");
    expect_best("postgres-rr", 1, "run a at SERIALIZABLE (-a postgres --level repeatable_read)");
    expect_best("lock-rr", 2, "run all transactions at SERIALIZABLE (-a 2pl)");
    expect_best("lock-rr", 1, "None of ccsim's cures is safe"); /* siblings cannot mix levels */
}

static void another_level_keeps_the_options(void **state) {
    (void)state;
    static const struct {
        const char *name, *key, *value, *other;
    } cases[] = {{"lock-rr", "victim", "oldest", "2pl"},
                 {"postgres-rc", "detect", "wait", "postgres"},
                 {"innodb-rc", "flavour", "mysql", "mysql"}};

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct cc_ops *algorithm = cc_find(cases[i].name);
        void *given = options_new(algorithm->options, NULL);
        SCOPED_TEXT(error);
        assert_true(option_parse(option_find(algorithm->options, cases[i].key), cases[i].value, given, &error));

        struct explore_input input = {.algorithm = algorithm, .options = given};
        void *options = explore_level_apply(&input, explore_level_flags_for(&input, LEVEL_SER));
        assert_string_equal(input.algorithm->name, cases[i].other);
        if (option_find(input.algorithm->options, cases[i].key) != NULL) {
            assert_true(option_is(input.algorithm->options, options, cases[i].key, cases[i].value));
        }
        mem_free(options);
        mem_free(given);
    }
}

static void every_algorithm_reaches_each_of_its_other_levels(void **state) {
    (void)state;
    for (size_t i = 0; i < cc_registry_count; i++) {
        const struct explore_input given = {.algorithm = cc_registry[i]};
        unsigned others = explore_level_others(&given, &(struct explore_subject){0});
        for (enum level level = 0; level < LEVEL_COUNT; level++) {
            if ((others & 1u << level) != 0) {
                struct explore_input input = given;
                void *options = explore_level_apply(&input, explore_level_flags_for(&input, level));
                assert_int_equal(explore_level_default(&input), level);
                mem_free(options);
            }
        }
    }
}

TEST_GROUP(explore_level, cmocka_unit_test(a_fixed_name_has_the_cures_of_its_product),
           cmocka_unit_test(a_cure_names_the_algorithm_that_has_its_level),
           cmocka_unit_test(another_level_keeps_the_options),
           cmocka_unit_test(every_algorithm_reaches_each_of_its_other_levels))

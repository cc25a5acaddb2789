/* test_sql_deadline.c - PostgreSQL's statement_timeout under load. */
#include <string.h>

#include "tests/support/loaded_point.h"

#define WRITE "UPDATE t SET n = n + 1 WHERE id = 1"
#define READ  "SELECT n FROM t WHERE id = 1"

/* Each statement may take 150 ms. A client gives up at its first abort. */
static struct run_result simulate(int clients, const char *script) {
    SCOPED_TEXT(config);
    text_add(
        &config,
        "defaults = none\n[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 3s\n[workload]\nname = sql\n"
        "[system]\nterminals = %d\n[restart]\nmax_attempts = 1\n[cost]\ncpu_access = 1us\nround_trip = 1us\n[sql]\n"
        "CREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0);\n"
        "SET statement_timeout = '150ms';\n-- transaction work\n%s\n",
        clients, script);
    return loaded_point_run(config.bytes);
}

static void the_waits_of_a_statement_add_up(void **state) {
    (void)state;
    const char *script = "BEGIN;" WRITE ";\n\\sleep 100 ms\nCOMMIT;\n\\sleep 1 ms";
    struct run_result alone = simulate(2, script);
    assert_int_equal(alone.gave_up, 0);
    run_result_free(&alone);

    /* The queue moves every 100 ms, so no single wait reaches the limit. */
    struct run_result queued = simulate(4, script);
    assert_true(queued.aborts_by_reason[REASON_TIMEOUT] > 10);
    assert_true(queued.wait.max_ns <= 150100000);
    run_result_free(&queued);
}

static void the_timeout_ends_a_wait(void **state) {
    (void)state;
    struct run_result result = simulate(2, "BEGIN;" WRITE ";\n\\sleep 9 s\nCOMMIT;");
    assert_int_equal(result.aborts_by_reason[REASON_TIMEOUT], 19); /* one in each 150 ms */
    run_result_free(&result);
}

static void the_timeout_ends_a_slow_statement(void **state) {
    (void)state;
    static const struct {
        const char *script, *blamed;
    } cases[] = {
        {WRITE "; -- cost: 1s", WRITE},
        {WRITE "; -- cpu: 1s", WRITE},
        {"BEGIN;" WRITE "; -- cost: 1s\n" READ "; COMMIT;", WRITE},
        {"BEGIN;" WRITE "; -- cost: 1s\nROLLBACK;", WRITE},
        {"SELECT pg_sleep(1);", "SELECT pg_sleep(1)"},
        {"BEGIN;" WRITE "; SELECT pg_sleep(1); COMMIT;", "SELECT pg_sleep(1)"},
        {"SELECT pg_sleep(0.1), pg_sleep(0.1);", "SELECT pg_sleep(0.1), pg_sleep(0.1)"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = simulate(1, cases[i].script);
        assert_int_equal(result.commits + result.rollbacks, 0);
        assert_int_equal(result.aborts_by_reason[REASON_TIMEOUT], 19); /* one in each 150 ms */
        assert_string_equal(blames_next_of(&result.blames, NULL, BLAME_FAILURE)->words[BLAME_TEXT], cases[i].blamed);
        run_result_free(&result);
    }
}

static void each_statement_has_its_own_time(void **state) {
    (void)state;
    static const char *const scripts[] = {
        "BEGIN;" WRITE "; -- cost: 100ms\n" READ "; -- cost: 100ms\nSELECT pg_sleep(0.1); COMMIT;",
        "BEGIN;" WRITE ";\n\\sleep 200 ms\n" READ "; COMMIT;",
        "BEGIN;" WRITE "; COMMIT; -- cost: 200ms",
        "BEGIN; SET LOCAL statement_timeout = 0;\n" WRITE "; -- cost: 200ms\nCOMMIT;",
        WRITE "; -- cost: 100ms",
    };
    for (size_t i = 0; i < sizeof scripts / sizeof *scripts; i++) {
        struct run_result result = simulate(1, scripts[i]);
        assert_int_equal(result.gave_up, 0);
        assert_true(result.commits > 5);
        run_result_free(&result);
    }
}

TEST_GROUP(sql_deadline, cmocka_unit_test(the_waits_of_a_statement_add_up), cmocka_unit_test(the_timeout_ends_a_wait),
           cmocka_unit_test(the_timeout_ends_a_slow_statement), cmocka_unit_test(each_statement_has_its_own_time))

/* test_sql_queue_notes.c - a drained queue is no work, and the notes on queues and on small tables. */
#include "sim/core/store/difference.h"
#include "tests/support/loaded_point.h"

#define CONFIG(algorithm)                                                                                            \
    "defaults = none\n[experiment]\nalgorithm = " algorithm "\nwarmup = 0\nduration = 1s\n[system]\nterminals = 4\n" \
    "[cost]\ncpu_access = 1us\nround_trip = 1ms\n[workload]\n"
#define JOBS                                                                                                            \
    "name = sql\n[sql]\nCREATE TABLE job (id int PRIMARY KEY, state int);\nCREATE INDEX by_state ON job (state, id);\n" \
    "CREATE TABLE done (job int);\nINSERT INTO job SELECT g, 1 FROM generate_series(1, 50) g;\n"
#define WORK(level, rest)                                                       \
    "-- transaction work\nSET TRANSACTION ISOLATION LEVEL " level ";\nBEGIN;\n" \
    "SELECT id FROM job WHERE state = 1 ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED \\gset\n" rest "COMMIT;\n"
#define FINISH "UPDATE job SET state = 0 WHERE id = :id;\nINSERT INTO done VALUES (:id);\n"

static void a_repeated_job_is_no_work(void **state) {
    (void)state;
    struct run_result blind = loaded_point_run(CONFIG("mysql") JOBS WORK("READ COMMITTED", FINISH));
    assert_true(blind.commits > 500);
    assert_int_equal(blind.effects[EFFECT_CHANGE], 50);
    assert_true(depletion_is_unintended(&blind.depletion));
    run_result_free(&blind);

    /* This script knows that it has no job, so its INSERT is intended. */
    struct run_result tested = loaded_point_run(CONFIG("mysql") JOBS WORK(
        "READ COMMITTED", "\\if :ROW_COUNT = 0\nINSERT INTO done VALUES (0);\n\\else\n" FINISH "\\endif\n"));
    assert_int_equal(tested.effects[EFFECT_CHANGE], tested.commits);
    run_result_free(&tested);
}

static void a_run_names_claimed_gaps_and_small_tables(void **state) {
    (void)state;
    static const struct {
        const char *config;
        unsigned differences;
    } cases[] = {
        {CONFIG("mysql") JOBS WORK("REPEATABLE READ", FINISH), DIFFERENCE_CLAIMED_GAP},
        {CONFIG("mysql") JOBS WORK("READ COMMITTED", FINISH), 0},
        {CONFIG("postgres-ser") "name = bank\nrows = 100\n", DIFFERENCE_SMALL_TABLE},
        {CONFIG("postgres-ser") "name = bank\nrows = 1000\n", 0},
        {CONFIG("postgres-rr") "name = bank\nrows = 100\n", 0},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct run_result result = loaded_point_run(cases[i].config);
        assert_int_equal(result.differences & (DIFFERENCE_CLAIMED_GAP | DIFFERENCE_SMALL_TABLE), cases[i].differences);
        run_result_free(&result);
    }
}

TEST_GROUP(sql_queue_notes, cmocka_unit_test(a_repeated_job_is_no_work),
           cmocka_unit_test(a_run_names_claimed_gaps_and_small_tables))

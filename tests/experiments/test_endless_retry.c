/* test_endless_retry.c - a \retry is judged by whole passes, and one that no pass gets past is named. */
#include <math.h>
#include <string.h>

#include "sim/core/cc/cc.h"
#include "sim/experiments/analysis/mark.h"
#include "sim/explore/search/explore.h"
#include "sim/explore/sql/explore_sql.h"
#include "tests/support/loaded_point.h"

#define TABLE           "CREATE TABLE t (id int PRIMARY KEY, v int);\nINSERT INTO t VALUES (1, 0);\n"
#define RETRY           "\\if :ROW_COUNT = 0\n\\retry\n\\endif\n"
#define SWAP            "SELECT v FROM t WHERE id = 1 \\gset\nUPDATE t SET v = :v + 1 WHERE id = 1 AND v = :v;\n"
#define OPTIMIST        "-- transaction add\n" SWAP RETRY
#define ENDLESS         "-- transaction add\nBEGIN;\n" SWAP "COMMIT;\n" RETRY /* :ROW_COUNT is 0 after COMMIT */
#define STAGE(from, to) "-- transaction to_" #to "\nUPDATE t SET v = " #to " WHERE v = " #from ";\n" RETRY
#define CREATE_IF_MISSING                                                                            \
    "A: UPDATE t SET v = 1 WHERE id = 2;\nA: \\if :ROW_COUNT = 0\nA: INSERT INTO t VALUES (2, 0);\n" \
    "A: \\retry\nA: \\endif\n"
#define NEVER  "UPDATE t SET v = 0 WHERE id = 9;\n"
#define READER "-- transaction look\nSELECT v FROM t;\n"

static void open_load(struct loaded_point *loaded, const char *demand, const char *types) {
    SCOPED_TEXT(config);
    text_add(&config,
             "[experiment]\nalgorithm = postgres\nwarmup = 0\nduration = 1s\n%s\n[workload]\nname = sql\n[sql]\n%s%s",
             demand, TABLE, types);
    loaded_point_open(loaded, config.bytes);
}

static void a_pass_that_takes_time_never_stalls(void **state) {
    (void)state;
    struct loaded_point loaded;
    open_load(&loaded, "[system]\nterminals = 2\n[restart]\ndelay = 0",
              "-- transaction hold\nUPDATE t SET v = 1 WHERE id = 1 AND v = 0;\n" RETRY "\\sleep 2 s\n");
    struct run_result result;
    run_simulate(&loaded.point.spec, &result);
    assert_true(result.aborts_by_reason[REASON_VALIDATION] > 2000);
    assert_false(result.restarts_stalled);
    run_result_free(&result);
    loaded_point_close(&loaded);
}

static double read_metric(const void *result, const char *name) {
    bool is_known = metric_find(name) != NULL || strcmp(name, "sim_seconds") == 0;
    return is_known ? metric_of_result(result, name) : (double)NAN;
}

static void a_run_names_a_retry_that_no_pass_gets_past(void **state) {
    (void)state;
    static const struct {
        const char *demand, *types;
        bool is_named;
    } cases[] = {
        {"[system]\nterminals = 1", ENDLESS, true},
        {"[system]\nterminals = 4", ENDLESS, true},
        {"[clients]\nadd = 1\nlook = 1", ENDLESS READER, true},
        {"[system]\nterminals = 4", OPTIMIST, false},
        {"[clients]\nadd = 1\nquick = 2", OPTIMIST "-- transaction quick\nUPDATE t SET v = v + 1 WHERE id = 1;\n",
         false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct loaded_point loaded;
        struct run_result result;
        open_load(&loaded, cases[i].demand, cases[i].types);
        run_simulate(&loaded.point.spec, &result);

        struct shortfall_evidence work = shortfall_evidence_of_run(&loaded.point.spec, &result);
        struct mark mark = mark_judge(
            &(struct mark_evidence){.spec = &loaded.point.spec, .read = read_metric, .means = &result, .work = &work});
        SCOPED_TEXT(words);
        mark_add_sentence(&mark, &words);
        assert_int_equal(strstr(text_string(&words), "retry for ever") != NULL, cases[i].is_named);

        vector_free(&work.types);
        run_result_free(&result);
        loaded_point_close(&loaded);
    }
}

static void a_search_refuses_a_retry_that_no_order_gets_past(void **state) {
    (void)state;
    static const struct {
        const char *sql;
        uint32_t line; /* 0: it is not refused */
    } cases[] = {
        {TABLE ENDLESS, 9},
        {TABLE ENDLESS READER, 9},
        /* A session that fails skips its \retry, but has not got past it. */
        {TABLE "-- transaction bump\nUPDATE t SET v = v + 1;\n"
               "-- transaction add\nBEGIN ISOLATION LEVEL SERIALIZABLE;\n" SWAP
               "\\if :ROW_COUNT > 0\n\\retry\n\\endif\nCOMMIT;\n",
         10},
        {TABLE OPTIMIST, 0},
        /* Alone, `take` would retry for ever. */
        {TABLE "-- transaction take\nUPDATE t SET v = 0 WHERE v = 1;\n" RETRY
               "-- transaction give\nUPDATE t SET v = 1;\n",
         0},
        /* No order has a second pass, so only another session can show what follows the \retry. */
        {TABLE CREATE_IF_MISSING, 6},
        {TABLE "-- transaction get\nSELECT v FROM t WHERE id = 2;\n\\if :ROW_COUNT = 0\n"
               "INSERT INTO t VALUES (2, 0) ON CONFLICT DO NOTHING;\n\\retry\n\\endif\n",
         0},
        {TABLE "-- transaction add\nUPDATE t SET v = v + 1;\n" NEVER RETRY, 7},
        /* Calls get past the first of two. */
        {TABLE OPTIMIST NEVER RETRY, 11},
        /* A call that takes another branch has not got past it, and neither has the loser of a conflict. */
        {TABLE "-- transaction add\n\\set k random(0, 1)\n\\if :k = 1\n" NEVER RETRY "\\endif\n", 8},
        {TABLE "-- transaction add\n" SWAP "\\if :ROW_COUNT > 0\n\\retry\n\\endif\n", 7},
        {TABLE "-- transaction add\n" SWAP
               "\\if :ROW_COUNT = 0\nSELECT v FROM t;\n\\if :ROW_COUNT > 0\n\\retry\n\\endif\n\\endif\n",
         0},
        /* Only three sessions get to the last stage. A file with a session has no random load. */
        {TABLE "A: SELECT 1;\n" STAGE(0, 1) STAGE(1, 2) STAGE(2, 3), 0},
        /* Only the random load gets there. */
        {TABLE STAGE(0, 1) STAGE(1, 2) STAGE(2, 3) STAGE(3, 4), 0},
        {TABLE STAGE(0, 1) STAGE(2, 3), 11},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct explore_input input = {
            .bytes = cases[i].sql, .length = strlen(cases[i].sql), .algorithm = cc_find("postgres")};
        struct explore_subject *subject = explore_sql_new(&input);
        struct explore *search = explore_new(subject, (struct explore_request){0});
        enum explore_status status = explore_advance(search, UINT64_MAX);
        assert_int_equal(status, cases[i].line > 0 ? EXPLORE_REFUSED : EXPLORE_IS_DONE);
        assert_int_equal(subject->line, cases[i].line);
        explore_free(search);
        subject->free(subject);
    }
}

TEST_GROUP(endless_retry, cmocka_unit_test(a_pass_that_takes_time_never_stalls),
           cmocka_unit_test(a_run_names_a_retry_that_no_pass_gets_past),
           cmocka_unit_test(a_search_refuses_a_retry_that_no_order_gets_past))

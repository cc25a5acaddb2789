/* test_mark.c - the judgement of points on made-up rows. Each run lasts 10 s. */
#include "sim/experiments/analysis/point_rows.h"
#include "sim/experiments/csv/csv.h"
#include "tests/support/harness.h"

/* The first row stands for the means too. */
static void assert_mark(const char *runs_text, const char *types_text, const char *expected) {
    struct csv runs;
    struct csv types;
    assert_true(csv_parse(&runs, runs_text, "the runs"));
    assert_true(csv_parse(&types, types_text, "the types"));
    struct advice_point point = {.number = SIZE_MAX, .means = {&runs.cells, 1}};
    mark_point(&point, NULL, &runs.cells, &types.cells, NULL);

    struct text sentence = {0};
    mark_add_sentence(&point.mark, &sentence);
    assert_string_equal(text_string(&sentence), expected);
    text_free(&sentence);
    csv_free(&runs);
    csv_free(&types);
}

#define SOME  "some transactions starve or outlast the run"
#define OPEN  "sim_seconds,active_mean,commits,backlog_growth_tps,drift\n"
#define TIMES "sim_seconds,active_mean,commits,response_mean_ms,in_system_ms,rollbacks,rollback_mean_ms,gave_up\n"
#define CLIENTS \
    "sim_seconds,active_mean,system.terminals,commits,fairness_jain,response_max_ms,in_system_ms,time_useful_ms\n"
#define WAITS "commits,throughput_tps,wait_mean_ms,blocked_mean\n"
#define TYPES "type,commits,rollbacks,aborts,waits\n"

static void a_growing_backlog_is_an_overload(void **state) {
    (void)state;
    assert_mark(OPEN "10,5,500,50,-1\n", "", "the system is overloaded");
    assert_mark(OPEN "10,5,1000,0,0\n10,5,500,50,-1\n", "", "the system is overloaded in some replications");
    assert_mark(OPEN "10,5,1000,3,0\n", "", "");   /* chance */
    assert_mark(OPEN "10,5,800,20,0.5\n", "", ""); /* the system is still filling up */
}

static void response_times_must_obey_littles_law(void **state) {
    (void)state;
    assert_mark(TIMES "10,10,1000,80,100,0,,0\n", "", "");
    assert_mark(TIMES "10,10,1000,70,100,0,,0\n", "", SOME);
    assert_mark(TIMES "10,10,1000,140,100,0,,0\n", "", SOME);
    assert_mark(TIMES "10,10,1000,70,,0,,0\n", "", SOME);       /* measured */
    assert_mark(TIMES "10,10,5,20000,20000,0,,0\n", "", SOME);  /* half of the clients got no answer */
    assert_mark(TIMES "10,10,1000,50,100,500,100,0\n", "", ""); /* rollbacks explain the rest */
    assert_mark(TIMES "10,10,1000,50,100,0,,500\n", "", "many transactions gave up");
    assert_mark(TIMES "10,10,1000,50,100,0,,20\n", "", ""); /* few gave up, and their time is unknown */
    assert_mark(TIMES "10,0.002,1,10,20,0,,0\n", "", "");   /* a light load */
}

static void unequal_clients_starve_only_if_times_are_long(void **state) {
    (void)state;
    assert_mark(CLIENTS "10,8,8,1000,0.4,6000,80,10\n", "", SOME);
    assert_mark(CLIENTS "10,8,8,1000,0.4,100,80,10\n", "", "");
    assert_mark(CLIENTS "10,8,8,1000,0.4,6000,80,75\n", "", "");    /* some clients run long reports */
    assert_mark(CLIENTS "10,8,1000,100,0.09,6000,80,10\n", "", ""); /* most clients are thinking */
}

static void a_rare_type_starves_only_if_it_is_hindered(void **state) {
    (void)state;
    const char *types = TYPES "order,1000,0,0,900\naudit,0,0,0,1\n";
    assert_mark(WAITS "1000,100,20,2\n", types, "");
    assert_mark(WAITS "1000,100,20,3\n", types,
                "a transaction type starved, because the transactions of audit stayed blocked");
}

TEST_GROUP(mark, cmocka_unit_test(a_growing_backlog_is_an_overload),
           cmocka_unit_test(response_times_must_obey_littles_law),
           cmocka_unit_test(unequal_clients_starve_only_if_times_are_long),
           cmocka_unit_test(a_rare_type_starves_only_if_it_is_hindered))

/* test_mark.c - the judgement of points on made-up rows. Each run lasts 10 s. */
#include "sim/experiments/analysis/point_rows.h"
#include "sim/experiments/csv/csv.h"
#include "sim/experiments/sweep/sweep.h"
#include "tests/support/harness.h"
#include "tests/support/made_up.h"

/* The first row stands for the means too. */
static struct mark assert_mark(const char *runs_text, const char *types_text, const char *expected) {
    struct point_rows rows = {0};
    assert_true(csv_parse(&rows.runs, runs_text, "the runs"));
    assert_true(csv_parse(&rows.types, types_text, "the types"));
    struct mark mark = point_rows_mark(&rows, (struct cells_row){&rows.runs.cells, 1}, NULL, SIZE_MAX);

    struct text sentence = {0};
    mark_add_sentence(&mark, &sentence);
    assert_string_equal(text_string(&sentence), expected);
    text_free(&sentence);
    point_rows_free(&rows);
    return mark;
}

#define SOME  "some transactions starve or outlast the run"
#define OPEN  "sim_seconds,active_mean,commits,backlog_growth_tps,drift\n"
#define TIMES "sim_seconds,active_mean,commits,response_mean_ms,in_system_ms,rollbacks,rollback_mean_ms,gave_up\n"
#define CLIENTS \
    "sim_seconds,active_mean,system.terminals,commits,fairness_jain,response_max_ms,in_system_ms,time_useful_ms\n"
#define WAITS "commits,blocked_mean\n"
#define TYPES \
    "type,commits,rollbacks,gave_up,aborts,waits,throughput_tps,wait_per_commit_ms\norder,1000,0,0,0,900,100,20\n"
#define AUDIT "a transaction type starved, because the transactions of audit "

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

static void a_client_with_long_reports_does_not_starve(void **state) {
    (void)state;
#define PAIR \
    "sim_seconds,active_mean,system.terminals,commits,fairness_jain,response_mean_ms,in_system_ms,time_useful_ms\n"
#define ONE \
    "one client made nearly all commits, because the other clients' transactions did not finish in the measured time"
    assert_mark(PAIR "10,2,2,1000,0.55,20,20,20\n", "", "");
    assert_mark(PAIR "10,2,2,1000,0.5,10,20,20\n", "", ONE);
}

static void a_rare_type_starves_only_if_it_is_hindered(void **state) {
    (void)state;
    assert_mark(WAITS "1000,2\n", TYPES "audit,0,0,0,0,1,0,\n", "");
    assert_mark(WAITS "1000,3\n", TYPES "audit,0,0,0,0,1,0,\n", AUDIT "stayed blocked");
    assert_mark(WAITS "1000,2\n", TYPES "audit,0,0,0,2,0,0,\n", "");
    assert_mark(WAITS "1000,2\n", TYPES "audit,0,0,0,9,0,0,\n", AUDIT "were aborted again and again");
    /* It arrived in one of two runs, and committed after nine retries. */
    assert_mark(WAITS "1000,2\n1000,2\n", TYPES "audit,1,0,0,9,0,0.1,0\naudit,0,0,0,0,0,0,\n", "");
}

static void an_earlier_kind_does_not_hide_a_starved_type(void **state) {
    (void)state;
    struct mark overload = assert_mark(OPEN "10,5,500,50,-1\n", "", "the system is overloaded");
    assert_true(mark_may_lead(&overload) && mark_spoils_times(&overload) && !mark_is_lasting(&overload));

    struct mark both = assert_mark(OPEN "10,5,500,50,-1\n", TYPES "audit,0,0,0,9,0,0,\n",
                                   "the system is overloaded; also, " AUDIT "were aborted again and again");
    assert_true(!mark_may_lead(&both) && mark_spoils_throughput(&both) && mark_is_lasting(&both));
}

static void wrong_data_cannot_lead(void **state) {
    (void)state;
    struct mark mark = assert_mark("commits,audit\n100,ok\n100,broken\n", "", "");
    assert_true(!mark_may_lead(&mark) && !mark_spoils_times(&mark));
}

static void a_built_in_type_is_expected_if_it_has_a_share(void **state) {
    (void)state;
    static const struct {
        const char *workload, *settings, *drawn, *not_drawn;
    } cases[] = {
        {"tpcc", "workload.delivery=0", "new_order", "delivery"},
        {"tpcc", "workload.payment=88%", "stock_level", "new_order"},
        {"smallbank", "workload.balances=0", "amalgamate", "balance"},
        {"doctors", "workload.leave_fraction=100%", "leave", "return"},
        {"phantom", "workload.sum_fraction=100%", "sum", "insert"},
        {"phantom", "workload.insert_fraction=0", "delete", "insert"},
        {"report", MADE_UP_OPEN "workload.report_fraction=100%", "report", "update"},
        {"report", "workload.reporters=0", NULL, "report"},
        {"job_queue", MADE_UP_OPEN "workload.post_fraction=100%", "post", "work"},
        {"job_queue", MADE_UP_OPEN "workload.rate_counts=jobs", NULL, "post"},
        {"job_queue", "", NULL, "post"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(settings);
        text_add(&settings, "[workload]\nname = %s\n%s", cases[i].workload, cases[i].settings);
        struct experiment *experiment = made_up_experiment(settings.bytes);
        struct point point;
        experiment_point(experiment, 0, &point);
        bool lacks_type = cases[i].drawn != NULL && !mark_is_drawn(&point.spec, cases[i].drawn);
        if (lacks_type || mark_is_drawn(&point.spec, cases[i].not_drawn)) {
            fail_msg("%s", settings.bytes);
        }
        point_free(&point);
        experiment_free(experiment);
    }
}

TEST_GROUP(mark, cmocka_unit_test(a_built_in_type_is_expected_if_it_has_a_share),
           cmocka_unit_test(a_client_with_long_reports_does_not_starve),
           cmocka_unit_test(an_earlier_kind_does_not_hide_a_starved_type), cmocka_unit_test(wrong_data_cannot_lead),
           cmocka_unit_test(a_growing_backlog_is_an_overload), cmocka_unit_test(response_times_must_obey_littles_law),
           cmocka_unit_test(unequal_clients_starve_only_if_times_are_long),
           cmocka_unit_test(a_rare_type_starves_only_if_it_is_hindered))

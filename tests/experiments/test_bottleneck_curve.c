/* test_bottleneck_curve.c - which points of a made-up summary get a limit, and what a sample or waits.csv adds to it. */
#include "sim/experiments/analysis/bottleneck_curve.h"

#include <string.h>

#include "sim/experiments/config/own_file.h"
#include "sim/experiments/results/results.h"
#include "tests/support/harness.h"
#include "workloads/workload.h"

#define METRICS                                                                                            \
    "replications,commits,sim_seconds,active_mean,throughput_tps,in_system_ms,cpu_utilization,cpu_useful," \
    "time_admission_ms,time_lock_wait_ms,blocked_mean,aborts_deadlock,backlog_growth_tps"
#define IDLE(tps)               "2,1000,10,1," #tps ",10,0,0,0,0,0,0,"
#define BUSY(ms)                "2,1000,10,1,100," #ms ",1,1,0,0,0,0,"
#define QUEUED                  "2,1000,10,1,100,100,0,0,90,0,0,0,"
#define BLOCKED(tps, deadlocks) "2,1000,10,10," #tps ",100,0,0,0,90,9," #deadlocks ","

/* Each transaction holds the hot row for 10 ms. So ten clients commit 100 times a second, and nine of them wait. */
#define HOT_ROW(algorithm)                                                                              \
    "[experiment]\nalgorithm = " algorithm "\nwarmup = 1s\nduration = 10s\n[cost]\ncpu_access = 10ms\n" \
    "[workload]\nname = hot_row\naccesses = 1\nhot_access = increment\n"
#define TEN_CLIENTS "[system]\nterminals = 10\n"
#define ARRIVALS    "[system]\narrival_rate = 100/s\n" HOT_ROW("2pl occ")
#define SWEEP       HOT_ROW("2pl") "[sweep]\n"
#define BY_CPUS     TEN_CLIENTS SWEEP "system.cpus = 2 1 4\n"
#define FAILED_FIT  TEN_CLIENTS HOT_ROW("2pl") "[experiment]\nprice_error = 50%\n"
#define SQL(algorithm)                                                                                      \
    TEN_CLIENTS                                                                                             \
    "[experiment]\nalgorithm = " algorithm "\nwarmup = 1s\nduration = 10s\n[workload]\nname = sql\n[sql]\n" \
    "CREATE TABLE t (id int PRIMARY KEY, n int);\nINSERT INTO t VALUES (1, 0), (2, 0);\n"                   \
    "-- transaction up\nBEGIN;\nUPDATE t SET n = 1 WHERE id = 1;\nUPDATE t SET n = 1 WHERE id = 2;\nCOMMIT;\n"
#define OPPOSITE_ORDER \
    "-- transaction down\nBEGIN;\nUPDATE t SET n = 2 WHERE id = 2;\nUPDATE t SET n = 2 WHERE id = 1;\nCOMMIT;\n"

#define WHAT     "What limits the throughput"
#define CPUS     ": the CPUs. They are 100% busy."
#define POOL     ": the pool. Transactions queue for a connection 90% of the time."
#define MAY_RISE ": nothing. More clients would commit more.\n"
#define KEEPS_UP WHAT ":\n2pl: nothing yet. The system keeps up with the arrivals."
#define LOCKS    ": lock waits. 9 of 10 clients wait for locks.\n"
#define ROW_1    ": the hot row (row 1 of counters). 9 of 10 clients wait for it.\n"

struct judged_sweep {
    const char *name, *config;
    const char *points[4]; /* the metrics, in the order of the experiment's points */
    const char *lines;
    const char *axis, *hottest_sql_row, *holder_activity;
    bool is_on_server, is_brief;
    char *names;
};

static char german_names[] = "2pl: Sperren";

/* clang-format off */
static const struct judged_sweep sweeps[] = {
    {"the highest load", SWEEP "system.terminals = 2 8 4\n", {BUSY(90), BUSY(10), IDLE(9)},
     .lines = WHAT " with 8 clients:\n2pl" CPUS "\n"},
    {"a load with one value", SWEEP "system.terminals = 1\n", {BUSY(10)}, .lines = WHAT " with 1 client:\n2pl" CPUS "\n"},
    {"the last step gains", SWEEP "system.terminals = 4 1 8\n", {IDLE(100), IDLE(100), IDLE(130)},
     .lines = WHAT " with 8 clients:\n2pl" MAY_RISE},
    {"the last step is flat", SWEEP "system.terminals = 4 1 8\n", {IDLE(100), IDLE(25), IDLE(120)}, .lines = ""},
    {"each curve has its own growth", HOT_ROW("2pl occ") "[sweep]\nsystem.terminals = 4 8\n",
     {IDLE(50), IDLE(100), IDLE(100), IDLE(100)}, .lines = WHAT " with 8 clients:\n2pl" MAY_RISE},
    {"the load outranks a figure's x", SWEEP "system.cpus = 1 2\nsystem.terminals = 4 8\n[figure overview]\nx = system.cpus\n",
     {BUSY(10), BUSY(20), BUSY(10), BUSY(20)}, .lines = WHAT " with 8 clients:\n2pl" CPUS "\n"},

    {"the slowest point", BY_CPUS, {BUSY(20), BUSY(40), BUSY(10)}, .lines = WHAT " with 1 CPU:\n2pl" CPUS "\n"},
    {"no limit at the far end", BY_CPUS, {BUSY(20), BUSY(40), IDLE(100)}, .lines = WHAT " with 1 CPU:\n2pl" CPUS "\n"},
    {"another limit at the high end", BY_CPUS, {BUSY(200), BUSY(400), QUEUED},
     .lines = WHAT " with 1 CPU:\n2pl" CPUS "\n" WHAT " with 4 CPUs:\n2pl" POOL "\n"},
    {"another limit at the low end", BY_CPUS, {BUSY(20), BUSY(40), QUEUED},
     .lines = WHAT " with 4 CPUs:\n2pl" POOL "\n" WHAT " with 1 CPU:\n2pl" CPUS "\n"},
    {"a wanted axis", BY_CPUS, {BUSY(200), BUSY(400), QUEUED}, WHAT " with 4 CPUs:\n2pl" POOL "\n", .axis = "system.cpus"},
    {"a metric is no axis", BY_CPUS, {BUSY(20), BUSY(40), BUSY(10)}, WHAT ":\n2pl" CPUS "\n", .axis = "in_system_ms"},
    {"words are no axis", TEN_CLIENTS SWEEP "workload.hot_position = first last\n", {BUSY(20), BUSY(40)},
     .lines = WHAT ":\n2pl" CPUS "\n"},
    {"clients load the largest pool", TEN_CLIENTS SWEEP "system.mpl = 2 8\n", {QUEUED, BUSY(10)},
     .lines = WHAT " with 8 connections:\n2pl" CPUS "\n"},
    {"arrivals load the smallest pool", "[system]\narrival_rate = 150/s\n" SWEEP "system.mpl = 2 8\n",
     {QUEUED "50", IDLE(150) "0"}, .lines = WHAT " with 2 connections:\n2pl" POOL "\n"},
    {"a large reserve", ARRIVALS, {IDLE(100) "0", QUEUED "50"}, .lines = KEEPS_UP "\nocc" POOL "\n"},
    {"busy CPUs keep up", ARRIVALS, {BUSY(10) "0", QUEUED "50"},
     .lines = KEEPS_UP " But the CPUs are nearly saturated.\nocc" POOL "\n"},
    {"a busy row keeps up", ARRIVALS, {BLOCKED(100, 0) "0", QUEUED "50"},
     .lines = KEEPS_UP " But lock waits take most of the time, so the limit may be near.\nocc" POOL "\n"},

    {"a slide names no curve if all agree", HOT_ROW("2pl occ") "[sweep]\nsystem.terminals = 8\n", {BUSY(10), BUSY(10)},
     "Limit with 8 clients: the CPUs.", .is_brief = true},
    {"a slide has the names of its legend", TEN_CLIENTS HOT_ROW("2pl occ to"), {BUSY(10), QUEUED, BUSY(10)},
     "Limit: the CPUs under Sperren, to; the pool under occ.", .is_brief = true, .names = german_names},
    {"a slide omits a curve without a limit", ARRIVALS, {IDLE(100) "0", QUEUED "50"}, "Limit: the pool under occ.", .is_brief = true},

    {"a sample finds the row", TEN_CLIENTS HOT_ROW("2pl"), {BLOCKED(100, 0)}, .lines = WHAT ":\n2pl" ROW_1},
    {"the sample is too slow", TEN_CLIENTS HOT_ROW("2pl"), {BLOCKED(300, 0)}, .lines = WHAT ":\n2pl" LOCKS},
    {"the row of a jam is a symptom", TEN_CLIENTS HOT_ROW("2pl"), {BLOCKED(100, 500)},
     .lines = WHAT ":\n2pl: lock waits with deadlocks. 9 of 10 clients wait for locks.\n"},
    {"waits.csv names the row", SQL("postgres"), {BLOCKED(100, 0)},
     WHAT " with 10 clients:\npostgres: the hot row (t 1). 9 of 10 clients wait for it.\n", .hottest_sql_row = "t 1"},
    {"the other rows are no row", SQL("postgres"), {BLOCKED(100, 0)}, WHAT " with 10 clients:\npostgres" LOCKS,
     .hottest_sql_row = BLAME_OTHER_ROWS},
    {"waits.csv shows deadlocks", SQL("postgres"), {BLOCKED(100, 0)},
     WHAT " with 10 clients:\npostgres: deadlocks. Waits for the timer that ends them take 90% of the time.\n",
     .hottest_sql_row = BLAME_OTHER_ROWS, .holder_activity = BLAME_IN_DEADLOCK},

    {"a product with assumed costs", SQL("postgres"), {BUSY(10)},
     .lines = WHAT " with 10 clients:\npostgres" CPUS " Their costs are assumed, so confirm this with --on.\n"},
    {"a given CPU time is not assumed", "cpu_statement = 1ms\n" SQL("postgres"), {BUSY(10)},
     .lines = WHAT " with 10 clients:\npostgres" CPUS "\n"},
    {"no server runs this algorithm", SQL("2pl"), {BUSY(10)}, .lines = WHAT " with 10 clients:\n2pl" CPUS "\n"},
    {"a sleep holds a connection", SQL("2pl") "\\sleep 5 ms\nSELECT 1;\n", {QUEUED},
     .lines = WHAT " with 10 clients:\n2pl" POOL " " BOTTLENECK_POOL_REMEDY ".\n"},
    {"no script sleeps", SQL("2pl"), {QUEUED}, .lines = WHAT " with 10 clients:\n2pl" POOL "\n"},
    {"a failed calibration promises no gain", FAILED_FIT, {IDLE(100)}, .lines = ""},
    {"it still names a limit", FAILED_FIT, {BUSY(10)}, .lines = WHAT ":\n2pl" CPUS "\n"},
    {"a measurement", SQL("postgres"), {BUSY(10)}, "", .is_on_server = true},
};
/* clang-format on */

static struct experiment *load(const struct judged_sweep *sweep, struct text *summary) {
    static const char *const files[] = {"limits.ini"};
    struct experiment_request request = {
        .files = files, .file_count = 1, .text = sweep->config, .is_on_server = sweep->is_on_server};
    SCOPED_TEXT(errors);
    struct experiment *experiment = experiment_load(&request, &errors);
    assert_string_equal(text_string(&errors), "");

    text_add(summary, "algorithm,workload,");
    for (size_t i = 0; i < experiment_facts(experiment)->axes; i++) {
        text_add(summary, "%s,", experiment_axis(experiment, i));
    }
    text_add(summary, METRICS "\n");
    for (size_t i = 0; i < experiment_facts(experiment)->points; i++) {
        struct point point;
        experiment_point(experiment, i, &point);
        text_add(summary, "%s,%s,%s%s%s\n", point.algorithm, point.spec.workload->name, text_string(&point.columns),
                 point.columns.length > 0 ? "," : "", sweep->points[i]);
        point_free(&point);
    }
    return experiment;
}

static void add_limits(const struct judged_sweep *sweep, struct text *lines) {
    SCOPED_TEXT(rows);
    struct experiment *experiment = load(sweep, &rows);
    struct csv summary = {0}, waits = {0};
    assert_true(csv_parse(&summary, rows.bytes, "summary.csv"));
    if (sweep->hottest_sql_row != NULL) {
        text_clear(&rows);
        text_add(&rows, "algorithm,workload,replication,kind,cause,count,wait_ms\npostgres,sql,1,row,%s,9,9\n",
                 sweep->hottest_sql_row);
        if (sweep->holder_activity != NULL) {
            text_add(&rows, "postgres,sql,1,%s,%s,9,9\n", blame_kind_names[BLAME_HOLDING], sweep->holder_activity);
        }
        assert_true(csv_parse(&waits, rows.bytes, "waits.csv"));
    }

    struct bottleneck_source source = {experiment, &summary.cells, &waits.cells};
    struct bottlenecks bottlenecks = bottlenecks_find(&source, sweep->axis);
    struct figure figure = {.names = sweep->names};
    if (sweep->is_brief) {
        bottlenecks.figure = &figure;
        bottlenecks_add_brief(&bottlenecks, lines);
    } else {
        bottlenecks_add(&bottlenecks, "", lines);
    }
    bottlenecks_free(&bottlenecks);
    csv_free(&summary);
    csv_free(&waits);
    experiment_free(experiment);
}

static void each_curve_is_judged_at_its_most_loaded_point(void **state) {
    (void)state;
    SCOPED_TEXT(wrong);
    for (size_t i = 0; i < sizeof sweeps / sizeof *sweeps; i++) {
        SCOPED_TEXT(lines);
        add_limits(&sweeps[i], &lines);
        if (strcmp(text_string(&lines), sweeps[i].lines) != 0) {
            text_add(&wrong, "%s: %s\n", sweeps[i].name, text_string(&lines));
        }
    }
    assert_string_equal(text_string(&wrong), "");
}

static void assert_limit(const char *config, const char *metrics, const char *words) {
    SCOPED_TEXT(lines);
    add_limits(&(struct judged_sweep){.config = config, .points = {metrics}}, &lines);
    assert_contains(text_string(&lines), words);
}

static void a_sample_shows_the_timer_behind_a_jam(void **state) {
    (void)state;
    assert_limit(SQL("postgres") OPPOSITE_ORDER, BLOCKED(100, 500), "Waits for the timer");
}

static void an_algorithm_from_a_file_keeps_its_limits(void **state) {
    (void)state;
    struct cc_ops ops = *cc_find("no-wait");
    ops.name = "mine";
    json_t *limits = own_file_register(&ops, "mine.c", json_array())->file->limits;

    /* A table asks for the most clients, and the figure for the most CPUs. */
    struct judged_sweep sweep = {.config = HOT_ROW("mine") "[sweep]\nsystem.cpus = 1 2\nsystem.terminals = 4 8\n"
                                                           "[figure overview]\nx = system.cpus\n",
                                 .points = {BUSY(10), BUSY(10), BUSY(10), BUSY(10)}};
    SCOPED_TEXT(rows);
    struct experiment *experiment = load(&sweep, &rows);
    struct results results = {0};
    assert_true(outfile_open(&results.summary, test_directory(), "summary.csv"));
    assert_true(outfile_write(&results.summary, rows.bytes, rows.length));
    bottlenecks_remember(experiment, &results);
    assert_int_equal(json_object_size(limits), 3);
    assert_null(json_object_get(limits, "mine,hot_row,1,4"));
    outfile_close(&results.summary);
    experiment_free(experiment);

    /* A stored limit outranks the metrics. Older versions stored only its key. */
    json_object_set_new(limits, "mine,hot_row", json_pack("[sssi]", "hot_row", "", "0.9", CAUSE_HOT_ROWS));
    assert_limit(TEN_CLIENTS HOT_ROW("mine"), BUSY(10), "mine: a few hot rows.");
    json_object_set_new(limits, "mine,hot_row", json_pack("[sss]", "hot_row", "row 7", "0.9"));
    assert_limit(TEN_CLIENTS HOT_ROW("mine"), BUSY(10), "mine: the hot row (row 7).");
}

TEST_GROUP(bottleneck_curve, cmocka_unit_test(each_curve_is_judged_at_its_most_loaded_point),
           cmocka_unit_test(a_sample_shows_the_timer_behind_a_jam),
           cmocka_unit_test(an_algorithm_from_a_file_keeps_its_limits))

/* test_bottleneck.c - the limit of a point and its words, on made-up rows. */
#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/analysis/bottleneck_curve.h"
#include "sim/experiments/csv/csv.h"
#include "tests/support/harness.h"

static void assert_sentence(struct bottleneck lowest, struct bottleneck highest, const char *expected) {
    SCOPED_TEXT(sentence);
    bottleneck_add_sentence(&lowest, &highest, &sentence);
    assert_string_equal(text_string(&sentence), expected);
}

static void a_sentence_counts_whole_clients(void **state) {
    (void)state;
    static const struct {
        enum bottleneck_cause cause;
        double clients, low, high;
        const char *sentence;
    } cases[] = {
        {CAUSE_HOT_ROW, 64, 60.8, 61.2, "the hot row. 61 of 64 clients wait for it."},
        {CAUSE_HOT_ROW, 2, .4, .9, "the hot row. 1 of 2 clients waits for it."},
        {CAUSE_HOT_ROWS, 4, .7, 2.6, "a few hot rows. 1 to 3 of 4 clients wait for them."},
        {CAUSE_WASTED_TIME, 1, .5, .5, "retries. 1 client works in vain or pauses."},
        {CAUSE_CONFLICTS, 3, 1.4, 1.4, "conflicts. 1 of 3 clients retries, but only one can win."},
        {CAUSE_LOCKS, 0, 1.2, 1.2, "lock waits. 1 transaction waits for locks."},
        {CAUSE_LOCKS, 0, 2e6, 2e6, "lock waits. 2000000 transactions wait for locks."},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct bottleneck lowest = {.cause = cases[i].cause, .all = cases[i].clients, .hindered = cases[i].low};
        lowest.has_clients = cases[i].clients > 0;
        struct bottleneck highest = lowest;
        highest.hindered = cases[i].high;
        assert_sentence(lowest, highest, cases[i].sentence);
    }
}

static void curves_that_all_keep_up_get_no_lines(void **state) {
    (void)state;
    struct csv summary = {0};
    assert_true(csv_parse(&summary, "algorithm,workload,replications\n2pl,bank,1\nocc,bank,1\n", "the summary"));
    struct bottleneck_curve curves[] = {{1, {.cause = CAUSE_ARRIVALS}}, {2, {.cause = CAUSE_ARRIVALS}}};
    struct bottlenecks bottlenecks = {.summary = &summary.cells, .curves = {curves, 2, 2}};
    SCOPED_TEXT(lines);
    bottlenecks_add(&bottlenecks, "", &lines);
    assert_string_equal(text_string(&lines), "");

    curves[1].bottleneck = (struct bottleneck){.cause = CAUSE_CPUS, .share = .99};
    bottlenecks_add(&bottlenecks, "", &lines);
    assert_string_equal(text_string(&lines), "What limits the throughput:\n"
                                             "2pl: nothing yet. The system keeps up with the arrivals.\n"
                                             "occ: the CPUs. They are 99% busy.\n");
    csv_free(&summary);
}

static void a_label_has_the_cause_and_its_share(void **state) {
    (void)state;
    static const struct {
        enum bottleneck_cause cause;
        const char *label;
    } cases[] = {{CAUSE_CPUS, "limit: the CPUs,\n95% busy"},
                 {CAUSE_SERIAL_LOG, "limit: one commit for each log flush"},
                 {CAUSE_CLIENTS, "no limit yet"}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        char *label = bottleneck_label(&(struct bottleneck){.cause = cases[i].cause, .share = .95});
        assert_string_equal(label, cases[i].label);
        mem_free(label);
    }
    assert_null(bottleneck_label(&(struct bottleneck){.cause = CAUSE_UNCLEAR}));
}

#define GRID      "a,bank,1,1\na,bank,2,1\nb,bank,1,1\nb,bank,2,1\n"
#define TWO       "a,bank,1,1\nb,bank,1,1\n"
#define LONG_NAME "a-name-that-takes-more-than-half-of-the-room-for-names"
#define BY_LOG    ": the log. It is 95% busy.\n"

static void a_line_names_only_the_keys_on_which_its_limit_depends(void **state) {
    (void)state;
    const struct bottleneck log = {.cause = CAUSE_LOG, .share = .95}, fuller = {.cause = CAUSE_LOG, .share = .99};
    const struct bottleneck remote = {.cause = CAUSE_LOG, .share = .95, .place = "at B"};
    const struct bottleneck curable = {.cause = CAUSE_LOG, .share = .95, .remedy = "Try this"};
    const struct bottleneck of_8 = {8, 4, true, .cause = CAUSE_LOCKS}, of_9 = {9, 4, true, .cause = CAUSE_LOCKS};
    const struct bottleneck unclear = {.cause = CAUSE_UNCLEAR};
    const struct {
        const char *rows;
        struct bottleneck limits[4];
        const char *lines;
    } cases[] = {
        {GRID, {log, fuller, log, log}, "all curves: the log. It is 95-99% busy.\n"},
        {GRID, {unclear, unclear, log, log}, "b" BY_LOG},
        {GRID, {log, unclear, log, unclear}, "all curves with 1 CPU" BY_LOG},
        {GRID, {log, unclear, unclear, log}, "a with 1 CPU, b with 2 CPUs" BY_LOG},
        {"a,bank,1,1\na,bank,2,1\n", {log, log}, "a" BY_LOG},
        {"a,bank,1,1\na,bank,2,1\n", {unclear, log}, "a with 2 CPUs" BY_LOG},
        {TWO, {log, remote}, "a" BY_LOG "b: the log (at B). It is 95% busy.\n"},
        {TWO, {log, curable}, "a" BY_LOG "b: the log. It is 95% busy. Try this.\n"},
        {TWO, {of_8, of_9}, "all curves: lock waits. 4 clients wait for locks.\n"},
        {LONG_NAME "1,bank,1,1\n" LONG_NAME "2,bank,1,1\n" TWO,
         {log, log, log},
         "3 points, such as " LONG_NAME "1" BY_LOG},
        {LONG_NAME LONG_NAME ",bank,1,1\n", {log}, LONG_NAME LONG_NAME BY_LOG},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(rows);
        text_add(&rows, "algorithm,workload,system.cpus,replications\n%s", cases[i].rows);
        struct csv summary = {0};
        assert_true(csv_parse(&summary, rows.bytes, "the summary"));
        struct bottlenecks bottlenecks = {.summary = &summary.cells};
        for (size_t row = 1; row < summary.cells.rows; row++) {
            vector_push(&bottlenecks.curves, ((struct bottleneck_curve){row, cases[i].limits[row - 1]}));
        }

        SCOPED_TEXT(lines);
        SCOPED_TEXT(expected);
        bottlenecks_add(&bottlenecks, "", &lines);
        text_add(&expected, "What limits the throughput:\n%s", cases[i].lines);
        assert_string_equal(text_string(&lines), expected.bytes);
        bottlenecks_free(&bottlenecks);
        csv_free(&summary);
    }
}

struct overload {
    const char *summary;
    double sample_tps, sample_blocked;
    uint64_t deadlocked_percent; /* of the sample's waiters */
    const char *sentence;
};

static void assert_limit(const struct overload *overload, const struct run_spec *spec) {
    struct csv summary = {0};
    assert_true(csv_parse(&summary, overload->summary, "the summary"));
    struct cells_row row = {&summary.cells, 1};
    struct bottleneck_evidence evidence = {.read = cells_read_value, .row = &row, .algorithm = "2pl", .sql_row = ""};

    struct hotspots hotspots = {.waiters = 100, .deadlocked = overload->deadlocked_percent};
    hot_rows_add(&hotspots.locks, "account", 1, 1000);
    if (bottleneck_needs_hotspots(&evidence, spec) &&
        bottleneck_is_typical(&evidence, &hotspots, overload->sample_tps, overload->sample_blocked)) {
        evidence.hotspots = &hotspots;
    }

    struct bottleneck bottleneck = bottleneck_judge(&evidence, spec);
    bottleneck_count(&evidence, spec, &bottleneck);
    assert_sentence(bottleneck, bottleneck, overload->sentence);
    csv_free(&summary);
}

#define COLUMNS \
    "commits,throughput_tps,backlog_growth_tps,aborts_deadlock,active_mean,blocked_mean,in_system_ms,time_lock_wait_ms\n"
#define TIMER "deadlocks. Waits for the timer that ends them take 90% of the time."
#define WAITS "lock waits. 700 transactions wait for locks."

/* The runs of these points differ widely: the throughput times the time per commit is 2,000, but only 700 transactions wait. */
static void a_deadlock_timer_is_named_under_arrivals(void **state) {
    (void)state;
    static const struct overload cases[] = {
        {COLUMNS "400,40,160,50,701,700,50000,49930\n", 100, 400, 90, TIMER}, /* the sample stopped late */
        {COLUMNS "400,40,160,50,701,700,50000,49930\n", 0, 1000, 90, TIMER},  /* it stopped at once */
        {COLUMNS "400,40,160,50,701,700,50000,49930\n", 200, 3, 90, WAITS},   /* it lacks the long queues */
        {COLUMNS "400,40,160,50,701,700,50000,49930\n", 40, 700, 10, WAITS},
        {COLUMNS "400,40,160,300,701,700,50000,49930\n", 40, 700, 90, TIMER},
        {COLUMNS "400,40,160,300,701,700,50000,49930\n", 40, 700, 0,
         "lock waits with deadlocks. 700 transactions wait for locks."},
        {COLUMNS "400,40,160,0,700.2,700,50000,49990\n", 40, 700, 90, TIMER}, /* the timer outlasts the run */
        {COLUMNS "0,0,200,50,701,700,,\n", 0, 700, 90, TIMER},
        {COLUMNS "5,0.5,200,50,701,700,,\n", .5, 700, 0, "no clear cause."},
        {COLUMNS "5,0.5,0,1,0.21,0.2,420,400\n", .5, .2, 90, "no clear cause."}, /* one deadlock in a light load */
    };
    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "2pl", "bank"));
    assert_true(spec_set(&spec, "system.arrival_rate=200/s", &error));
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_limit(&cases[i], &spec.run);
    }
    spec_close(&spec);
}

static void a_load_without_retries_is_not_limited_by_them(void **state) {
    (void)state;
    struct overload point = {
        .summary = "commits,throughput_tps,aborts,abort_rate,active_mean,in_system_ms,time_aborted_ms,time_useful_ms\n"
                   "3000,300,9000,0.75,12,40,30,10\n",
        .sentence = "retries. 9 of 12 clients work in vain or pause."};
    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "occ", "bank"));
    assert_true(spec_set(&spec, "system.terminals=12", &error));
    assert_limit(&point, &spec.run);

    assert_true(spec_set(&spec, "restart.max_attempts=1", &error));
    point.sentence = "wasted work. Aborts end 75% of the attempts.";
    assert_limit(&point, &spec.run);
    spec_close(&spec);
}

TEST_GROUP(bottleneck, cmocka_unit_test(a_label_has_the_cause_and_its_share),
           cmocka_unit_test(a_line_names_only_the_keys_on_which_its_limit_depends),
           cmocka_unit_test(a_load_without_retries_is_not_limited_by_them),
           cmocka_unit_test(a_sentence_counts_whole_clients), cmocka_unit_test(curves_that_all_keep_up_get_no_lines),
           cmocka_unit_test(a_deadlock_timer_is_named_under_arrivals))

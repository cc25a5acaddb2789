/* test_recovery.c - whether a made-up backlog has recovered, for one run, for a point, and in the closing sentence. */
#include "sim/experiments/analysis/recovery.h"

#include <stdio.h>
#include <sys/stat.h>

#include "sim/experiments/analysis/finding.h"
#include "sim/experiments/analysis/recovery_rows.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/table/recovery_table.h"
#include "tests/support/harness.h"

enum { SECONDS = 8 };

/* The usual backlog is 10, so 16 is still calm. The disturbance ends after 2 s, and 100 transactions arrive each second. */
static const struct {
    const char *name;
    double backlog[SECONDS];
    enum recovery_state state;
    double seconds, unserved, arrivals, clients, ends_later_s;
} backlogs[] = {
    {"calm at once", {10, 500, 16, 10, 10, 10, 10, 10}, RECOVERY_DONE, .seconds = 0},
    {"calm later", {10, 500, 300, 17, 16, 10, 10, 10}, RECOVERY_DONE, .seconds = 2},
    {"a partial interval", {10, 10, 10, 10, 10, 10, 10, 10}, RECOVERY_DONE, .seconds = .5, .ends_later_s = .5},
    {"one interval is left", {10, 10, 10, 10, 10, 10, 10, 10}, RECOVERY_NONE, .ends_later_s = 5},
    {"busy clients add no margin", {10, 500, 15, 15, 15, 11, 10, 10}, RECOVERY_DONE, .seconds = 3, .clients = 10},
    {"100 fewer each second", {10, 810, 710, 610, 510, 410, 310, 210}, RECOVERY_DRAINING, .seconds = 8},
    {"it shrinks by chance", {10, 400, 400, 400, 400, 390, 380, 370}, .state = RECOVERY_NONE},
    {"a chance queue at the end", {10, 500, 10, 10, 10, 10, 10, 200}, .state = RECOVERY_DONE},
    {"a collapse at the end", {10, 500, 10, 10, 10, 10, 10, 220}, .state = RECOVERY_NONE},
    {"a lasting short queue", {10, 500, 10, 10, 10, 60, 60, 60}, .state = RECOVERY_DONE},
    {"a lasting long queue", {10, 500, 10, 10, 10, 70, 70, 70}, .state = RECOVERY_NONE},
    {"most clients give up", {10, 500, 10, 10, 10, 60, 60, 60}, RECOVERY_NONE, .unserved = 60},
    {"some clients give up", {10, 500, 10, 10, 10, 60, 60, 60}, RECOVERY_DONE, .unserved = 40},
    {"too few arrivals to tell", {10, 500, 10, 10, 10, 60, 60, 60}, RECOVERY_DONE, .unserved = 2, .arrivals = 2},
    {"failures without a queue", {10, 500, 10, 10, 10, 10, 10, 20}, RECOVERY_DONE, .unserved = 60},
    {"the queue has gone", {10, 500, 10, 10, 10, 60, 60, 10}, RECOVERY_DONE, .unserved = 60},
};

static void a_run_recovers_when_its_backlog_is_calm_again(void **state) {
    (void)state;
    for (size_t i = 0; i < sizeof backlogs / sizeof *backlogs; i++) {
        struct recovery_interval intervals[SECONDS];
        double arrivals = backlogs[i].arrivals > 0 ? backlogs[i].arrivals : 100;
        for (int k = 0; k < SECONDS; k++) {
            intervals[k] =
                (struct recovery_interval){k + 1, backlogs[i].backlog[k], arrivals, arrivals - backlogs[i].unserved};
        }
        struct recovery found =
            recovery_judge(intervals, SECONDS, 10, backlogs[i].clients, 2 + backlogs[i].ends_later_s);
        bool has_time = found.state == RECOVERY_NONE || found.seconds == backlogs[i].seconds;
        if (found.state != backlogs[i].state || !has_time) {
            fail_msg("%s: state %d after %g s", backlogs[i].name, found.state, found.seconds);
        }
    }
}

/* ---- The runs of a point ---- */

enum { INTERVALS = 10, RUNS = 2 };

/* Each interval takes 10 s, and the stall fills the fourth. A transaction alone takes 100 ms. */
#define STALL "arrival_rate = 100/s\nstall = 10s\nstall_at = 30s\n"
struct made_up_run {
    int backlog[INTERVALS];
    int tps_before, tps_after;
};
static const struct made_up_run quick = {{10, 10, 10, 900, 10, 10, 10, 10, 10, 10}, 100, 100};
static const struct made_up_run slow = {{10, 10, 10, 900, 600, 300, 10, 10, 10, 10}, 100, 100};
static const struct made_up_run draining = {{10, 10, 10, 810, 710, 610, 510, 410, 310, 210}, 100, 110};
static const struct made_up_run level = {{10, 10, 10, 900, 900, 900, 900, 900, 900, 900}, 100, 100};
static const struct made_up_run giving_up = {{10, 10, 10, 900, 900, 900, 900, 900, 900, 900}, 100, 70};
static const struct made_up_run growing = {{10, 10, 10, 900, 950, 1000, 1050, 1100, 1150, 1200}, 100, 95};
static const struct made_up_run behind = {{10, 400, 800, 1800, 2200, 2600, 3000, 3400, 3800, 4200}, 60, 60};
static const struct made_up_run dead = {{10, 10, 10, 10, 10, 10, 10, 10, 10, 10}, 0, 0};

struct point_over_time {
    const char *load;
    const struct made_up_run *runs[RUNS];
    const char *outcome; /* the cells recovers, recovered_runs, recovery_s and overloaded_runs */
    const char *burst_s;
    int gave_up; /* beside 10,000 commits */
};

static void write_tables(const struct point_over_time *point, struct results *results) {
    SCOPED_TEXT(summary);
    text_add(
        &summary,
        "algorithm,workload,replications,warmup_s,sim_seconds,burst_s,commits,gave_up\n2pl,bank,2,0,100,%s,10000,%d\n",
        point->burst_s != NULL ? point->burst_s : "", point->gave_up);
    assert_true(outfile_open(&results->summary, results->folder, "summary.csv"));
    assert_true(outfile_write(&results->summary, summary.bytes, summary.length));

    SCOPED_TEXT(series);
    text_add(&series, "algorithm,workload,replication,time_s,backlog_mean,throughput_tps,commits,rollbacks,"
                      "arrivals_tps,response_mean_ms\n");
    for (int i = 0; i < RUNS && point->runs[i] != NULL; i++) {
        for (int k = 0; k < INTERVALS; k++) {
            int tps = k < 3 ? point->runs[i]->tps_before : point->runs[i]->tps_after;
            text_add(&series, "2pl,bank,%d,%d,%d,%d,%d,0,100,100\n", i + 1, 10 * (k + 1), point->runs[i]->backlog[k],
                     tps, 10 * tps);
        }
    }
    assert_true(outfile_open(&results->tables[OUTCOME_SERIES], results->folder, "series.csv"));
    assert_true(outfile_write(&results->tables[OUTCOME_SERIES], series.bytes, series.length));
}

static struct experiment *load(const struct point_over_time *point) {
    static const char *const files[] = {"recovery.ini"};
    SCOPED_TEXT(config);
    SCOPED_TEXT(error);
    text_add(
        &config,
        "[experiment]\nalgorithm = 2pl\nwarmup = 0\nduration = 100s\nseries = 10s\n[workload]\nname = bank\n[system]\n%s",
        point->load);
    struct experiment_request request = {
        .files = files, .file_count = 1, .text = config.bytes, .only_reads_results = true};
    struct experiment *experiment = experiment_load(&request, &error);
    assert_string_equal(text_string(&error), "");
    return experiment;
}

static void assert_outcome(const struct point_over_time *point) {
    struct experiment *experiment = load(point);
    SCOPED_TEXT(error);
    struct results results;
    assert_true(results_open(&results, experiment, test_directory(), 0, &error));
    outfile_close(&results.summary);
    write_tables(point, &results);
    assert_true(recovery_rows_write(&results, &error));

    struct csv written = results_read(&results.recovery);
    const struct cells *rows = &written.cells;
    assert_int_equal(rows->rows, 2);
    SCOPED_TEXT(outcome);
    text_add(&outcome, "%s,%s,%s,%s", cells_named(rows, 1, "recovers"), cells_named(rows, 1, "recovered_runs"),
             cells_named(rows, 1, "recovery_s"), cells_named(rows, 1, "overloaded_runs"));
    assert_string_equal(outcome.bytes, point->outcome);
    csv_free(&written);
    results_close(&results);
    experiment_free(experiment);
}

static void the_worst_run_decides_and_a_failure_needs_evidence(void **state) {
    (void)state;
    static const struct point_over_time points[] = {
        {STALL, {&quick, &slow}, .outcome = "yes,2,10,0"},
        {STALL, {&quick, &draining}, .outcome = "draining,2,40,0"},
        {STALL, {&growing, &quick}, .outcome = "no,1,,0"},
        {STALL, {&giving_up}, .outcome = "no,0,,0"},
        {STALL, {&quick, &level}, .outcome = "unknown,,,"},
        {STALL, {&growing, &level}, .outcome = "no,0,,0"},
        {STALL, {&behind}, .outcome = "no,0,,1"},
        {STALL, {&quick, &slow}, .outcome = "yes,2,10,0", .gave_up = 40}, /* of the 900 that were held up */
        {STALL, {&quick, &slow}, .outcome = "no,0,,0", .gave_up = 50},
        {"terminals = 9\nburst = yes\n", .outcome = "no,0,,0", .burst_s = "100", .gave_up = 1},
        {STALL, {&dead}, .outcome = "unknown,,,"},
        {"terminals = 9\nburst = yes\n", .outcome = "yes,2,100,0", .burst_s = "100"},
        {"terminals = 9\nburst = yes\n", .outcome = "unknown,,,", .burst_s = "60"}, /* one run was cut off */
        {"terminals = 9\nburst = yes\n", .outcome = "unknown,,,"},
    };
    for (size_t i = 0; i < sizeof points / sizeof *points; i++) {
        assert_outcome(&points[i]);
    }
}

/* The simulation's recovery.csv has one row, whose header ends with `further_column`. NULL: there is no such file. */
static void write_prediction(const struct experiment *experiment, const char *further_column) {
    SCOPED_TEXT(path);
    text_add(&path, "%s/recovery.csv", test_directory());
    if (further_column == NULL) {
        remove(path.bytes);
        return;
    }

    SCOPED_TEXT(header);
    SCOPED_TEXT(columns);
    results_add_header(experiment, rows_recovery_header, &header);
    text_add(&columns, "%.*s%s", (int)strcspn(header.bytes, "\n"), header.bytes, further_column);
    FILE *file = fopen(path.bytes, "w");
    assert_non_null(file);
    fprintf(file, "%s\n2pl,bank%s\n", columns.bytes, columns.bytes + strlen("algorithm,workload"));
    assert_int_equal(fclose(file), 0);
}

static void a_measurement_copies_only_a_prediction_with_the_same_columns(void **state) {
    (void)state;
    static const struct {
        const char *further_column;
        size_t rows;
    } cases[] = {{"", 2}, {",other", 1}, {NULL, 1}};
    static const struct point_over_time point = {STALL, .runs = {&quick}};
    struct experiment *experiment = load(&point);
    SCOPED_TEXT(folder);
    text_add(&folder, "%s/recovered", test_directory());
    assert_int_equal(mkdir(folder.bytes, 0700), 0);

    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        write_prediction(experiment, cases[i].further_column);
        SCOPED_TEXT(error);
        struct results results;
        assert_true(results_open(&results, experiment, folder.bytes, 0, &error));
        outfile_close(&results.summary);
        write_tables(&point, &results);
        assert_true(outfile_open(&results.prediction, folder.bytes, "prediction.csv"));
        assert_true(recovery_rows_write(&results, &error));

        struct csv written = results_read(&results.recovery);
        assert_int_equal(written.cells.rows, 1 + cases[i].rows);
        csv_free(&written);
        results_close(&results);
    }
    experiment_free(experiment);
}

/* ---- The sentences ---- */

#define HEADER                                                                                                   \
    "algorithm,workload,replications,source,change,change_s,recovers,recovered_runs,recovery_s,overloaded_runs," \
    "gave_up_share\n"
#define MEASURED(name, outcome)  name ",bank,2,measured,stall,3," outcome ",\n"
#define PREDICTED(name, outcome) name ",bank,2,simulated,stall,3," outcome ",\n"
#define GIVES_UP(name)           name ",bank,2,measured,stall,3,no,0,,0,0.4\n"
#define AT_ONCE                  "yes,2,0,0"
#define NEVER                    "no,0,,0"
#define OVERLOADED               "no,0,,2"
#define UNKNOWN                  "unknown,,,"
#define AFTER                    "After a stall of 3 s, "

static void assert_words(void (*add)(const struct cells *, struct text *), const char *rows, const char *expected) {
    SCOPED_TEXT(content);
    text_add(&content, HEADER "%s", rows);
    struct csv csv = {0};
    assert_true(csv_parse(&csv, content.bytes, "recovery.csv"));
    SCOPED_TEXT(words);
    add(&csv.cells, &words);
    assert_string_equal(text_string(&words), expected);
    csv_free(&csv);
}

static void the_finding_names_the_failures_or_the_longest_time(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {"", ""},
        {MEASURED("a", AT_ONCE) PREDICTED("a", NEVER), AFTER "a recovers at once"},
        {MEASURED("a", "yes,2,4.26,0"), AFTER "a recovers in about 4.3 s"},
        {MEASURED("a", "draining,2,80,0") MEASURED("b", AT_ONCE), AFTER "every case recovers within about 80 s"},
        {MEASURED("a", AT_ONCE) MEASURED("b", UNKNOWN), ""},
        {MEASURED("a", NEVER) MEASURED("b", UNKNOWN), AFTER "a does not recover"},
        {GIVES_UP("a") MEASURED("b", AT_ONCE), AFTER "a does not recover: requests give up"},
        {GIVES_UP("a") MEASURED("b", NEVER), AFTER "a and b do not recover, partly because requests give up"},
        {MEASURED("a", "no,1,,0"), AFTER "a does not always recover"},
        {MEASURED("a", NEVER) MEASURED("b", OVERLOADED), AFTER "a and b do not recover"},
        {MEASURED("a", AT_ONCE) MEASURED("b", OVERLOADED), "b is overloaded even before the stall"},
        {MEASURED("a", OVERLOADED) MEASURED("b", OVERLOADED) MEASURED("c", OVERLOADED) MEASURED("d", AT_ONCE),
         AFTER "3 of 4 cases do not recover"},
        {MEASURED("a", AT_ONCE) "b,bank,2,measured,spike,9," AT_ONCE ",\n",
         "After a change of load, every case recovers at once"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_words(finding_add_recovery, cases[i][0], cases[i][1]);
    }
}

static void only_known_outcomes_can_agree(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {MEASURED("a", NEVER) MEASURED("b", NEVER), ""},
        {MEASURED("a", UNKNOWN) PREDICTED("a", NEVER), ""},
        {MEASURED("a", NEVER) PREDICTED("a", UNKNOWN), ""},
        {MEASURED("a", NEVER) PREDICTED("a", AT_ONCE), "The simulation predicted the outcome in 0 of 1 case.\n"},
        {MEASURED("a", NEVER) PREDICTED("a", NEVER) MEASURED("b", AT_ONCE) PREDICTED("b", "draining,2,80,0"),
         "The simulation predicted the outcome in 2 of 2 cases.\n"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_words(finding_add_agreement, cases[i][0], cases[i][1]);
    }
}

static void add_first_row(const struct cells *rows, struct text *out) {
    struct grid grid = recovery_table_grid(rows);
    for (size_t i = 0; i < grid.columns.count; i++) {
        text_add(out, "%s|", grid.columns.items[i].cells[0]);
    }
    grid_free(&grid);
}

static void the_table_has_the_algorithm_and_the_keys_that_vary(void **state) {
    (void)state;
    static const char *const cases[][2] = {
        {MEASURED("a", AT_ONCE), "a|at once|"},
        {MEASURED("a", "yes,2,4.26,0") PREDICTED("a", NEVER), "a|measured|after 4.3 s|"},
        {MEASURED("a", "no,1,,0") MEASURED("b", AT_ONCE), "a|only in 1 of 2 runs|"},
        {MEASURED("a", "draining,2,80,0"), "a|after about 80 s: still draining|"},
        {MEASURED("a", UNKNOWN), "a|unknown: set a longer --duration|"},
        {MEASURED("a", OVERLOADED), "a|no: overloaded before the stall|"},
        {MEASURED("a", NEVER), "a|no: the backlog stays|"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        assert_words(add_first_row, cases[i][0], cases[i][1]);
    }
}

TEST_GROUP(recovery, cmocka_unit_test(a_measurement_copies_only_a_prediction_with_the_same_columns),
           cmocka_unit_test(the_table_has_the_algorithm_and_the_keys_that_vary),
           cmocka_unit_test(a_run_recovers_when_its_backlog_is_calm_again),
           cmocka_unit_test(the_worst_run_decides_and_a_failure_needs_evidence),
           cmocka_unit_test(the_finding_names_the_failures_or_the_longest_time),
           cmocka_unit_test(only_known_outcomes_can_agree))

/* test_stored_outputs.c - figures and holders for the stored results of a release, with one fact changed in each case. */
#include <stdio.h>

#include "sim/experiments/figure/plot_figure.h"
#include "sim/experiments/report/report_holders.h"
#include "sim/experiments/table/legend.h"
#include "sim/system/outfile.h"
#include "tests/support/phrases.h"

/* A counter under postgres, with 1 and 2 clients. */
#define SIMULATED "tests/release/0.7.0/server"
#define MEASURED  SIMULATED "/measured"

static void a_measurement_takes_only_the_holders_of_its_own_simulation(void **state) {
    (void)state;
    enum { POINT = 2 }; /* postgres with 2 clients */
    enum { UNCHANGED, OTHER_SQL, SQL_IN_CONFIG, OTHER_FIGURE, OTHER_POINT, NO_PREDICTION, CHANGES };
    static char other[] = "7";
    for (int change = UNCHANGED; change < CHANGES; change++) {
        struct analysis analysis;
        assert_int_equal(analysis_open(&analysis, MEASURED), EXIT_CODE_DONE);
        struct cells *prediction = &analysis.prediction.cells;
        char **predicted = &prediction->cells[POINT * prediction->width];
        if (change == OTHER_SQL || change == SQL_IN_CONFIG) {
            mem_free(analysis.manifest.sql_digest);
            analysis.manifest.sql_digest = change == OTHER_SQL ? mem_string(other) : NULL;
        } else if (change == OTHER_FIGURE) {
            predicted[cells_column(prediction, "throughput_tps")] = other;
        } else if (change == OTHER_POINT) {
            predicted[cells_column(prediction, "system.terminals")] = other;
        } else if (change == NO_PREDICTION) {
            prediction->rows = 0;
        }

        struct blames blames = report_holders_simulated(&analysis, POINT);
        assert_int_equal(blames_next(&blames, NULL) != NULL, change == UNCHANGED);
        blames_free(&blames);
        analysis_close(&analysis);
    }
}

/* Loads a config with the points of the stored results, and with further `sections`. */
static struct experiment *load(const char *sections) {
    static const char *const files[] = {"stored.ini"};
    SCOPED_TEXT(config);
    text_add(&config,
             "%s[workload]\nname = sql\nfile = tests/release/inputs/counter.sql\n"
             "[sweep]\nalgorithm = postgres\nsystem.terminals = 1 2\n",
             sections);
    SCOPED_TEXT(errors);
    struct experiment_request request = {
        .files = files, .file_count = 1, .text = config.bytes, .only_reads_results = true};
    struct experiment *experiment = experiment_load(&request, &errors);
    assert_string_equal(text_string(&errors), "");
    return experiment;
}

#define FIGURE(name) "[figure " name "]\nx = system.terminals\ny = throughput_tps\n"

static void a_measured_table_prefers_the_names_of_the_overview(void **state) {
    (void)state;
    static const struct {
        const char *figures;
        bool is_measured;
        const char *names;
    } cases[] = {
        {FIGURE("a"), true, ""},
        {FIGURE("a") "names = 1: One\n", false, ""},
        {FIGURE("a") FIGURE("b") "names = 1: One\n" FIGURE("c") "names = 1: Alone\n", true, "1: One"},
        {FIGURE("a") "names = 1: One\n[figure overview]\nnames = 1: Alone\n", true, "1: Alone"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct experiment *experiment = load(cases[i].figures);
        struct analysis analysis = {.experiment = experiment};
        analysis.manifest.measured.object = cases[i].is_measured ? json_true() : NULL;
        const struct figure *legend = legend_find(&analysis);
        assert_string_equal(legend != NULL ? legend->names : "", cases[i].names);
        experiment_free(experiment);
    }
}

struct overview_case {
    const char *rule, *folder, *sections;
    char *title; /* NULL: that of the experiment */
    bool omits_prediction, has_recovery;
    struct phrases phrases;
};

static void add_overview_script(const struct overview_case *example, struct text *script) {
    /* No format has this bit, so only the script is written. */
    struct plot_request request = {.folder = test_directory(),
                                   .style.formats = 1U << PICTURE_FORMATS,
                                   .omits_prediction = example->omits_prediction};
    struct experiment *experiment = load(example->sections);
    struct plot plot = {.request = &request,
                        .analysis = {.path = example->folder, .experiment = experiment, .loaded = experiment}};
    SCOPED_TEXT(error);
    assert_true(stored_manifest_read(example->folder, &plot.analysis.manifest, &error));
    assert_int_equal(analysis_read(&plot.analysis), EXIT_CODE_DONE);
    if (example->has_recovery) {
        assert_true(
            csv_parse(&plot.analysis.recovery, "algorithm,workload,system.terminals,replications\n", "recovery"));
    }

    static char name[] = FIGURE_OVERVIEW, x[] = "system.terminals", y[] = "throughput_tps";
    struct figure figure = {.name = name, .x = x, .y = y, .is_standard = true};
    figure.title = example->title != NULL ? example->title : plot.analysis.manifest.title;
    assert_int_equal(plot_draw_figure(&plot, figure), EXIT_CODE_DONE);
    vector_free(&plot.selection.terms);
    analysis_close(&plot.analysis);

    SCOPED_TEXT(path);
    text_add(&path, "%s/overview.gp", test_directory());
    assert_true(outfile_load_bytes(path.bytes, script));
    assert_int_equal(remove(path.bytes), 0);
}

#define FAILED_FIT "[experiment]\nprice_error = 50%\nfitted_to = probes\n"

static void an_overview_warns_only_about_numbers_that_it_draws(void **state) {
    (void)state;
    static char title[] = "My title";
    static const struct overview_case cases[] = {
        {"a finding replaces the title", SIMULATED, "", HAS("database, simulated"), LACKS("calibration", "assumed")},
        {"but not the user's", SIMULATED, "", .title = title, HAS("My title")},
        {"a failed calibration", SIMULATED, FAILED_FIT, HAS("calibration failed")},
        {"its prediction", MEASURED, FAILED_FIT, HAS("calibration failed"), LACKS("only the simulation")},
        {"no prediction", MEASURED, FAILED_FIT, .omits_prediction = true, LACKS("calibration", "fitted")},
        {"a simulated recovery", SIMULATED, "", .has_recovery = true, HAS("costs are not fitted")},
        {"a measured recovery", MEASURED, "", .has_recovery = true, LACKS("costs are not fitted")},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        SCOPED_TEXT(script);
        add_overview_script(&cases[i], &script);
        phrases_check(cases[i].rule, &script, &cases[i].phrases);
    }
}

static enum csv_type always_text(const char *name, size_t column, const void *context) {
    (void)name;
    (void)column;
    (void)context;
    return CSV_TEXT;
}

static void a_table_can_be_read_in_part(void **state) {
    (void)state;
    static const struct {
        size_t rows_max, points;
    } cases[] = {{0, 2}, {1, 1}, {2, 2}, {9, 2}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        struct csv_layout layout = {
            .header = "algorithm,workload", .required = 2, .type_of = always_text, .rows_max = cases[i].rows_max};
        struct csv summary = {0};
        assert_int_equal(csv_read(&summary, SIMULATED "/summary.csv", &layout), EXIT_CODE_DONE);
        assert_int_equal(summary.cells.rows, 1 + cases[i].points);
        csv_free(&summary);
    }
}

TEST_GROUP(stored_outputs, cmocka_unit_test(a_table_can_be_read_in_part),
           cmocka_unit_test(a_measurement_takes_only_the_holders_of_its_own_simulation),
           cmocka_unit_test(a_measured_table_prefers_the_names_of_the_overview),
           cmocka_unit_test(an_overview_warns_only_about_numbers_that_it_draws))

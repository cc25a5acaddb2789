/* test_abort_rate.c - how the abort rate treats rollbacks and late commits. */
#include <string.h>

#include "sim/core/exec/spec/spec.h"
#include "sim/experiments/analysis/warning.h"
#include "sim/experiments/csv/csv.h"
#include "tests/support/runs.h"

static void many_rollbacks_get_a_warning(void **state) {
    (void)state;
    static const struct {
        const char *row, *words;
    } cases[] = {
        {"0.75,300,100,0,800", ": it is 75%, but 25% of all attempts abort."},
        {"0.75,300,100,,800", ": it is 75%, but 25% of all attempts abort."},
        {"0.5,300,100,200,400", ": it is 50%, but 30% of all attempts abort."},
        {"0.5,500,500,0,50", ": it is 50%, but 47.6% of all attempts abort."},
        {"0.5,500,500,0,30", ""},
        {"0.01,1,99,0,9000", ""},
        {"0.6,500,500,0,0", ""}, /* the runs differ, so the mean share is not the share of the means */
        {",0,0,0,100", ""},
    };
    const struct warning_rule *rule = warning_model_rules;
    while (strcmp(rule->kind, "rollbacks") != 0) {
        rule++;
    }

    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        SCOPED_TEXT(content);
        text_add(&content, "abort_rate,aborts,commits,late_commits,rollbacks\n%s\n", cases[i].row);
        struct csv summary = {0};
        assert_true(csv_parse(&summary, content.bytes, "summary"));
        struct warning_point point = {.read = cells_read_value, .means = &(struct cells_row){&summary.cells, 1}};
        struct warning warning = {0};
        if (rule->test(&point) > 0) {
            rule->explain(&point, &warning);
        }
        assert_string_equal(text_string(&warning.words), cases[i].words);
        text_free(&warning.words);
        csv_free(&summary);
    }
}

/* An interval's aborts, divided by its abort rate, are the attempts that it counts. */
static void the_series_counts_late_commits(void **state) {
    (void)state;
    struct spec spec;
    SCOPED_TEXT(error);
    assert_true(spec_open(&spec, "occ", "hot_row"));
    assert_true(spec_set(&spec,
                         "system.terminals=4 cost.cpu_access=1ms system.client_timeout=1ms "
                         "restart.max_attempts=5 warmup=1s duration=2s",
                         &error));
    spec.run.series_ns = spec.run.duration_ns / 2;
    struct run_result result;
    run_simulate(&spec.run, &result);
    spec_close(&spec);

    SCOPED_TEXT(content);
    for (size_t i = 0; rows_series_column(i) != NULL; i++) {
        rows_cell(&content, rows_series_column(i));
    }
    text_add(&content, "\n");
    rows_series_cells(&result.samples, &content);
    struct csv series = {0};
    assert_true(csv_parse(&series, content.bytes, "series"));

    double commits = 0;
    for (size_t row = 1; row < series.cells.rows; row++) {
        double aborts = cells_value(&series.cells, row, "aborts");
        commits += aborts / cells_value(&series.cells, row, "abort_rate") - aborts;
    }
    assert_true(result.late_commits > 10);
    runs_assert_within(commits, (double)(result.commits + result.late_commits), .001, "commits");
    csv_free(&series);
    run_result_free(&result);
}

TEST_GROUP(abort_rate, cmocka_unit_test(many_rollbacks_get_a_warning), cmocka_unit_test(the_series_counts_late_commits))

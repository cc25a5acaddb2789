/* summary.c - combines the runs of each point into summary.csv, compare.csv, the printed table and the
 * warnings. A grid can have a million points, so the runs are read back for one point at a time. */
#include <math.h>

#include "sim/experiments/analysis/bottleneck_curve.h"
#include "sim/experiments/analysis/point_rows.h"
#include "sim/experiments/csv/point_index.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/results/results.h"
#include "sim/experiments/results/summary_rows.h"

/* The rows of one point, in memory. */
struct point_rows {
    char **items;
    size_t count;
};

static struct point_rows point_rows_load(struct results *results, enum outcome_table table, size_t point) {
    struct point_rows rows = {.items = mem_new(results->jobs / results->points, sizeof *rows.items)};
    rows.count = results_rows_of_point(results, table, point, rows.items);
    return rows;
}

static void point_rows_free(struct point_rows *rows) {
    for (size_t i = 0; i < rows->count; i++) {
        mem_free(rows->items[i]);
    }
    mem_free(rows->items);
}

/* Writes the point's row of compare.csv. Returns a table of two rows: the header and that row. The table is empty if
 * the point has no baseline. */
static struct csv compare(struct results *results, size_t point, const struct point_rows *rows) {
    const char *baseline = experiment_facts(results->experiment)->compare;
    struct csv comparison = {0};
    size_t base;
    if (baseline == NULL || !experiment_compared_to(results->experiment, point, &base)) {
        return comparison;
    }

    struct point_rows base_rows = point_rows_load(results, OUTCOME_RUNS, base);
    SCOPED_TEXT(row);
    bool has_row = rows_compare_row((const char *const *)rows->items, rows->count, baseline,
                                    (const char *const *)base_rows.items, base_rows.count, &row);
    if (has_row) {
        outfile_write(&results->compare, row.bytes, row.length);
        comparison = results_split(results->experiment, rows_compare_header, &row.bytes, 1);
        /* The factor by which pairing the runs has narrowed the confidence interval. */
        double narrower = rows_value(cells_named(&comparison.cells, 1, "throughput_tps_narrower"));
        if (!isnan(narrower)) {
            vector_push(&results->narrower, narrower);
        }
    }
    point_rows_free(&base_rows);
    return comparison;
}

static void point_mark(struct results *results, const struct point_rows *rows, const struct point_index *waits,
                       struct advice_point *point) {
    struct point_rows type_rows = point_rows_load(results, OUTCOME_TYPES, point->number);
    struct csv types = results_split(results->experiment, rows_types_header, type_rows.items, type_rows.count);
    struct csv runs = results_split(results->experiment, rows_runs_header, rows->items, rows->count);
    struct cells its_waits = point_index_rows(waits, point->means);
    struct blames blames = rows_waits_blames(&runs.cells, 1, &its_waits);
    mark_point(point, results->experiment, &runs.cells, &types.cells, &blames);
    blames_free(&blames);
    mem_free(its_waits.cells);
    csv_free(&runs);
    csv_free(&types);
    point_rows_free(&type_rows);
}

static void point_write(struct results *results, size_t number, const struct point_rows *rows,
                        const struct point_index *waits, struct summary_rows *table) {
    const struct rows_batches *batches = NULL;
    if (results->batches != NULL && results->batches[number].count > 0) {
        batches = &results->batches[number];
    }

    SCOPED_TEXT(row);
    rows_summary_row((const char *const *)rows->items, rows->count, batches, &row);
    struct csv means = results_split(results->experiment, rows_summary_header, &row.bytes, 1);
    struct advice_point point = {.number = number, .means = {.file = &means.cells, .row = 1}, .batches = batches};
    /* Judge whether transactions starved at this point, and add the result to the row. */
    point_mark(results, rows, waits, &point);
    rows_summary_mark(&point.mark, &row);
    outfile_write(&results->summary, row.bytes, row.length);

    struct csv comparison = compare(results, number, rows);
    if (number < RESULTS_REPORT_POINTS) {
        struct cells_row compared = {.file = &comparison.cells, .row = 1};
        bool has_baseline = comparison.cells.rows > 0;
        summary_rows_add(table, &point, has_baseline ? &compared : NULL);
    } else {
        /* The printed table is full, but the point still counts for the warnings. */
        advice_look(&results->advice, results->experiment, &point);
    }
    csv_free(&comparison);
    csv_free(&means);
}

bool results_summarize(struct results *results, struct text *error) {
    const struct experiment *experiment = results->experiment;
    struct summary_rows table = {.experiment = experiment,
                                 .advice = &results->advice,
                                 .baseline = results->omits_differences ? NULL : experiment_facts(experiment)->compare};
    results_write_all(results);

    /* The report starts as a bare header, from which the table takes its column names. */
    results->report = results_split(experiment, rows_summary_header, NULL, 0);
    struct advice_point header = {.means = {.file = &results->report.cells, .row = 0}};
    summary_rows_add(&table, &header, NULL);

    struct csv waits = results_read_waits(results);
    struct point_index wait_index = point_index_new(&waits.cells, cells_keys(&results->report.cells));
    for (size_t point = 0; point < results->points; point++) {
        if (results->tables[OUTCOME_RUNS].error != 0) {
            break;
        }
        struct point_rows rows = point_rows_load(results, OUTCOME_RUNS, point);
        if (rows.count > 0) {
            point_write(results, point, &rows, &wait_index, &table);
        }
        point_rows_free(&rows);
    }
    point_index_free(&wait_index);
    csv_free(&waits);

    csv_take(&results->report, &table.content, table.count);
    return results_check_files(results, error);
}

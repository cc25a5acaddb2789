#include "sim/experiments/report/summary_rows.h"

#include <math.h>

#include "sim/experiments/csv/csv.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/table/summary_table.h"

/* Ends a cell whose text has been added already. */
static void end_cell(struct text *out) { csv_push(out, ""); }

/* Adds the difference in throughput from the baseline, such as `+12.3% +-0.8%`. */
static void add_difference(const struct cells_row *comparison, struct text *out) {
    double ratio = cells_read_value(comparison, "throughput_tps_ratio");
    double half_width = cells_read_value(comparison, "throughput_tps_ratio" SUMMARY_SPREAD);
    if (!isnan(ratio)) {
        text_add(out, "%+.1f%%", 100 * (ratio - 1));
    }
    if (!isnan(half_width)) {
        text_add(out, " +-%.1f%%", 100 * half_width);
    }
}

/* Adds the columns SUMMARY_SIMULATED, one for each metric. */
static void add_prediction(const struct cells_row *means, const struct cells *prediction, struct text *out) {
    size_t found = cells_find_point(prediction, means->file, means->row);
    bool is_header = means->row == 0;

    size_t count;
    const struct metric *metrics = metrics_all(&count);
    for (size_t i = 0; i < count; i++) {
        if (is_header) {
            text_add(out, SUMMARY_SIMULATED "%s", metrics[i].name);
        } else if (found < prediction->rows) {
            text_add(out, "%s", cells_named(prediction, found, metrics[i].name));
        }
        end_cell(out);
    }
}

/* Adds the cells up to the column `range`. A stored summary may lack the mark's column, so it is written anew. */
static void add_judged(const struct analysis *analysis, size_t row, struct text *out) {
    const struct cells *summary = &analysis->summary.cells;
    const struct mark *mark = &analysis->marks[row];
    csv_push_cells(out, summary, row, cells_column(summary, SUMMARY_STARVATION));
    if (row == 0) {
        text_add(out, SUMMARY_STARVATION);
    } else {
        mark_add_sentence(mark, out);
    }
    end_cell(out);

    if (analysis->experiment == NULL || !warning_has_range(experiment_facts(analysis->experiment))) {
        return;
    }
    if (row == 0) {
        text_add(out, "range");
    } else if (mark->point != SIZE_MAX) {
        text_add(out, "%s", warning_range(analysis->experiment, mark->point, (struct cells_row){summary, row}));
    }
    end_cell(out);
}

static void add_comparison(const struct point_index *compare, struct cells_row means, struct text *out) {
    struct cells_row comparison = {compare->file, point_index_find(compare, means)};
    if (means.row == 0) {
        text_add(out, "against %s", cells_named(compare->file, 1, "compared_to"));
    } else if (comparison.row > 0) {
        add_difference(&comparison, out);
    }
    end_cell(out);
}

struct csv summary_rows_make(const struct analysis *analysis) {
    const struct cells *summary = &analysis->summary.cells;
    struct point_index compare = point_index_new(&analysis->compare.cells, cells_keys(summary));
    /* A verdict gives the differences with its own metric and interval. */
    bool is_in_verdict = json_array_size(json_object_get(analysis->manifest.verdict, "differences")) > 0;

    struct text content = {0};
    for (size_t row = 0; row < summary->rows; row++) {
        struct cells_row means = {summary, row};
        add_judged(analysis, row, &content);
        if (compare.count > 0 && !is_in_verdict) {
            add_comparison(&compare, means, &content);
        }
        if (analysis->prediction.cells.rows > 0) {
            add_prediction(&means, &analysis->prediction.cells, &content);
        }
    }

    struct csv table = {0};
    csv_take(&table, &content, summary->rows);
    point_index_free(&compare);
    return table;
}

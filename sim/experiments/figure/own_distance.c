#include "sim/experiments/figure/own_distance.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/experiments/analysis/overload.h"
#include "sim/experiments/analysis/phrase.h"
#include "sim/experiments/config/label.h"
#include "sim/experiments/config/short_key.h"
#include "sim/experiments/figure/own_points.h"
#include "sim/experiments/stats/objective.h"
#include "sim/experiments/table/summary_table.h"

#define RATIO_MAX 100 /* a higher percentage would only say that the result is nearly 0 */
enum { LINES_MAX = 60 };

struct distances {
    const struct analysis *analysis;
    struct grid_rows table;
    size_t count; /* including those that the table has no room for */
};

static void add_amount(struct grid_rows *table, const char *metric, double value) {
    SCOPED_TEXT(cell);
    objective_add_amount(metric_number(metric), value, &cell);
    grid_rows_add(table, cell.bytes);
}

/* Compares one metric of a point with a row of the summary. */
static void add_distance(struct distances *distances, struct cells_row point, size_t row, const char *metric) {
    if (++distances->count > LINES_MAX) {
        return;
    }

    const struct analysis *analysis = distances->analysis;
    struct grid_rows *table = &distances->table;
    SCOPED_TEXT(cell);
    text_add(&cell, "%s: ", cells_at(point.file, point.row, 0));
    phrase_add_point(analysis->experiment, analysis->marks[row].point, /*omitted=*/NULL, &cell);
    grid_rows_add(table, cell.bytes);
    grid_rows_add(table, label_heading(metric));

    double own = cells_value(point.file, point.row, metric);
    bool is_overload = overload_hides(&analysis->marks[row], metric);
    double result = is_overload ? (double)NAN : cells_value(&analysis->summary.cells, row, metric);
    add_amount(table, metric, own);
    add_amount(table, metric, result);

    text_clear(&cell);
    if (is_overload) {
        text_add(&cell, "overload");
    } else if (own < RATIO_MAX * result) {
        text_add(&cell, "%+.1f%%", 100 * (own / result - 1));
    }
    grid_rows_add(table, text_string(&cell));
}

/* Returns whether a row of the summary has the point's settings. */
static bool add_distances(struct distances *distances, struct cells_row point) {
    const struct analysis *analysis = distances->analysis;
    bool is_found = false;
    for (struct cells_row result = {&analysis->summary.cells, 1}; result.row < result.file->rows; result.row++) {
        if (analysis->marks[result.row].point == SIZE_MAX || !own_points_match(point, result, /*ignored=*/"")) {
            continue;
        }
        is_found = true;
        for (size_t column = 0; column < point.file->width; column++) {
            const char *name = cells_at(point.file, 0, column);
            if (metric_find(name) != NULL && !isnan(cells_number(point.file, point.row, column))) {
                add_distance(distances, point, result.row, name);
            }
        }
    }
    return is_found;
}

static bool has_run_with(const struct cells *summary, struct cells_row point, size_t column) {
    for (size_t row = 1; row < summary->rows; row++) {
        if (own_points_has_setting(point, (struct cells_row){summary, row}, column)) {
            return true;
        }
    }
    return false;
}

/* The outermost axis comes first, because a misspelt algorithm hides a whole curve. */
static void add_missing_setting(const struct cells *summary, const struct cells *points, struct text *out) {
    for (size_t column = 0; column < cells_keys(summary); column++) {
        for (size_t row = 1; row < points->rows; row++) {
            if (!has_run_with(summary, (struct cells_row){points, row}, column)) {
                const char *key = cells_at(summary, 0, column);
                text_add(out, ", such as %s = ", short_key_usual(key));
                encoding_add_plain(cells_named(points, row, key), out);
                return;
            }
        }
    }
}

static void add_table(const struct analysis *analysis, struct text *out) {
    const char *kind = manifest_is_measured(&analysis->manifest) ? "measured" : "simulated";
    const char *const titles[] = {"point", "metric", "yours", kind, "off by"};
    struct distances distances = {.analysis = analysis,
                                  .table = {.columns = sizeof titles / sizeof titles[0], .text_column = 1}};
    for (size_t i = 0; i < distances.table.columns; i++) {
        grid_rows_add(&distances.table, titles[i]);
    }

    struct csv points = own_points_load(analysis->path);
    size_t unmatched = 0;
    for (size_t row = 1; row < points.cells.rows; row++) {
        if (!add_distances(&distances, (struct cells_row){&points.cells, row})) {
            unmatched++;
        }
    }

    SCOPED_TEXT(table);
    grid_rows_end(&distances.table, summary_width(), &table);
    if (distances.count > 0) {
        text_add(out, "%s", table.bytes);
    }
    if (distances.count > LINES_MAX) {
        text_add(out, "These are the first %d of %zu distances.\n", LINES_MAX, distances.count);
    }
    if (unmatched > 0) {
        text_add(out, "For %zu of your %zu points, no run has the same settings", unmatched, points.cells.rows - 1);
        add_missing_setting(&analysis->summary.cells, &points.cells, out);
        text_add(out, ".\n");
    }
    csv_free(&points);
}

void own_distance_print(const struct analysis *analysis) {
    SCOPED_TEXT(lines);
    add_table(analysis, &lines);
    if (lines.length > 0) {
        printf("\n%s\n", lines.bytes);
    }
}

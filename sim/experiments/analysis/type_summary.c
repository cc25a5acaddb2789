#include "sim/experiments/analysis/type_summary.h"

#include <math.h>
#include <string.h>
#include <strings.h>

#include "sim/experiments/analysis/percentile.h"
#include "sim/experiments/csv/point_index.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/results/results.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

/* The rows of one type at one point. */
struct type_runs {
    size_t *items;
    size_t count, capacity;
};

static void push_number(struct text *out, double value) {
    char buffer[32];
    csv_push(out, text_number(buffer, value));
}

/* Pushes the names of a metric's two columns: its mean and its half-width. */
static void push_names(struct text *out, const char *metric) {
    csv_push(out, metric);
    text_add(out, "%s", metric);
    csv_push(out, SUMMARY_SPREAD);
}

static void add_mean(const struct cells *types, const struct type_runs *runs, size_t column, struct text *out) {
    double *values = mem_new(runs->count, sizeof *values);
    size_t count = 0;
    for (size_t i = 0; i < runs->count; i++) {
        double value = cells_number(types, runs->items[i], column);
        if (!isnan(value)) {
            values[count++] = value;
        }
    }

    push_number(out, statistics_mean(values, count));
    push_number(out, statistics_half_width95(values, count));
    mem_free(values);
}

/* Returns types->rows groups, in the order of their first rows. The last ones are empty. */
static struct type_runs *group_runs(const struct cells *types, size_t keys, size_t type) {
    size_t *columns = mem_new(keys + 1, sizeof *columns);
    for (size_t i = 0; i < keys; i++) {
        columns[i] = i;
    }
    columns[keys] = type;

    size_t *numbers = cells_number_values(types, columns, keys + 1);
    struct type_runs *groups = mem_new(types->rows, sizeof *groups);
    for (size_t row = 1; row < types->rows; row++) {
        vector_push(&groups[numbers[row]], row);
    }
    mem_free(numbers);
    mem_free(columns);
    return groups;
}

/* Pushes the cells of the whole point that decide the marks of a type. */
static void push_mark(const struct point_index *marks, struct cells_row row, struct text *out) {
    struct cells point = point_index_rows(marks, row);
    for (const char *const *column = percentile_run_columns; *column != NULL; column++) {
        csv_push(out, point.rows > 1 ? cells_named(&point, 1, *column) : "");
    }
    csv_push(out, point.rows > 1 ? cells_named(&point, 1, SUMMARY_STARVATION) : "");
    mem_free(point.cells);
}

/* `keys` is the number of columns that identify a point. The metrics follow the column `type`. */
static void push_header(const struct cells *types, size_t keys, size_t type, struct text *out) {
    csv_push_cells(out, types, 0, keys);
    csv_push(out, "type");
    csv_push(out, "replications");
    for (size_t column = type + 1; column < types->width; column++) {
        push_names(out, cells_at(types, 0, column));
    }
    for (const char *const *column = percentile_run_columns; *column != NULL; column++) {
        csv_push(out, *column);
    }
    csv_push(out, SUMMARY_STARVATION);
}

static void push_means(const struct cells *types, size_t keys, size_t type, const struct type_runs *runs,
                       struct text *out) {
    csv_push_cells(out, types, runs->items[0], keys);
    csv_push(out, cells_at(types, runs->items[0], type));
    push_number(out, (double)runs->count);
    for (size_t column = type + 1; column < types->width; column++) {
        add_mean(types, runs, column, out);
    }
}

bool type_summary_make(const struct cells *types, const struct cells *table, struct csv *summary) {
    /* The columns before `replication` identify the point, so its position is their number. */
    size_t key_columns = cells_column(types, "replication");
    size_t type_column = cells_column(types, "type");
    bool lacks_types = types->rows < 2 || type_column == types->width;
    if (lacks_types) {
        return false;
    }

    struct text content = {0};
    push_header(types, key_columns, type_column, &content);
    size_t rows = 1; /* the header */

    struct point_index table_points = point_index_new(table, key_columns);
    struct type_runs *groups = group_runs(types, key_columns, type_column);
    size_t points = 0;
    size_t previous_row = 0;
    /* A group has the runs of one type at one point. An empty group ends the list. */
    for (size_t i = 0; groups[i].count > 0; i++) {
        size_t row = groups[i].items[0];
        if (!cells_same_point(types, previous_row, types, row, key_columns)) {
            points++;
        }
        previous_row = row;

        if (points <= RESULTS_REPORT_POINTS) {
            push_means(types, key_columns, type_column, &groups[i], &content);
            push_mark(&table_points, (struct cells_row){types, row}, &content);
            rows++;
        }
        vector_free(&groups[i]);
    }

    csv_take(summary, &content, rows);
    point_index_free(&table_points);
    mem_free(groups);
    return true;
}

/* Appends the columns TYPE.METRIC and its half-width. Returns whether the type has any runs. */
static bool append_metric(const struct cells *types, const char *type, const char *metric, struct csv *table) {
    const struct cells *summary = &table->cells;
    struct text content = {0};
    csv_push_cells(&content, summary, 0, summary->width);

    SCOPED_TEXT(name);
    text_add(&name, "%s.%s", type, metric);
    push_names(&content, name.bytes);

    size_t keys = cells_keys(summary);
    size_t found = 0;
    for (size_t point = 1; point < summary->rows; point++) {
        struct type_runs runs = {0};
        for (size_t row = 1; row < types->rows; row++) {
            if (cells_same_point(types, row, summary, point, keys) &&
                strcasecmp(cells_named(types, row, "type"), type) == 0) {
                vector_push(&runs, row);
            }
        }
        csv_push_cells(&content, summary, point, summary->width);
        add_mean(types, &runs, cells_column(types, metric), &content);
        found += runs.count;
        vector_free(&runs);
    }
    csv_take(table, &content, summary->rows);
    return found > 0;
}

/* The type's counts come along, because they tell whether a percentile has enough samples. */
bool type_summary_append(const struct cells *types, const struct metric_name *name, struct csv *table) {
    return append_metric(types, name->type, metric_at(name->metric)->name, table) &&
           append_metric(types, name->type, "commits", table) && append_metric(types, name->type, "rollbacks", table) &&
           append_metric(types, name->type, "jobs_tps", table);
}

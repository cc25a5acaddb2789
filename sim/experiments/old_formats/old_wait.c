#include "sim/experiments/old_formats/old_wait.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/point_index.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

static bool has_column(const struct cells *table, const char *name) { return cells_column(table, name) < table->width; }

bool old_wait_is_derivable(const struct cells *table) {
    return !has_column(table, METRIC_WAIT_PER_COMMIT) && has_column(table, "blocked_mean") &&
           has_column(table, "throughput_tps");
}

/* Returns the wait per commit of a row, and sets `*half_width`. */
static double wait_of(struct cells_row row, const struct point_index *index, double *half_width) {
    struct cells runs = point_index_rows(index, row);
    double *values = mem_new(runs.rows + 1, sizeof *values);
    size_t count = 0;
    for (struct cells_row run = {.file = &runs, .row = 1}; run.row < runs.rows; run.row++) {
        double value = cells_read_value(&run, METRIC_WAIT_PER_COMMIT);
        if (!isnan(value)) {
            values[count++] = value;
        }
    }

    double mean = statistics_mean(values, count);
    *half_width = statistics_half_width95(values, count);
    mem_free(values);
    mem_free(runs.cells);

    if (count > 0) {
        return mean;
    }
    /* No run has a value, so it follows from the row's own cells. */
    return metric_wait_per_commit_ms(cells_read_value(&row, "blocked_mean"), cells_read_value(&row, "throughput_tps"));
}

void old_wait_add(struct csv *table, const struct cells *runs) {
    const struct cells *cells = &table->cells;
    bool is_summary = has_column(cells, "replications");
    size_t insert_before = cells_column(cells, has_column(cells, "audit") ? "audit" : "digest");
    struct point_index index = point_index_new(runs, cells_keys(cells));
    struct text content = {0};

    for (size_t row = 0; row < cells->rows; row++) {
        /* The header keeps these names. All other rows replace them with numbers. */
        char mean_cell[32] = METRIC_WAIT_PER_COMMIT;
        char half_width_cell[32] = METRIC_WAIT_PER_COMMIT "_ci95";
        if (row > 0) {
            double half_width;
            text_number(mean_cell, wait_of((struct cells_row){cells, row}, &index, &half_width));
            text_number(half_width_cell, half_width);
        }

        csv_push_cells(&content, cells, row, insert_before);
        csv_push(&content, mean_cell);
        if (is_summary) {
            csv_push(&content, half_width_cell);
        }
        for (size_t column = insert_before; column < cells->width; column++) {
            csv_push(&content, cells_at(cells, row, column));
        }
    }

    point_index_free(&index);
    csv_take(table, &content, cells->rows);
}

const char *old_wait_metric(const struct cells *table, const char *metric) {
    bool is_lacking = strcmp(metric, METRIC_WAIT_PER_COMMIT) == 0 && cells_are_empty(table, metric);
    return is_lacking ? "wait_mean_ms" : metric;
}

#include "sim/experiments/figure/watch_mean.h"

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/point_index.h"

/* The rows of one run. */
struct watch_span {
    size_t first, last;
};

/* Interpolates between two values of the run. The times must not fall from call to call. */
static double value_at(const struct cells *data, struct watch_span *run, double time_s) {
    while (run->first < run->last && cells_value(data, run->first + 1, "time_s") <= time_s) {
        run->first++;
    }
    double from_s = cells_value(data, run->first, "time_s");
    double from = cells_value(data, run->first, "value");
    if (run->first == run->last || time_s <= from_s) {
        return from;
    }
    double share = (time_s - from_s) / (cells_value(data, run->first + 1, "time_s") - from_s);
    return from + share * (cells_value(data, run->first + 1, "value") - from);
}

/* `data` has the rows of one point, run after run. Returns the number of pushed rows. */
static size_t push_means(const struct cells *data, struct text *out) {
    VECTOR(struct watch_span) runs = {0};
    struct watch_span shortest = {0};
    size_t keys = cells_column(data, "replication") + 1;
    for (struct watch_span run = {1, 1}; run.last < data->rows; run.last++) {
        if (run.last + 1 < data->rows && cells_same_point(data, run.first, data, run.last + 1, keys)) {
            continue;
        }
        if (runs.count == 0 || cells_value(data, run.last, "time_s") < cells_value(data, shortest.last, "time_s")) {
            shortest = run;
        }
        vector_push(&runs, run);
        run.first = run.last + 1;
    }

    for (size_t sample = shortest.first; sample <= shortest.last; sample++) {
        double sum = 0;
        for (size_t i = 0; i < runs.count; i++) {
            sum += value_at(data, &runs.items[i], cells_value(data, sample, "time_s"));
        }
        char number[32];
        csv_push_cells(out, data, sample, data->width - 1); /* the value is the last column */
        csv_push(out, text_number(number, sum / (double)runs.count));
    }
    vector_free(&runs);
    return shortest.last - shortest.first + 1;
}

void watch_mean_make(struct cells *data, struct csv *means) {
    if (data->rows == 0) {
        return;
    }

    struct text content = {0};
    csv_push_cells(&content, data, 0, data->width);
    size_t rows = 1;
    struct point_index points = point_index_new(data, cells_column(data, "replication"));
    for (size_t row = 1; row < data->rows; row++) {
        if (point_index_find(&points, (struct cells_row){data, row}) == row) {
            struct cells point = point_index_rows(&points, (struct cells_row){data, row});
            rows += push_means(&point, &content);
            mem_free(point.cells);
        }
    }
    point_index_free(&points);
    csv_take(means, &content, rows);
    *data = means->cells;
}

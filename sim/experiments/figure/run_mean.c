#include "sim/experiments/figure/run_mean.h"

#include <math.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/point_index.h"

/* The rows of one run. */
struct run_span {
    size_t first, last;
};

/* The runs of one point. */
struct run_mean {
    const struct cells *data;
    size_t time_column;
    VECTOR(struct run_span) runs;
};

static double time_of(const struct run_mean *mean, size_t row) {
    return cells_number(mean->data, row, mean->time_column);
}

/* Interpolates between two values of the run. The times must not fall from call to call. */
static double value_at(const struct run_mean *mean, struct run_span *run, size_t column, double time_s) {
    while (run->first < run->last && time_of(mean, run->first + 1) <= time_s) {
        run->first++;
    }
    double from_s = time_of(mean, run->first);
    double from = cells_number(mean->data, run->first, column);
    if (run->first == run->last || time_s <= from_s) {
        return from;
    }
    double share = (time_s - from_s) / (time_of(mean, run->first + 1) - from_s);
    return from + share * (cells_number(mean->data, run->first + 1, column) - from);
}

/* Pushes the mean of the runs that have a value. */
static void push_mean(struct run_mean *mean, size_t column, double time_s, struct text *out) {
    double sum = 0;
    size_t count = 0;
    for (size_t i = 0; i < mean->runs.count; i++) {
        double value = value_at(mean, &mean->runs.items[i], column, time_s);
        if (!isnan(value)) {
            sum += value;
            count++;
        }
    }
    char number[32];
    csv_push(out, count > 0 ? text_number(number, sum / (double)count) : "");
}

/* `data` has the rows of one point, run after run. Returns the number of pushed rows. */
static size_t push_means(const struct cells *data, struct text *out) {
    struct run_mean mean = {.data = data, .time_column = cells_column(data, "time_s")};
    struct run_span shortest = {0};
    size_t keys = cells_column(data, "replication") + 1;
    for (struct run_span run = {1, 1}; run.last < data->rows; run.last++) {
        if (run.last + 1 < data->rows && cells_same_point(data, run.first, data, run.last + 1, keys)) {
            continue;
        }
        if (mean.runs.count == 0 || time_of(&mean, run.last) < time_of(&mean, shortest.last)) {
            shortest = run;
        }
        vector_push(&mean.runs, run);
        run.first = run.last + 1;
    }

    size_t watch_column = cells_column(data, "watch");
    for (size_t sample = shortest.first; sample <= shortest.last; sample++) {
        for (size_t column = 0; column < data->width; column++) {
            if (column <= mean.time_column || column == watch_column) {
                csv_push(out, cells_at(data, sample, column));
            } else {
                push_mean(&mean, column, time_of(&mean, sample), out);
            }
        }
    }
    vector_free(&mean.runs);
    return shortest.last - shortest.first + 1;
}

/* A spreadsheet may have sorted the rows in another way. */
static void sort_by_run_and_time(struct cells *point) {
    struct csv_rank *ranks = mem_new(point->rows, sizeof *ranks);
    for (size_t row = 1; row < point->rows; row++) {
        ranks[row - 1] = (struct csv_rank){
            .first = cells_value(point, row, "replication"), .second = cells_value(point, row, "time_s"), .row = row};
    }
    char **sorted = csv_sorted(point, ranks);
    mem_free(point->cells);
    point->cells = sorted;
    mem_free(ranks);
}

void run_mean_make(struct cells *data, struct csv *means) {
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
            sort_by_run_and_time(&point);
            rows += push_means(&point, &content);
            mem_free(point.cells);
        }
    }
    point_index_free(&points);
    csv_take(means, &content, rows);
    *data = means->cells;
}

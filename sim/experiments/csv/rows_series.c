/* rows_series.c - the rows of series.csv, batches.csv, watches.csv and histograms.csv. */
#include "sim/experiments/csv/rows.h"

#include <math.h>
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/experiments/stats/metrics.h"
#include "sim/experiments/stats/statistics.h"

#define NS_PER_MS 1e6
#define NS_PER_S  1e9

/* The interval of the measured time between two consecutive samples. */
struct series_interval {
    struct run_sample from, to;
};

static double seconds(const struct series_interval *interval) {
    return (double)(interval->to.time_ns - interval->from.time_ns) / NS_PER_S;
}
static double per_second(const struct series_interval *interval, double count) { return count / seconds(interval); }
static double per_commit(const struct series_interval *interval, double sum_ns) {
    uint64_t commits = interval->to.commits - interval->from.commits;
    return commits > 0 ? sum_ns / NS_PER_MS / (double)commits : NAN;
}
static double average(const struct series_interval *interval, double area_ns) {
    return area_ns / NS_PER_S / seconds(interval);
}

static double time_of(const struct series_interval *interval) { return (double)interval->to.time_ns / NS_PER_S; }
static double commits(const struct series_interval *interval) {
    return (double)(interval->to.commits - interval->from.commits);
}
static double aborts(const struct series_interval *interval) {
    return (double)(interval->to.aborts - interval->from.aborts);
}
static double rollbacks(const struct series_interval *interval) {
    return (double)(interval->to.rollbacks - interval->from.rollbacks);
}
static double waits(const struct series_interval *interval) {
    return interval->to.is_measured ? NAN : (double)(interval->to.waits - interval->from.waits);
}
static double throughput(const struct series_interval *interval) { return per_second(interval, commits(interval)); }
static double abort_rate(const struct series_interval *interval) {
    double late_commits = (double)(interval->to.late_commits - interval->from.late_commits);
    return aborts(interval) / (commits(interval) + late_commits + aborts(interval));
}
static double response(const struct series_interval *interval) {
    return per_commit(interval, interval->to.response_sum_ns - interval->from.response_sum_ns);
}
static double wait(const struct series_interval *interval) {
    return per_commit(interval, interval->to.wait_sum_ns - interval->from.wait_sum_ns);
}
static double blocked(const struct series_interval *interval) {
    return average(interval, interval->to.blocked_area_ns - interval->from.blocked_area_ns);
}
static double wait_per_commit(const struct series_interval *interval) {
    return metric_wait_per_commit_ms(blocked(interval), throughput(interval));
}
static double active(const struct series_interval *interval) {
    return average(interval, interval->to.active_area_ns - interval->from.active_area_ns);
}
static double versions(const struct series_interval *interval) {
    return average(interval, interval->to.versions_area_ns - interval->from.versions_area_ns);
}
static double p99(const struct series_interval *interval) {
    return interval->to.recent_p99_ns > 0 ? (double)interval->to.recent_p99_ns / NS_PER_MS : NAN;
}
static double dead(const struct series_interval *interval) {
    return average(interval, interval->to.versions_dead_area_ns - interval->from.versions_dead_area_ns);
}
static double arrivals(const struct series_interval *interval) {
    if (!interval->to.has_arrivals) {
        return NAN;
    }
    return per_second(interval, (double)(interval->to.arrivals - interval->from.arrivals));
}
static double backlog(const struct series_interval *interval) {
    return average(interval, interval->to.live_area_ns - interval->from.live_area_ns);
}

/* The columns of series.csv, named as in runs.csv. `time_s` is the end of the interval, counted from the end of the
 * warm-up. */
static const struct column {
    const char *name;
    double (*get)(const struct series_interval *interval);
    bool adds_up;         /* the run's value is the sum over its intervals */
    bool counts_for_lag1; /* the column counts towards rows_batches.lag1 */
} columns[] = {
    {.name = "time_s", .get = time_of},
    {.name = "throughput_tps", .get = throughput, .counts_for_lag1 = true},
    {.name = "commits", .get = commits, .adds_up = true},
    {.name = "aborts", .get = aborts, .adds_up = true},
    {.name = "rollbacks", .get = rollbacks, .adds_up = true},
    {.name = "abort_rate", .get = abort_rate},
    {.name = "waits", .get = waits, .adds_up = true},
    {.name = "wait_mean_ms", .get = wait},
    {.name = "response_mean_ms", .get = response, .counts_for_lag1 = true},
    {.name = "blocked_mean", .get = blocked},
    {.name = "active_mean", .get = active},
    {.name = "versions_mean", .get = versions},
    {.name = "versions_dead_mean", .get = dead},
    {.name = METRIC_WAIT_PER_COMMIT, .get = wait_per_commit},
    {.name = ROWS_SERIES_P99, .get = p99},
    {.name = ROWS_SERIES_ARRIVALS, .get = arrivals},
    {.name = ROWS_SERIES_BACKLOG, .get = backlog},
};
enum { COLUMNS = sizeof columns / sizeof columns[0], TIME_COLUMN = 0 };
static_assert((int)COLUMNS <= (int)ROWS_BATCH_COLUMNS, "room for all of them");

const char *rows_series_column(size_t number) { return number < COLUMNS ? columns[number].name : NULL; }

void rows_series_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    for (size_t i = 0; i < COLUMNS; i++) {
        rows_cell(row, columns[i].name);
    }
    text_add(row, "\n");
}

void rows_series_cells(const struct run_samples *samples, struct text *lines) {
    rows_series_cells_from(samples, 0, lines);
}

void rows_series_cells_from(const struct run_samples *samples, size_t first, struct text *lines) {
    struct series_interval interval = {0};
    if (first > 0) {
        interval.from = samples->items[first - 1];
    }

    for (size_t s = first; s < samples->count; s++) {
        SCOPED_TEXT(row);
        interval.to = samples->items[s];
        for (size_t i = 0; i < COLUMNS; i++) {
            rows_cell_number(&row, columns[i].get(&interval));
        }
        text_add(lines, "%s\n", text_string(&row));
        interval.from = interval.to;
    }
}

/* Collects the defined values of a column over all batches. Returns their number. */
static size_t batch_values(char *const *cells, size_t batches, size_t column, double *values) {
    size_t defined = 0;
    for (size_t b = 0; b < batches; b++) {
        double value = rows_value(cells[b * COLUMNS + column]);
        if (!isnan(value)) {
            values[defined++] = value;
        }
    }
    return defined;
}

/* Sets the column's half-width from its values in `count` batches, and updates lag1. */
static void summarize_column(size_t column, const double *values, size_t count, struct rows_batches *out) {
    if (column == TIME_COLUMN) {
        out->half_widths[column] = (double)NAN;
        return;
    }

    out->half_widths[column] = statistics_half_width95(values, count);
    if (columns[column].adds_up) {
        out->half_widths[column] *= (double)count;
    }

    if (columns[column].counts_for_lag1) {
        double lag1 = statistics_lag1(values, count);
        if (lag1 > out->lag1) {
            out->lag1 = lag1;
        }
    }
}

void rows_batches_read(const char *lines, size_t length, struct rows_batches *out) {
    char *copy = mem_new(length + 1, 1);
    memcpy(copy, lines, length);
    for (size_t i = 0; i < length; i++) {
        if (copy[i] == '\n') {
            out->count++;
        }
    }

    char **cells = mem_new(out->count * COLUMNS + 1, sizeof *cells);
    char *next = copy;
    for (size_t batch = 0; batch < out->count; batch++) {
        size_t count;
        CHECK(next != NULL);
        next = rows_split(next, &cells[batch * COLUMNS], COLUMNS, &count);
        CHECK(count == COLUMNS);
    }
    CHECK(out->count == 0 || next == NULL);

    double *values = mem_new(out->count + 1, sizeof *values);
    for (size_t column = 0; column < COLUMNS; column++) {
        size_t defined = batch_values(cells, out->count, column, values);
        summarize_column(column, values, defined, out);
    }

    mem_free(values);
    mem_free(cells);
    mem_free(copy);
}

double rows_batches_half_width(const struct rows_batches *batches, const char *metric) {
    for (size_t c = 0; c < COLUMNS; c++) {
        if (strcmp(columns[c].name, metric) == 0) {
            return batches->half_widths[c];
        }
    }
    return (double)NAN;
}

void rows_watches_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    text_add(row, ",time_s,watch,value\n");
}

void rows_watches_cells(const struct run_watches *watched, struct text *lines) {
    for (size_t i = 0; i < watched->count; i++) {
        char number[32];
        text_add(lines, "%s,", text_number(number, (double)watched->items[i].time_ns / NS_PER_S));
        rows_quoted(lines, watched->items[i].name);
        text_add(lines, ",%.15g\n", watched->items[i].value);
    }
}

void rows_histograms_header(const char *const *axes, size_t axis_count, struct text *row) {
    rows_place_header(axes, axis_count, row);
    text_add(row, ",metric,below_ms,count,share_below\n");
}

static void histogram_cells(const char *metric, const struct histogram *histogram, struct text *lines) {
    uint64_t before = 0;
    for (int step = 0; step < HISTOGRAM_STEPS && before < histogram->count; step++) {
        int64_t edge_ns;
        uint64_t below = histogram_below(histogram, step, &edge_ns);
        if (below > before) {
            SCOPED_TEXT(row);
            rows_cell(&row, metric);
            rows_cell_number(&row, (double)edge_ns / NS_PER_MS);
            rows_cell_number(&row, (double)(below - before));
            rows_cell_number(&row, (double)below / (double)histogram->count);
            text_add(lines, "%s\n", text_string(&row));
        }
        before = below;
    }
}

void rows_histograms_cells(const struct run_result *result, struct text *lines) {
    histogram_cells("response", &result->response, lines);
    histogram_cells("wait", &result->wait, lines);
}

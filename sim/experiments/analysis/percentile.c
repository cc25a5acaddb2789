#include "sim/experiments/analysis/percentile.h"

#include <math.h>
#include <string.h>

#include "sim/core/exec/length.h"
#include "sim/experiments/csv/rows.h"
#include "sim/experiments/stats/statistics.h"

/* With fewer transactions, none lies beyond p95, p99 or p99.9. The number for p50 is a convention. */
enum { P50_MIN = 10, P95_MIN = 20, P99_MIN = 100, P999_MIN = 1000 };

const char *const percentile_run_columns[] = {"sim_seconds", "warmup_s", "fluctuation", "burst_s", NULL};

static const struct percentile {
    const char *metric;
    const char *count; /* the metric that counts its samples, or their rate */
    int count_min;
} percentiles[] = {
    {"job_wait_p99_ms", "jobs_tps", P99_MIN}, /* it precedes wait_p99_ms, with which it ends */
    {"response_p50_ms", "commits", P50_MIN},   {"response_p95_ms", "commits", P95_MIN},
    {"response_p99_ms", "commits", P99_MIN},   {"wait_p50_ms", "commits", P50_MIN},
    {"wait_p95_ms", "commits", P95_MIN},       {"wait_p99_ms", "commits", P99_MIN},
    {"rollback_p50_ms", "rollbacks", P50_MIN}, {"rollback_p99_ms", "rollbacks", P99_MIN},
    {"commit_p99_ms", "commits", P99_MIN},     {"response_p999_ms", "commits", P999_MIN},
};

/* Returns the percentile with which the column's name ends, or NULL. */
static const struct percentile *find_percentile(const char *name) {
    for (size_t i = 0; i < sizeof percentiles / sizeof *percentiles; i++) {
        const char *ending = strstr(name, percentiles[i].metric);
        if (ending != NULL && strcmp(ending, percentiles[i].metric) == 0) {
            return &percentiles[i];
        }
    }
    return NULL;
}

bool percentile_is_of_jobs(const char *column) { return strstr(column, "job_wait_p99_ms") != NULL; }

static double sample_count(const struct cells_row *means, const char *name, const struct percentile *percentile) {
    SCOPED_TEXT(count_name);
    int prefix_length = (int)(strlen(name) - strlen(percentile->metric));
    text_add(&count_name, "%.*s%s", prefix_length, name, percentile->count);
    double count = cells_read_value(means, count_name.bytes);
    return percentile_is_of_jobs(name) ? round(count * cells_read_value(means, "sim_seconds")) : count;
}

/* Returns the standard deviation of the runs as a share of their mean, or NaN. */
static double deviation_of(const struct cells_row *means, const char *name) {
    const double runs_min = 3; /* two runs often agree by chance */
    double runs = cells_read_value(means, "replications");
    if (isnan(runs) || runs < runs_min) {
        return (double)NAN;
    }

    SCOPED_TEXT(spread);
    text_add(&spread, "%s" SUMMARY_SPREAD, name);
    double deviation = cells_read_value(means, spread.bytes) * sqrt(runs) / statistics_t95((size_t)runs - 1);
    return deviation > 0 ? deviation / cells_read_value(means, name) : deviation;
}

/* The limits are conventions. */
static bool fluctuates(const struct cells_row *means, const char *name) {
    if (percentile_is_of_jobs(name)) {
        return deviation_of(means, name) > 0.25; /* the metric `fluctuation` does not see a backlog in a table */
    }

    /* A stall that delays few transactions makes the queues fluctuate, but leaves the percentile the same in all runs. */
    bool runs_agree = deviation_of(means, name) <= 0.02;
    return cells_read_value(means, "fluctuation") > LENGTH_MARKED_FLUCTUATION && !runs_agree;
}

static bool is_long(const struct cells_row *means, double value_ms) {
    double warmup_s = cells_read_value(means, "warmup_s");
    double window_s = cells_read_value(means, "sim_seconds");
    bool have_all_ended = !isnan(cells_read_value(means, "burst_s"));
    if (have_all_ended || isnan(warmup_s) || isnan(window_s)) {
        return false;
    }
    return !length_shows_percentile(value_ms / 1e3, warmup_s, window_s);
}

enum percentile_doubt percentile_doubt(const struct cells *summary, size_t row, size_t column) {
    double value_ms = cells_number(summary, row, column);
    if (!isfinite(value_ms)) {
        return PERCENTILE_SOUND;
    }
    const char *name = cells_at(summary, 0, column);
    const struct percentile *percentile = find_percentile(name);
    if (percentile == NULL) {
        return PERCENTILE_SOUND;
    }

    struct cells_row means = {summary, row};
    if (sample_count(&means, name, percentile) < percentile->count_min) {
        return PERCENTILE_FEW;
    }
    bool is_median = percentile->count_min == P50_MIN;
    if (!is_median && fluctuates(&means, name)) {
        return PERCENTILE_FLUCTUATING;
    }
    return is_long(&means, value_ms) ? PERCENTILE_LONG : PERCENTILE_SOUND;
}

bool percentile_is(const char *column) { return find_percentile(column) != NULL; }

static bool would_suffice(const struct cells_row *means, const char *name, double seconds) {
    const struct percentile *percentile = find_percentile(name);
    double growth = seconds / cells_read_value(means, "sim_seconds");
    return growth >= 2 && growth * sample_count(means, name, percentile) >= percentile->count_min &&
           length_shows_percentile(cells_read_value(means, name) / 1e3, /*warmup=*/0, seconds);
}

int percentile_wanted_seconds(const struct cells *summary, size_t column) {
    static const int lengths[] = {10, 30, 60, 120, 300, 600, 1800, 3600};
    for (size_t i = 0; i < sizeof lengths / sizeof *lengths; i++) {
        size_t sufficient = 0;
        for (size_t row = 1; row < summary->rows; row++) {
            if (would_suffice(&(struct cells_row){summary, row}, cells_at(summary, 0, column), lengths[i])) {
                sufficient++;
            }
        }
        if (2 * sufficient > summary->rows - 1) {
            return lengths[i];
        }
    }
    return 0;
}

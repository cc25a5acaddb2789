#include "sim/experiments/table/percentile.h"

#include <math.h>
#include <string.h>

#include "sim/experiments/csv/rows.h"

enum { P50_MIN = 10, P95_MIN = 20, P99_MIN = 100 };

static const struct percentile {
    const char *metric;
    const char *count; /* the metric that counts its samples */
    int count_min;
} percentiles[] = {
    {"response_p50_ms", "commits", P50_MIN},   {"response_p95_ms", "commits", P95_MIN},
    {"response_p99_ms", "commits", P99_MIN},   {"wait_p50_ms", "commits", P50_MIN},
    {"wait_p95_ms", "commits", P95_MIN},       {"wait_p99_ms", "commits", P99_MIN},
    {"rollback_p50_ms", "rollbacks", P50_MIN}, {"rollback_p99_ms", "rollbacks", P99_MIN},
    {"commit_p99_ms", "commits", P99_MIN},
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

bool percentile_lacks_samples(const struct cells *summary, size_t row, size_t column) {
    const char *name = cells_at(summary, 0, column);
    const struct percentile *percentile = find_percentile(name);
    if (percentile == NULL || !isfinite(rows_value(cells_at(summary, row, column)))) {
        return false;
    }

    SCOPED_TEXT(count_name);
    int prefix_length = (int)(strlen(name) - strlen(percentile->metric));
    text_add(&count_name, "%.*s%s", prefix_length, name, percentile->count);
    double count = rows_value(cells_named(summary, row, count_name.bytes));
    return count < percentile->count_min;
}

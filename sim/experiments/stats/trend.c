#include "sim/experiments/stats/trend.h"

#include <math.h>
#include <strings.h>
#include <sys/param.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/stats/load_change.h"
#include "sim/experiments/stats/statistics.h"
#include "workloads/workload.h"

#define FALL_SHARE 0.2 /* the throughput of a busy machine varies by less than this */

#define SAMPLES_MIN  8 /* each quarter needs two samples */
#define RISE_STEPS   2 /* a rise counts if it is this many times the usual step from one value to the next */
#define FALL_ERRORS  4 /* a fall counts if it is this many times the error of random counts */
#define FALL_SECONDS 3 /* in a shorter run, one stall looks like a fall */

/* ---- Watches ---- */

/* Whether the series grows without settling. All values of its last quarter must lie above the mean of its first
 * half, because a queue that keeps up returns to its usual level. */
static bool keeps_growing(const double *values, size_t count) {
    if (count < RUN_WATCHED_MIN) {
        return false;
    }

    double squares = 0, largest_step = 0;
    for (size_t i = 1; i < count; i++) {
        double step = values[i] - values[i - 1];
        largest_step = fmax(largest_step, step);
        squares += step * step;
    }
    double usual_step = sqrt(squares / (double)(count - 1));

    size_t quarter = count / 4;
    const double *last_quarter = values + count - quarter;
    double early_mean = statistics_mean(values, count / 2);
    for (size_t i = 0; i < quarter; i++) {
        if (last_quarter[i] <= early_mean) {
            return false;
        }
    }

    double late_mean = statistics_mean(last_quarter, quarter);
    double middle_mean = statistics_mean(values + quarter, count - 2 * quarter);
    /* The rise must exceed the noise, and must not come from a single jump. */
    bool has_risen = late_mean - early_mean > fmax(RISE_STEPS * usual_step, largest_step);
    /* This excludes a queue that has only filled up at the start. */
    bool still_rises = late_mean - middle_mean > usual_step;
    return has_risen && still_rises;
}

struct trend trend_of_values(const double *values, size_t count) {
    struct trend trend = {.keeps_growing = keeps_growing(values, count)};
    for (size_t i = 0; i < TREND_FIGURES; i++) {
        trend.figures[i] = count > 0 ? values[0] : (double)NAN;
    }

    for (size_t i = 0; i < count; i++) {
        trend.figures[TREND_LAST] = values[i];
        trend.figures[TREND_MIN] = fmin(trend.figures[TREND_MIN], values[i]);
        trend.figures[TREND_MAX] = fmax(trend.figures[TREND_MAX], values[i]);
    }
    trend.figures[TREND_MEAN] = statistics_mean(values, count);
    return trend;
}

struct trend trend_of_watch(const struct run_watches *watched, const char *name) {
    VECTOR(double) values = {0};
    const struct run_watched *previous = NULL;
    int64_t span_ns = 0, longest_gap_ns = 0;
    for (size_t i = 0; i < watched->count; i++) {
        const struct run_watched *item = &watched->items[i];
        if (strcasecmp(item->name, name) != 0) {
            continue;
        }

        vector_push(&values, item->value);
        if (previous != NULL) {
            span_ns += item->time_ns - previous->time_ns;
            longest_gap_ns = MAX(longest_gap_ns, item->time_ns - previous->time_ns);
        }
        previous = item;
    }

    struct trend trend = trend_of_values(values.items, values.count);
    trend.has_long_gap = run_watch_is_long_gap(longest_gap_ns, span_ns);
    trend.is_sparse = values.count < RUN_WATCHED_MIN || trend.has_long_gap;
    trend.has_nulls = previous != NULL && previous->has_nulls;
    vector_free(&values);
    return trend;
}

double trend_sure_figure(const struct trend *trend, enum trend_figure figure) {
    /* The age of the oldest job is NULL while no job waits. The gaps between such values hide nothing. */
    if (trend->has_nulls) {
        return trend->figures[figure];
    }

    bool may_miss_extreme = trend->is_sparse && (figure == TREND_MIN || figure == TREND_MAX);
    bool has_risen = trend->figures[TREND_LAST] > trend->figures[TREND_FIRST];
    bool may_hide_growth = trend->has_long_gap && has_risen && !trend->keeps_growing;
    return may_miss_extreme || may_hide_growth ? (double)NAN : trend->figures[figure];
}

/* ---- The throughput ---- */

double trend_commits_until(const struct run_samples *series, int64_t time_ns) {
    struct run_sample from = {0};
    for (size_t i = 0; i < series->count; i++) {
        const struct run_sample *to = &series->items[i];
        if (to->time_ns >= time_ns) {
            double share = (double)(time_ns - from.time_ns) / (double)(to->time_ns - from.time_ns);
            return (double)from.commits + share * (double)(to->commits - from.commits);
        }
        from = *to;
    }
    return (double)from.commits;
}

/* Compares the first quarter of the run with the last, or without a series the two halves. Returns 0 for no clear fall. */
static double fallen_share(const struct run_result *result) {
    double early = (double)result->commits_first_half;
    double late = (double)result->commits - early;
    if (result->samples.count >= SAMPLES_MIN) {
        int64_t quarter_ns = (int64_t)(1e9 * result->sim_seconds / 4);
        early = trend_commits_until(&result->samples, quarter_ns);
        late = (double)result->commits - trend_commits_until(&result->samples, 3 * quarter_ns);
    }

    double fall = early - late;
    bool is_clear = fall > FALL_ERRORS * sqrt(early + late) && fall > FALL_SHARE * early;
    return is_clear ? 1 - late / early : 0;
}

void trend_add_warnings(const struct run_spec *spec, const struct run_result *result, struct text *warnings) {
    bool has_constant_load = load_change_of(&spec->system).kind == LOAD_CONSTANT;
    double share = fallen_share(result);
    if (has_constant_load && result->sim_seconds >= FALL_SECONDS && share > 0) {
        text_add(warnings,
                 "the throughput fell by about %.0f%% during the run, so its mean describes no steady state.\n",
                 10 * round(10 * share));
    }

    struct source_facts source = spec->workload->files.facts(spec->workload_options);
    for (size_t i = 0; i < source.written_watch_count; i++) {
        if (trend_of_watch(&result->watched, source.watches[i]).keeps_growing) {
            text_add(warnings, "the watched value `%s` kept growing during the run.\n", source.watches[i]);
        }
    }
}

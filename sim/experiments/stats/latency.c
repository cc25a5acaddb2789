#include "sim/experiments/stats/latency.h"

#include <math.h>
#include <string.h>

/* The rule of three: if none of n transactions was slow, then the share of slow ones is below 3 / n, at 95% confidence. */
#define UNSEEN      3
#define ERRORS      2   /* the distance from the limit, in standard errors */
#define TAIL_ERRORS 2.3 /* the distance for count_for_tail, chosen with tests/capacity/test_confirmed.c */
#define COUNT_MIN   50
#define TAIL_FACTOR 20  /* the tail has this many times as many transactions as lie beyond the quantile */
#define MAX_IMPLIES .99 /* a limit on the maximum needs as many transactions as a limit on this quantile */

#define QUANTILE_OF_MAX 1

static double to_ms(int64_t ns) { return (double)ns / 1e6; }

void latency_add_run(struct latency_sample *sample, struct latency_limit limit, const struct run_result *result) {
    histogram_merge(&sample->times, &result->response);
    struct histogram_bin bin;
    for (int at = 0; histogram_next_bin(&result->unfinished, &at, &bin);) {
        if (to_ms(bin.value_ns) > limit.ms) {
            histogram_add_bin(&sample->times, bin);
            sample->overdue += bin.count;
        }
    }

    if (result->unfinished.max_ns > sample->oldest_ns) {
        sample->oldest_ns = result->unfinished.max_ns;
    }
    sample->seconds += result->sim_seconds;
}

void latency_merge(struct latency_sample *sum, const struct latency_sample *part) {
    histogram_merge(&sum->times, &part->times);
    sum->overdue += part->overdue;
    sum->seconds += part->seconds;
    if (part->oldest_ns > sum->oldest_ns) {
        sum->oldest_ns = part->oldest_ns;
    }
}

void latency_free(struct latency_sample *sample) {
    histogram_free(&sample->times);
    *sample = (struct latency_sample){0};
}

/* ---- The estimate ---- */

struct latency_moments {
    double mean_ms;
    double variance;
    double slow_share; /* the share of the times above the limit */
};

static struct latency_moments moments_of(const struct histogram *times, double limit_ms) {
    struct latency_moments moments = {0};
    double mean_square = 0;
    struct histogram_bin bin;
    for (int at = 0; histogram_next_bin(times, &at, &bin);) {
        double share = (double)bin.count / (double)times->count;
        double ms = to_ms(bin.value_ns);
        moments.mean_ms += share * ms;
        mean_square += share * ms * ms;
        if (ms > limit_ms) {
            moments.slow_share += share;
        }
    }
    moments.variance = fmax(0, mean_square - moments.mean_ms * moments.mean_ms);
    return moments;
}

static double count_for_mean(struct latency_moments moments, double limit_ms) {
    double gap_ms = limit_ms - moments.mean_ms;
    if (gap_ms <= 0) {
        return (double)INFINITY;
    }
    return ERRORS * ERRORS * moments.variance / (gap_ms * gap_ms);
}

/* With k slow transactions among n, the quantile must allow k + ERRORS * sqrt(k) + UNSEEN. This solves that for n. */
static double count_for_quantile(double quantile, double slow_share) {
    double gap = 1 - quantile - slow_share;
    if (gap <= 0) {
        return (double)INFINITY;
    }
    double noise = ERRORS * sqrt(slow_share);
    double root = (noise + sqrt(noise * noise + 4 * gap * UNSEEN)) / (2 * gap);
    return root * root;
}

/* Long queues are rare, so a run may have no slow transaction although its tail ends just below the limit. The error of
 * a quantile is about the width of the tail, divided by the root of the number of times beyond the quantile. */
static double count_for_tail(const struct histogram *times, struct latency_limit limit, double value_ms) {
    double gap_ms = limit.ms - value_ms;
    if (gap_ms <= 0) {
        return (double)INFINITY;
    }

    double beyond = 1 - limit.quantile;
    double width_ms = value_ms - to_ms(histogram_quantile_ns(times, fmax(0, 1 - TAIL_FACTOR * beyond)));
    double root = TAIL_ERRORS * width_ms / gap_ms;
    return root * root / beyond;
}

struct latency_estimate latency_judge(const struct latency_sample *sample, struct latency_limit limit) {
    const struct histogram *times = &sample->times;
    struct latency_moments moments = moments_of(times, limit.ms);
    double unfinished_age_ms = to_ms(sample->oldest_ns);
    /* count_min transactions are needed even if none is slow. count_needed grows as the value nears the limit. */
    const double none_slow = 0;
    double count_min = COUNT_MIN;
    double count_needed = 0;
    double value_ms;

    /* The limit applies to the mean, the maximum or a quantile. */
    if (limit.quantile == LATENCY_MEAN) {
        value_ms = moments.mean_ms;
        count_needed = count_for_mean(moments, limit.ms);
    } else if (limit.quantile == QUANTILE_OF_MAX) {
        value_ms = to_ms(times->max_ns);
        /* A limit on the maximum needs as many transactions as a limit on the quantile MAX_IMPLIES. */
        count_min = count_for_quantile(MAX_IMPLIES, none_slow);
    } else {
        value_ms = to_ms(histogram_quantile_ns(times, limit.quantile));
        count_min = fmax(count_min, count_for_quantile(limit.quantile, none_slow));
        count_needed =
            fmax(count_for_quantile(limit.quantile, moments.slow_share), count_for_tail(times, limit, value_ms));
        /* For a quantile, it matters only whether an unfinished transaction exceeds the limit, and not by how much. */
        unfinished_age_ms = fmin(unfinished_age_ms, limit.ms);
    }

    double seconds_per_txn = sample->seconds / fmax(1, (double)times->count);
    return (struct latency_estimate){.value_ms = times->count > 0 ? value_ms : (double)NAN,
                                     .run_s = LATENCY_RUN_FACTOR * unfinished_age_ms / 1e3,
                                     .least_s = count_min * seconds_per_txn,
                                     .needed_s = fmax(count_min, count_needed) * seconds_per_txn};
}

/* ---- Between processes ---- */

void latency_pack(const struct latency_sample *sample, struct text *out) {
    text_add_bytes(out, (const char *)sample, sizeof *sample);
    struct histogram_bin bin;
    for (int at = 0; histogram_next_bin(&sample->times, &at, &bin);) {
        text_add_bytes(out, (const char *)&bin, sizeof bin);
    }
}

const char *latency_unpack(const char *bytes, struct latency_sample *sample) {
    memcpy(sample, bytes, sizeof *sample);
    bytes += sizeof *sample;

    uint64_t count = sample->times.count;
    sample->times = (struct histogram){0};
    while (sample->times.count < count) {
        struct histogram_bin bin;
        memcpy(&bin, bytes, sizeof bin);
        bytes += sizeof bin;
        histogram_add_bin(&sample->times, bin);
    }
    return bytes;
}

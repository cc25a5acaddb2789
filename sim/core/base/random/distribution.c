/* distribution.c - random durations. The constructors precompute the parameters that a draw needs. */
#include "sim/core/base/random/distribution.h"

#include <math.h>

#include "sim/core/base/assertion.h"

/* A distribution with the mean 0 is also stored as a constant, so that distribution_is_zero recognises it. */
struct distribution distribution_constant(int64_t value_ns) {
    CHECK(value_ns >= 0);
    return (struct distribution){
        .kind = DISTRIBUTION_CONSTANT, .mean_ns = value_ns, .mean = (double)value_ns, .takes_time = value_ns > 0};
}

struct distribution distribution_exponential(int64_t mean_ns) {
    struct distribution time = distribution_constant(mean_ns);
    time.kind = mean_ns > 0 ? DISTRIBUTION_EXPONENTIAL : DISTRIBUTION_CONSTANT;
    return time;
}

struct distribution distribution_uniform(int64_t low_ns, int64_t high_ns) {
    CHECK(low_ns >= 0 && low_ns <= high_ns && high_ns < INT64_MAX);
    struct distribution time = distribution_constant(low_ns + (high_ns - low_ns) / 2);
    time.kind = high_ns > 0 ? DISTRIBUTION_UNIFORM : DISTRIBUTION_CONSTANT;
    time.takes_time = high_ns > 0;
    time.low_ns = low_ns;
    time.high_ns = high_ns;
    return time;
}

struct distribution distribution_erlang(int stages, int64_t mean_ns) {
    CHECK(stages >= 1);
    struct distribution time = distribution_constant(mean_ns);
    time.kind = mean_ns > 0 ? DISTRIBUTION_ERLANG : DISTRIBUTION_CONSTANT;
    time.stages = stages;
    return time;
}

/* exp(mu + sigma N) has the mean exp(mu + sigma^2/2) and the squared coefficient of variation exp(sigma^2) - 1. */
struct distribution distribution_lognormal(int64_t mean_ns, double cv) {
    CHECK(cv >= 0 && cv < 1e9);
    struct distribution time = distribution_constant(mean_ns);
    if (mean_ns > 0) {
        double variance = exact_log(1 + cv * cv);
        time.kind = DISTRIBUTION_LOGNORMAL;
        time.mu = exact_log((double)mean_ns) - variance / 2;
        time.sigma = sqrt(variance); /* lint: sqrt, IEEE 754 fixes its last bit */
    }
    return time;
}

int64_t distribution_draw_any(const struct distribution *time, struct stream *stream) {
    switch (time->kind) {
    case DISTRIBUTION_CONSTANT: return time->mean_ns;
    case DISTRIBUTION_EXPONENTIAL: return distribution_rounded(time->mean * stream_exponential(stream));
    case DISTRIBUTION_UNIFORM:
        return time->low_ns + (int64_t)stream_below(stream, (uint64_t)(time->high_ns - time->low_ns) + 1);
    case DISTRIBUTION_ERLANG: {
        double sum = 0;
        for (int i = 0; i < time->stages; i++) {
            sum += stream_exponential(stream);
        }
        return distribution_rounded((double)time->mean_ns / time->stages * sum);
    }
    case DISTRIBUTION_LOGNORMAL: return distribution_rounded(exact_exp(time->mu + time->sigma * stream_normal(stream)));
    }
    CHECK_MSG(false, "distribution kind %d", (int)time->kind);
    return 0;
}

/* Draws the duration into which a random moment falls. The chance of each length is weighted by that length. This adds
 * one stage to an exponential or Erlang distribution, and sigma^2 to the mu of a lognormal distribution. */
static double draw_weighted_by_length(const struct distribution *time, struct stream *stream) {
    double drawn_ns = (double)distribution_draw_any(time, stream);
    switch (time->kind) {
    case DISTRIBUTION_CONSTANT: break;
    case DISTRIBUTION_EXPONENTIAL: return drawn_ns + time->mean * stream_exponential(stream);
    case DISTRIBUTION_ERLANG: return drawn_ns + time->mean / time->stages * stream_exponential(stream);
    case DISTRIBUTION_LOGNORMAL: return drawn_ns * exact_exp(time->sigma * time->sigma);
    case DISTRIBUTION_UNIFORM:
        while (stream_unit(stream) * (double)time->high_ns >= drawn_ns) {
            drawn_ns = (double)distribution_draw_any(time, stream);
        }
        break;
    }
    return drawn_ns;
}

int64_t distribution_draw_rest(const struct distribution *time, struct stream *stream) {
    double whole_ns = draw_weighted_by_length(time, stream);
    return distribution_rounded(stream_unit(stream) * whole_ns);
}

double distribution_cv2(const struct distribution *time) {
    switch (time->kind) {
    case DISTRIBUTION_CONSTANT: return 0;
    case DISTRIBUTION_EXPONENTIAL: return 1;
    case DISTRIBUTION_UNIFORM: { /* draws whole nanoseconds, both bounds included */
        double values = (double)(time->high_ns - time->low_ns) + 1;
        double mean = ((double)time->low_ns + (double)time->high_ns) / 2;
        return (values * values - 1) / 12 / (mean * mean);
    }
    case DISTRIBUTION_ERLANG: return 1.0 / time->stages;
    case DISTRIBUTION_LOGNORMAL: return exact_exp(time->sigma * time->sigma) - 1;
    }
    CHECK_MSG(false, "distribution kind %d", (int)time->kind);
    return 0;
}

struct distribution distribution_scaled(const struct distribution *time, double factor) {
    int64_t mean_ns = distribution_rounded(factor * (double)time->mean_ns);
    switch (time->kind) {
    case DISTRIBUTION_CONSTANT: break;
    case DISTRIBUTION_EXPONENTIAL: return distribution_exponential(mean_ns);
    case DISTRIBUTION_ERLANG: return distribution_erlang(time->stages, mean_ns);
    case DISTRIBUTION_LOGNORMAL: {
        double cv = sqrt(distribution_cv2(time)); /* lint: sqrt, IEEE 754 fixes its last bit */
        return distribution_lognormal(mean_ns, cv);
    }
    case DISTRIBUTION_UNIFORM:
        return distribution_uniform(distribution_rounded(factor * (double)time->low_ns),
                                    distribution_rounded(factor * (double)time->high_ns));
    }
    return distribution_constant(mean_ns);
}

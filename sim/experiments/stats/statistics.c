/* statistics.c - means and t intervals. The variance is computed in two passes to avoid cancellation. */
#include "sim/experiments/stats/statistics.h"

#include <gsl/gsl_cdf.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"
#include "sim/core/base/random/random.h"

enum { QUANTILE_DIGITS = 12 };

double statistics_round(double value, int digits) {
    CHECK(digits >= 1 && digits <= 17);
    char buffer[64];
    snprintf(buffer, sizeof buffer, "%.*e", digits - 1, value);
    return strtod(buffer, NULL);
}

double statistics_mean(const double *values, size_t count) {
    if (count == 0) {
        return (double)NAN;
    }
    double sum = 0;
    for (size_t i = 0; i < count; i++) {
        sum += values[i];
    }
    return sum / (double)count;
}

double statistics_sd(const double *values, size_t count) {
    if (count < 2) {
        return (double)NAN;
    }

    double mean = statistics_mean(values, count);
    double squares = 0, rest = 0;
    for (size_t i = 0; i < count; i++) {
        double deviation = values[i] - mean;
        squares += deviation * deviation;
        rest += deviation; /* corrects for the rounding error of the mean */
    }

    double n = (double)count;
    double variance = (squares - rest * rest / n) / (n - 1);
    return variance > 0 ? sqrt(variance) : 0;
}

double statistics_t95(size_t degrees) {
    CHECK(degrees >= 1);
    static size_t last_degrees;
    static double last_quantile;
    if (degrees != last_degrees) {
        last_quantile = statistics_round(gsl_cdf_tdist_Pinv(0.975, (double)degrees), QUANTILE_DIGITS);
        last_degrees = degrees;
    }
    return last_quantile;
}

double statistics_t95_of_all(size_t degrees, size_t intervals) {
    return statistics_round(gsl_cdf_tdist_Pinv(1 - 0.025 / (double)intervals, (double)degrees), QUANTILE_DIGITS);
}

double statistics_half_width95(const double *values, size_t count) {
    if (count < 2) {
        return (double)NAN;
    }
    return statistics_t95(count - 1) * statistics_sd(values, count) / sqrt((double)count);
}

double statistics_lag1(const double *values, size_t count) {
    if (count < 3) {
        return (double)NAN;
    }

    double mean = statistics_mean(values, count);
    double products = 0, squares = 0;
    for (size_t i = 0; i < count; i++) {
        double deviation = values[i] - mean;
        squares += deviation * deviation;
        if (i > 0) {
            products += deviation * (values[i - 1] - mean);
        }
    }
    return squares > 0 ? products / squares : (double)NAN;
}

/* The marginal standard error rule: returns how many values to cut from the start, so that the mean of the
 * rest has the smallest error. */
size_t statistics_mser(const double *values, size_t count, size_t batch) {
    CHECK(batch >= 1);
    size_t batches = count / batch;
    size_t last_quarter = batches - batches / 4;
    size_t best = 0;
    double error_min = (double)INFINITY;

    /* `mean` and `squares` cover the batches after the current cut. They are updated by Welford's method. */
    double mean = 0, squares = 0;
    for (size_t kept = 1; kept <= batches; kept++) {
        size_t first = batches - kept;
        double value = statistics_mean(values + first * batch, batch);
        double deviation = value - mean;
        mean += deviation / (double)kept;
        squares += deviation * (value - mean);

        double error = squares / ((double)kept * (double)kept);
        /* A cut in the last quarter leaves so few batches that they may agree by chance. */
        if (first < last_quarter && error <= error_min) {
            error_min = error;
            best = first;
        }
    }
    return best * batch;
}

/* The half-width that the difference of the means would have if the runs were not paired. */
static double unpaired_half_width(const double *values, const double *base, size_t count) {
    if (count < 2) {
        return (double)NAN;
    }
    double sd = statistics_sd(values, count);
    double base_sd = statistics_sd(base, count);
    return statistics_t95(2 * count - 2) * sqrt((sd * sd + base_sd * base_sd) / (double)count);
}

struct statistics_pair statistics_compare(const double *values, const double *base, size_t count) {
    struct statistics_pair pair = {.ratio = (double)NAN, .ratio_ci95 = (double)NAN, .narrower = (double)NAN};
    double base_mean = statistics_mean(base, count);
    if (fabs(base_mean) > 0) {
        pair.ratio = statistics_mean(values, count) / base_mean;
    }

    /* The residuals give the ratio's confidence interval (the delta method). */
    double *differences = mem_new(count, sizeof *differences);
    double *residuals = mem_new(count, sizeof *residuals);
    for (size_t i = 0; i < count; i++) {
        differences[i] = values[i] - base[i];
        residuals[i] = (values[i] - pair.ratio * base[i]) / base_mean;
    }

    pair.difference = statistics_mean(differences, count);
    pair.difference_ci95 = statistics_half_width95(differences, count);
    if (!isnan(pair.ratio)) {
        pair.ratio_ci95 = statistics_half_width95(residuals, count);
    }
    if (pair.difference_ci95 > 0) {
        pair.narrower = unpaired_half_width(values, base, count) / pair.difference_ci95;
    }

    mem_free(differences);
    mem_free(residuals);
    return pair;
}

static bool are_positive(const double *values, size_t count) {
    for (size_t i = 0; i < count; i++) {
        if (!isfinite(values[i]) || values[i] <= 0) {
            return false;
        }
    }
    return true;
}

struct statistics_ratio statistics_ratio_of(const double *values, const double *base, size_t count, size_t intervals) {
    struct statistics_pair pair = statistics_compare(values, base, count);
    if (count < 2 || isnan(pair.ratio)) {
        return (struct statistics_ratio){pair.ratio, (double)NAN, (double)NAN};
    }

    double widening = statistics_t95_of_all(count - 1, intervals) / statistics_t95(count - 1);
    if (!are_positive(values, count) || !are_positive(base, count)) {
        double reach = widening * pair.ratio_ci95;
        return (struct statistics_ratio){pair.ratio, fmax(0, pair.ratio - reach), pair.ratio + reach};
    }

    double *logarithms = mem_new(count, sizeof *logarithms);
    for (size_t i = 0; i < count; i++) {
        logarithms[i] = exact_log(values[i] / base[i]);
    }
    double mean = statistics_mean(logarithms, count);
    double half_width = widening * statistics_half_width95(logarithms, count);
    mem_free(logarithms);
    return (struct statistics_ratio){exact_exp(mean), exact_exp(mean - half_width), exact_exp(mean + half_width)};
}

double statistics_share_of_precision(double precision) { return precision / (1 + precision); }

double statistics_replications(double mean, double half_width, size_t replications, double share) {
    double wanted = share * fabs(mean);
    double factor = half_width / wanted;
    return wanted > 0 ? ceil((double)replications * factor * factor) : (double)INFINITY;
}

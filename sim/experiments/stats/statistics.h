/* statistics.h - means, standard deviations and confidence intervals over replications.
 *
 * Replications are independent, so Student's t applies to their means (Law, Simulation Modeling and Analysis, ch.
 * 9). GSL computes the t quantile with libm, whose last bit differs between machines. So the quantile is rounded to
 * 12 significant digits. All later steps are plain IEEE arithmetic and give identical results everywhere. */
#ifndef CCSIM_EXPERIMENTS_STATS_STATISTICS_H
#define CCSIM_EXPERIMENTS_STATS_STATISTICS_H

#include <stddef.h>

/* Returns the mean, or NaN if `count` is 0. */
double statistics_mean(const double *values, size_t count);

/* The sample's standard deviation (divisor count - 1); not-a-number for fewer than two values. */
double statistics_sd(const double *values, size_t count);

/* Returns the 97.5% quantile of Student's t. `degrees` is the number of degrees of freedom, at least 1. */
double statistics_t95(size_t degrees);

/* Half the width of the 95% confidence interval of the mean; not-a-number for fewer than two values. */
double statistics_half_width95(const double *values, size_t count);

/* Returns the correlation of each value with the next (lag 1). For independent values it is about -1/count +-
 * 2/sqrt(count). Returns NaN if there are fewer than three values or all are equal. */
double statistics_lag1(const double *values, size_t count);

/* Returns how many initial values to discard as warm-up, by MSER (White, Cobb, Spratt, Proceedings of WSC 2000). The
 * values are averaged in groups of `batch`. The result is the earliest cut that minimises the standard error of the
 * remaining groups. The last quarter is excluded, because a few values may agree by chance. A result beyond count /
 * 2 means that the series is too short. */
size_t statistics_mser(const double *values, size_t count, size_t batch);

/* A comparison of two means over paired runs with the same random numbers. `narrower` is the half-width of the
 * unpaired difference (2 count - 2 degrees of freedom) divided by that of the paired difference. `ratio` is the
 * ratio of the means, with an interval from linearised residuals (Cochran, Sampling Techniques, ch. 6). Half-widths
 * are NaN for fewer than two pairs. */
struct statistics_pair {
    double difference, difference_ci95, ratio, ratio_ci95, narrower;
};
struct statistics_pair statistics_compare(const double *values, const double *base, size_t count);

/* The ratio of paired values, with an interval from the logarithms of their ratios. So the interval never includes a
 * negative ratio. If a value is 0, the ratio is that of statistics_compare. `intervals` is as in statistics_t95_of_all.
 * Both ends are NaN for fewer than two pairs. */
struct statistics_ratio {
    double ratio, low, high;
};
struct statistics_ratio statistics_ratio_of(const double *values, const double *base, size_t count, size_t intervals);

/* The largest half-width that meets the relative precision g, as a share of the estimated mean. It is g / (1 + g), which
 * limits the error to g of the true mean (Law, Simulation Modeling and Analysis, 9.4). */
double statistics_share_of_precision(double precision);
/* Estimates the replications that narrow the half-width to `share` of the mean. Returns infinity if the mean is 0. */
double statistics_replications(double mean, double half_width, size_t replications, double share);

/* Rounds `value` to `digits` significant decimal digits (1 to 17). */
double statistics_round(double value, int digits);

/* Like statistics_t95, for several intervals that are to hold together with 95% confidence. */
double statistics_t95_of_all(size_t degrees, size_t intervals);

#endif

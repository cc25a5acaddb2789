/* usl.h - fits the universal scalability law to a sweep (Gunther, Guerrilla Capacity Planning, 2007).
 *
 *     X(N) = c N / (1 + a (N - 1) + b N (N - 1))
 *
 * X is the throughput of N clients or CPUs. c is the throughput of one, a is the contention (Amdahl's serial share),
 * and b is the cost of pairwise interference. With b = 0, X levels off at c / a. With b > 0, it peaks at N = sqrt((1
 * - a) / b).
 *
 * Not every system has this shape: optimistic control rises up to the number of CPUs and then drops. usl_misses
 * finds the points where the fit is poor. The fit is valid only within the measured range of N. */
#ifndef CCSIM_EXPERIMENTS_STATS_USL_H
#define CCSIM_EXPERIMENTS_STATS_USL_H

#include <stddef.h>

struct usl_point {
    double n, throughput; /* n >= 1, all different */
};

struct usl {
    double a, b, c;
    double a_error, b_error, c_error; /* standard errors */
    double n_min, n_max;              /* the range of n that was measured */
    double miss_max;                  /* the largest |measured - fitted| / measured */
};

enum { USL_POINTS_MIN = 5 };
#define USL_TOLERANCE .05 /* the largest relative error at which the fit holds at a point */

/* Fits the law by least squares (Levenberg-Marquardt). Returns false if there are too few points or the fit does not
 * converge. */
bool usl_fit(const struct usl_point *points, size_t count, struct usl *fit);

double usl_at(const struct usl *fit, double n);

/* Returns true if the fit's relative error at the point exceeds USL_TOLERANCE. */
bool usl_misses(const struct usl *fit, const struct usl_point *point);

/* Sets *n to the peak of the fitted curve. Returns false if the peak is outside the measured range, if the fit
 * misses a point next to it, or if b does not exceed twice its standard error. */
bool usl_peak(const struct usl *fit, const struct usl_point *points, size_t count, double *n);

#endif

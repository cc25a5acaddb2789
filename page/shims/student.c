/* student.c - replaces GSL's quantile of Student's t, for whole degrees of freedom. The distribution function is then
 * a finite series (Abramowitz and Stegun, 26.7.3 and 26.7.4), which Newton's method inverts. */
#include <gsl/gsl_cdf.h>
#include <math.h>

/* The probability of |T| < t. */
static double within(double t, int n) {
    double angle = atan(t / sqrt(n));
    double cos_squared = 1 / (1 + t * t / n);
    bool is_even = n % 2 == 0;

    double sum = 0;
    double term = is_even ? 1 : sqrt(cos_squared);
    for (int k = is_even ? 2 : 3; k <= n; k += 2) {
        sum += term;
        term *= cos_squared * (k - 1) / k;
    }

    if (is_even) {
        return sin(angle) * sum;
    }
    return 2 / M_PI * (angle + sin(angle) * sum);
}

static double density(double t, int n) {
    return exp(lgamma((n + 1) / 2.0) - lgamma(n / 2.0) - (n + 1) / 2.0 * log1p(t * t / n)) / sqrt(M_PI * n);
}

double gsl_cdf_tdist_Pinv(double P, double nu) {
    int n = (int)nu;
    double t = 1;
    for (int i = 0; i < 60; i++) {
        double step = (within(t, n) - (2 * P - 1)) / (2 * density(t, n));
        t -= step;
        if (fabs(step) < 1e-15 * t) {
            break;
        }
    }
    return t;
}

/* usl.c - fits the universal scalability law. The initial guess comes from linear least squares, because
 * N / X = (1 + a (N - 1) + b N (N - 1)) / c is linear in 1/c, a/c and b/c. */
#include "sim/experiments/stats/usl.h"

#include <gsl/gsl_blas.h>
#include <gsl/gsl_errno.h>
#include <gsl/gsl_multifit.h>
#include <gsl/gsl_multifit_nlinear.h>
#include <math.h>

enum { PARAMETER_A, PARAMETER_B, PARAMETER_C, PARAMETERS };
enum { STEPS_MAX = 200 };

struct sample {
    const struct usl_point *points;
    size_t count;
};

static double denominator(double a, double b, double n) { return 1 + a * (n - 1) + b * n * (n - 1); }

static struct usl law_of(const gsl_vector *parameters) {
    return (struct usl){.a = gsl_vector_get(parameters, PARAMETER_A),
                        .b = gsl_vector_get(parameters, PARAMETER_B),
                        .c = gsl_vector_get(parameters, PARAMETER_C)};
}

static int residuals(const gsl_vector *at, void *data, gsl_vector *out) {
    const struct sample *sample = data;
    struct usl law = law_of(at);
    for (size_t i = 0; i < sample->count; i++) {
        const struct usl_point *point = &sample->points[i];
        gsl_vector_set(out, i, usl_at(&law, point->n) - point->throughput);
    }
    return GSL_SUCCESS;
}

static int derivatives(const gsl_vector *at, void *data, gsl_matrix *out) {
    const struct sample *sample = data;
    struct usl law = law_of(at);
    for (size_t i = 0; i < sample->count; i++) {
        double n = sample->points[i].n;
        double divisor = denominator(law.a, law.b, n);
        double slope = -law.c * n / (divisor * divisor); /* the derivative by the divisor */
        gsl_matrix_set(out, i, PARAMETER_A, slope * (n - 1));
        gsl_matrix_set(out, i, PARAMETER_B, slope * n * (n - 1));
        gsl_matrix_set(out, i, PARAMETER_C, n / divisor);
    }
    return GSL_SUCCESS;
}

/* Computes the initial guess by a linear fit, and returns whether it is usable. For N clients and the throughput X,
 * the law is N/X = 1/c + (a/c)(N - 1) + (b/c)N(N - 1). Each equation is multiplied by X/N, so that its left side is
 * 1 and relative errors of X count equally. */
static bool make_initial_guess(const struct sample *sample, gsl_vector *guess) {
    enum { ONE_BY_C, A_BY_C, B_BY_C }; /* the unknowns of the linear fit */
    gsl_matrix *rows = gsl_matrix_alloc(sample->count, PARAMETERS);
    gsl_vector *ones = gsl_vector_alloc(sample->count);
    for (size_t i = 0; i < sample->count; i++) {
        double n = sample->points[i].n;
        double weight = sample->points[i].throughput / n;
        gsl_matrix_set(rows, i, ONE_BY_C, weight);
        gsl_matrix_set(rows, i, A_BY_C, weight * (n - 1));
        gsl_matrix_set(rows, i, B_BY_C, weight * n * (n - 1));
        gsl_vector_set(ones, i, 1);
    }

    gsl_vector *found = gsl_vector_alloc(PARAMETERS);
    gsl_matrix *covariance = gsl_matrix_alloc(PARAMETERS, PARAMETERS);
    gsl_multifit_linear_workspace *work = gsl_multifit_linear_alloc(sample->count, PARAMETERS);
    double squares;
    int status = gsl_multifit_linear(rows, ones, found, covariance, &squares, work);

    double one_by_c = gsl_vector_get(found, ONE_BY_C);
    bool good = status == GSL_SUCCESS && isfinite(one_by_c) && one_by_c > 0;
    if (good) {
        gsl_vector_set(guess, PARAMETER_A, gsl_vector_get(found, A_BY_C) / one_by_c);
        gsl_vector_set(guess, PARAMETER_B, gsl_vector_get(found, B_BY_C) / one_by_c);
        gsl_vector_set(guess, PARAMETER_C, 1 / one_by_c);
    }

    gsl_multifit_linear_free(work);
    gsl_vector_free(ones);
    gsl_vector_free(found);
    gsl_matrix_free(rows);
    gsl_matrix_free(covariance);
    return good;
}

static void read_fit(gsl_multifit_nlinear_workspace *work, const struct sample *sample, struct usl *fit) {
    *fit = law_of(gsl_multifit_nlinear_position(work));

    const gsl_vector *residual = gsl_multifit_nlinear_residual(work);
    double squares;
    gsl_blas_ddot(residual, residual, &squares);
    double variance = squares / (double)(sample->count - PARAMETERS);

    gsl_matrix *covariance = gsl_matrix_alloc(PARAMETERS, PARAMETERS);
    const double rank_tolerance = 0; /* drop only columns that are exactly dependent */
    gsl_multifit_nlinear_covar(gsl_multifit_nlinear_jac(work), rank_tolerance, covariance);
    fit->a_error = sqrt(variance * gsl_matrix_get(covariance, PARAMETER_A, PARAMETER_A));
    fit->b_error = sqrt(variance * gsl_matrix_get(covariance, PARAMETER_B, PARAMETER_B));
    fit->c_error = sqrt(variance * gsl_matrix_get(covariance, PARAMETER_C, PARAMETER_C));
    gsl_matrix_free(covariance);

    fit->n_min = sample->points[0].n;
    fit->n_max = sample->points[0].n;
    for (size_t i = 0; i < sample->count; i++) {
        const struct usl_point *point = &sample->points[i];
        double miss = fabs(usl_at(fit, point->n) / point->throughput - 1);
        fit->miss_max = fmax(fit->miss_max, miss);
        fit->n_min = fmin(fit->n_min, point->n);
        fit->n_max = fmax(fit->n_max, point->n);
    }
}

static bool refine_guess(const struct sample *sample, gsl_vector *guess, struct usl *fit) {
    gsl_multifit_nlinear_parameters parameters = gsl_multifit_nlinear_default_parameters();
    gsl_multifit_nlinear_workspace *work =
        gsl_multifit_nlinear_alloc(gsl_multifit_nlinear_trust, &parameters, sample->count, PARAMETERS);
    struct sample data = *sample; /* GSL takes no const pointer */
    gsl_multifit_nlinear_fdf system = {
        .f = residuals, .df = derivatives, .n = sample->count, .p = PARAMETERS, .params = &data};

    int stop_reason = GSL_SUCCESS;
    int status = gsl_multifit_nlinear_init(guess, &system, work);
    if (status == GSL_SUCCESS) {
        const double step_tolerance = 1e-10;
        const double gradient_tolerance = 1e-10;
        const double residual_tolerance = 0;
        status = gsl_multifit_nlinear_driver(STEPS_MAX, step_tolerance, gradient_tolerance, residual_tolerance,
                                             /* no callback */ NULL, NULL, &stop_reason, work);
    }

    bool good = false;
    if (status == GSL_SUCCESS || stop_reason == GSL_ENOPROG) { /* GSL_ENOPROG: the guess cannot be improved */
        read_fit(work, sample, fit);
        bool is_finite = isfinite(fit->a) && isfinite(fit->b) && isfinite(fit->miss_max);
        good = is_finite && fit->c > 0;
    }
    gsl_multifit_nlinear_free(work);
    return good;
}

bool usl_fit(const struct usl_point *points, size_t count, struct usl *fit) {
    for (size_t i = 0; i < count; i++) {
        bool is_usable = points[i].n >= 1 && points[i].throughput > 0;
        if (!is_usable) {
            return false;
        }
    }
    if (count < USL_POINTS_MIN) {
        return false;
    }

    /* GSL's default handler aborts the program. */
    gsl_error_handler_t *previous_handler = gsl_set_error_handler_off();
    struct sample sample = {points, count};
    gsl_vector *guess = gsl_vector_alloc(PARAMETERS);
    bool good = make_initial_guess(&sample, guess);
    if (good) {
        good = refine_guess(&sample, guess, fit);
    }

    gsl_vector_free(guess);
    gsl_set_error_handler(previous_handler);
    return good;
}

double usl_at(const struct usl *fit, double n) { return fit->c * n / denominator(fit->a, fit->b, n); }

bool usl_misses(const struct usl *fit, const struct usl_point *point) {
    return fabs(usl_at(fit, point->n) - point->throughput) > USL_TOLERANCE * point->throughput;
}

/* Sets `*n` to the load at which the fitted curve peaks. Returns true only if the measured points on both sides
 * confirm the curve. */
bool usl_peak(const struct usl *fit, const struct usl_point *points, size_t count, double *n) {
    /* The curve falls again only if the interference b is significantly above 0, and rises first only if the
     * contention a is below 1. */
    bool has_peak = fit->b > 2 * fit->b_error && fit->a < 1;
    if (!has_peak) {
        return false;
    }
    *n = sqrt((1 - fit->a) / fit->b);

    /* Find the nearest measured point on each side of the peak. */
    const struct usl_point *below = NULL, *above = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct usl_point *point = &points[i];
        bool is_higher = below == NULL || point->n > below->n;
        if (point->n <= *n && is_higher) {
            below = point;
        }
        bool is_lower = above == NULL || point->n < above->n;
        if (point->n >= *n && is_lower) {
            above = point;
        }
    }

    if (below == NULL || above == NULL) {
        return false;
    }
    return !usl_misses(fit, below) && !usl_misses(fit, above);
}

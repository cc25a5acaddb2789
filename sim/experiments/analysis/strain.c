#include "sim/experiments/analysis/strain.h"

#include <math.h>

#include "sim/core/base/random/random.h"
#include "sim/experiments/stats/statistics.h"

#define UNSEEN 3 /* the rule of three: runs without an event still allow this many, at 95% confidence */
#define TESTS  2 /* the interval is tested after each round of runs, so it is widened as for two tests */

static constexpr double NORMAL_QUANTILE = 2.24; /* at 1 - 0.025 / TESTS, the confidence of Student's bound */

void strain_add(struct strain_sums *sums, double used, double allowed) {
    sums->used += used;
    sums->allowed += allowed;
    sums->used_squares += used * used;
    sums->products += used * allowed;
    sums->allowed_squares += allowed * allowed;
}

/* Returns the number of equal events, such as crowds of late answers, whose count would have the strain's relative error. */
static double events_of(double middle, double error) { return middle * middle / (error * error); }

bool strain_rests_on_few_events(const struct strain *strain) {
    return events_of(strain->middle, strain->error) < UNSEEN;
}

/* The upper bound of a Poisson count is a quantile of the gamma distribution with one further event. This is Wilson and
 * Hilferty's formula for it. */
static double most_events(double seen) {
    double shape = seen + 1;
    double root = 1 - 1 / (9 * shape) + NORMAL_QUANTILE / (3 * sqrt(shape));
    return shape * root * root * root;
}

/* This is Student's interval for a ratio (Cochran, Sampling Techniques, ch. 6). Runs of unequal size count as fewer. */
struct strain strain_of(const struct strain_sums *sums, bool counts_events) {
    double middle = sums->used / sums->allowed;
    double runs = round(sums->allowed * sums->allowed / sums->allowed_squares);
    if (isnan(runs) || runs < 2) {
        return (struct strain){.middle = middle, .high = (double)INFINITY, .error = (double)INFINITY};
    }

    double squares = sums->used_squares - 2 * middle * sums->products + middle * middle * sums->allowed_squares;
    double error = sqrt(fmax(squares, 0) * runs / (runs - 1)) / sums->allowed;
    double half_width = statistics_t95_of_all((size_t)runs - 1, TESTS) * error;
    if (!counts_events) {
        return (struct strain){middle, middle - half_width, middle + half_width, error};
    }

    /* Counts of rare events are skewed, so their interval is that of the logarithm. */
    double factor = middle > 0 ? exact_exp(half_width / middle) : 1;
    double high = middle * factor;

    /* For a single event, that bound is at least 9 times the value, and for a few runs far more. The bound of a count is 6.4
     * times the value. But it takes the error as exact, so Student's bound remains the least. */
    if (middle > 0 && error > 0) {
        double events = events_of(middle, error);
        double count_high = middle * most_events(events) / events;
        high = fmin(high, fmax(count_high, middle + half_width));
    }
    return (struct strain){middle, middle / factor, high + UNSEEN / sums->allowed, error};
}

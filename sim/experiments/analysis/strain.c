#include "sim/experiments/analysis/strain.h"

#include <math.h>

#include "sim/core/base/random/random.h"
#include "sim/experiments/stats/statistics.h"

#define UNSEEN 3 /* the rule of three: runs without an event still allow this many, at 95% confidence */
#define TESTS  2 /* the interval is tested after each round of runs, so it is widened as for two tests */

void strain_add(struct strain_sums *sums, double used, double allowed) {
    sums->used += used;
    sums->allowed += allowed;
    sums->used_squares += used * used;
    sums->products += used * allowed;
    sums->allowed_squares += allowed * allowed;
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
    return (struct strain){middle, middle / factor, middle * factor + UNSEEN / sums->allowed, error};
}

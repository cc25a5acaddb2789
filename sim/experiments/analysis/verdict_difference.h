/* verdict_difference.h - the change of a metric from the baseline to another version, with its interval.
 *
 * With several points, some 95% interval would often miss by chance. The same holds if pairs are added until an interval
 * decides. So each is widened until all hold together with 95% confidence (Bonferroni's correction). */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_DIFFERENCE_H
#define CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_DIFFERENCE_H

#include "sim/experiments/analysis/verdict_work.h"

#define VERDICT_NEGLIGIBLE 0.02 /* convention: no pairs are added to find a smaller change */

struct verdict_difference {
    const char *metric, *label;
    bool is_of_response; /* otherwise it is a difference in throughput */
    size_t pairs;
    double mean, base_mean;
    double change, low,
        high;      /* with its interval, as shares of the baseline's value. Infinite if the baseline only aborts */
    bool is_short; /* the runs were short for their transactions, so more pairs would not help */
    bool has_unequal_overloads; /* both versions are overloaded, and their runs differ in length */
    bool has_equal_runs;        /* each simulated pair has exactly the same results */
    /* If only one version has overloaded runs, and they hide the change: their number. Otherwise both are 0. */
    size_t overloads, base_overloads;
};

static inline double verdict_loss(const struct verdict_difference *difference) {
    return difference->is_of_response ? difference->change : -difference->change;
}

static inline double verdict_least_loss(const struct verdict_difference *difference) {
    return difference->is_of_response ? difference->low : -difference->high;
}

static inline double verdict_most_loss(const struct verdict_difference *difference) {
    return difference->is_of_response ? difference->high : -difference->low;
}

/* Whether a higher value of the metric is a loss. */
bool verdict_is_of_time(const char *metric);
size_t verdict_count_comparisons(const struct experiment *experiment);

/* Compares two points by the metric that shows their speed best. */
struct verdict_difference verdict_difference_at(const struct verdict_state *verdict, size_t number, size_t base,
                                                const struct verdict_work *work);
/* Compares two points by a given metric of one transaction type, or of all if `type` is empty. The change is unknown if a
 * version lacks the type, or has too few transactions for the percentile. The result has no label. */
struct verdict_difference verdict_difference_of_type(const struct verdict_state *verdict, size_t number, size_t base,
                                                     const char *type, const char *metric);

/* Adds "throughput 80/s against 100/s". */
void verdict_add_means(const struct verdict_difference *difference, struct text *out);
/* Sets the fields change, half_width, low and high. */
void verdict_set_change(const struct verdict_difference *difference, json_t *object);

#endif

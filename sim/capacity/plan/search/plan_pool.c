#include "sim/capacity/plan/search/plan_pool.h"

#include <math.h>

#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/capacity/plan/search/edge_search.h"
#include "sim/capacity/plan/search/plan_probe.h"

#define EQUAL         .99 /* a throughput of at least this share of the best counts as equally good */
#define ROUGHLY_EQUAL .9  /* the same for the short runs of a rough plan */
#define CLOSE         1.1 /* the peak is not sought between two sizes that are within this ratio */

bool value_summary_equals_peak(const struct value_summary *summary, const struct value_summary *peak) {
    double noise = 2 * sqrt(summary->error * summary->error + peak->error * peak->error);
    return summary->throughput >= fmin(EQUAL * peak->throughput, peak->throughput - noise);
}

/* Returns the smallest size that meets the objectives with the throughput `enough`. If there is none, returns the
 * size that meets them with the most throughput. */
static struct value_summary pick_pool(const struct plan *plan, const struct answer *answer, double enough) {
    struct value_summary best = {.value = answer->value, .throughput = -1}; /* any candidate beats it */
    for (size_t i = 0; i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
        if (!plan_represents_tried_value(plan, answer->point, probe)) {
            continue;
        }
        struct value_summary candidate = plan_summary_at(plan, answer->point, probe->value);
        if (!candidate.met) {
            continue;
        }

        /* Throughput above `enough` does not count, so all pools that reach it tie. */
        double gain = fmin(candidate.throughput, enough) - fmin(best.throughput, enough);
        bool is_smaller_tie = gain == 0 && candidate.value < best.value;
        if (gain > 0 || is_smaller_tie) {
            best = candidate;
        }
    }
    return best;
}

/* Returns the size halfway to the nearest tried size on one side, or 0 if that size is within `ratio`. */
static double halfway(const struct plan *plan, size_t point, double size, enum edge_side side, double ratio) {
    double gap = (double)INFINITY;
    for (size_t i = 0; i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
        double distance = side == EDGE_UPPER ? probe->value - size : size - probe->value;
        if (distance > 0 && distance < gap && plan_represents_tried_value(plan, point, probe)) {
            gap = distance;
        }
    }

    double tolerated_gap = fmax(1, size * (ratio - 1));
    if (isinf(gap) || gap <= tolerated_gap) {
        return 0;
    }
    return side == EDGE_UPPER ? floor(size + gap / 2) : floor(size - gap / 2);
}

double plan_best_pool(const struct plan *plan, const struct answer *answer) {
    struct value_summary peak = pick_pool(plan, answer, (double)INFINITY);
    double equal = plan_is_rough(plan) ? ROUGHLY_EQUAL : EQUAL;
    return pick_pool(plan, answer, equal * peak.throughput).value;
}

bool plan_size_pool(struct plan *plan, struct answer *answer) {
    struct value_summary peak = pick_pool(plan, answer, (double)INFINITY);
    answer->value = plan_best_pool(plan, answer);

    /* First locate the peak roughly, and then the smallest equally good size exactly. */
    double next = halfway(plan, answer->point, peak.value, EDGE_UPPER, CLOSE);
    if (next == 0) {
        next = halfway(plan, answer->point, peak.value, EDGE_LOWER, CLOSE);
    }
    if (next == 0) {
        next = halfway(plan, answer->point, answer->value, EDGE_LOWER, 1);
    }
    if (next == 0) {
        return false;
    }

    plan_request_replications(plan, answer->point, next);
    return true;
}

/* planner_pool.c - finds the smallest pool that has the best throughput and meets the objectives.
 *
 * The search compares means over all replications. It bisects on both sides of the best size so far. Then it bisects
 * below the smallest size whose throughput is as good. */
#include <math.h>

#include "sim/capacity/plan/planner_private.h"

#define EQUAL .99 /* a throughput of at least this share of the best counts as equally good */
#define CLOSE 1.1 /* the peak is not sought between two sizes that are within this ratio */

bool value_summary_equals_peak(const struct value_summary *summary, const struct value_summary *peak) {
    double noise = 2 * sqrt(summary->error * summary->error + peak->error * peak->error);
    return summary->throughput >= fmin(EQUAL * peak->throughput, peak->throughput - noise);
}

/* Returns the smallest size that meets the objectives with the throughput `enough`. If there is none, returns the
 * size that meets them with the most throughput. */
static struct value_summary pick(const struct plan *plan, const struct answer *answer, double enough) {
    struct value_summary best = {.value = answer->value, .throughput = -1};
    for (size_t i = 0; i < plan->probes.count; i++) {
        if (plan_is_tried(plan, answer->point, &plan->probes.items[i])) {
            struct value_summary summary = plan_summary_at(plan, answer->point, plan->probes.items[i].value);
            double gain = fmin(summary.throughput, enough) - fmin(best.throughput, enough);
            best = summary.met && (gain > 0 || (gain == 0 && summary.value < best.value)) ? summary : best;
        }
    }
    return best;
}

/* Returns the size halfway to the nearest tried size on one side, or 0 if that size is within `ratio`. */
static double halfway(const struct plan *plan, size_t point, double size, bool up, double ratio) {
    double gap = (double)INFINITY;
    for (size_t i = 0; i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
        double distance = up ? probe->value - size : size - probe->value;
        gap = distance > 0 && distance < gap && plan_is_tried(plan, point, probe) ? distance : gap;
    }
    return isinf(gap) || gap <= fmax(1, size * (ratio - 1)) ? 0 : floor(size + (up ? gap : -gap) / 2);
}

bool plan_size_pool(struct plan *plan, struct answer *answer) {
    struct value_summary peak = pick(plan, answer, (double)INFINITY);
    answer->value = pick(plan, answer, EQUAL * peak.throughput).value;
    double next = halfway(plan, answer->point, peak.value, true, CLOSE);
    next = next > 0 ? next : halfway(plan, answer->point, peak.value, false, CLOSE);
    next = next > 0 ? next : halfway(plan, answer->point, answer->value, false, 1);
    if (next > 0) {
        plan_ask_all(plan, answer->point, next);
    }
    return next > 0;
}

#include "sim/capacity/plan/answer/plan_effect.h"

#include <math.h>

#include "sim/experiments/stats/metrics.h"

#define HARM_MIN 0.01 /* the metric changes by 2% */
enum { TIES_MAX = 2 };

double plan_effect_harm(double before, double after, bool is_lower_better) {
    if (isnan(before) || after == before) {
        return 0;
    }
    if (isnan(after)) {
        return 1;
    }
    double rise = (after - before) / (fabs(after) + fabs(before));
    return is_lower_better ? rise : -rise;
}

bool plan_effect_is_on_waits(const struct objective *binding, const struct answer *answer) {
    const double far_factor = 10;
    const double queue_min = 0.25; /* the mean queue of a lock that is half busy (M/D/1) */
    bool is_far_below = binding->below && far_factor * answer->metrics[binding->slot] < binding->limit;
    bool has_queue = answer->metrics[metric_number("blocked_mean")] > queue_min;
    return answer->saturation == SATURATION_LOCK || (is_far_below && has_queue);
}

size_t plan_effect_count_deciding(const struct plan *plan, const struct answer *answer) {
    /* If deadlocks stall the system, their random number outweighs any cost. */
    if (plan->effects.count == 0 || plan_is_rough(plan) || answer->stalls_itself) {
        return 0;
    }

    /* Only noise lets a higher cost help, so the largest such gain shows its size. */
    const struct effect *effects = plan->effects.items;
    double noise = fmax(-effects[plan->effects.count - 1].harm, 0);
    if (effects[0].harm < HARM_MIN + 2 * noise) {
        return 0;
    }

    /* All costs that cause an overload have the same harm. */
    size_t ties = 1;
    while (ties < plan->effects.count && effects[ties].harm == effects[0].harm) {
        ties++;
    }
    return ties <= TIES_MAX ? ties : 0;
}

#include "sim/capacity/plan/search/plan_retest.h"

#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/capacity/plan/search/plan_probe.h"

enum { RETESTS_MAX = 3 }; /* for one answer. Any further miss stays on the curve, with its short probes */

void plan_retest_request(struct plan *plan, const struct answer *answer) {
    /* The probes of such a plan are already as long as its check. */
    if (plan->needs_fixed_length || plan_load_change(plan, answer->point).kind != LOAD_CONSTANT) {
        return;
    }

    struct plan_curve curve = plan_curve_reported(plan, answer);
    size_t retests = 0;
    for (size_t k = 0; k < curve.count; k++) {
        /* The safest values come first, because their misses contradict the answer most. */
        double value = plan_wants_min(plan) ? curve.values[curve.count - 1 - k] : curve.values[k];
        bool is_planned = value == plan_planned_value(plan, answer); /* its metrics must not depend on the curve */
        if (!plan_is_on_safe_side(plan, answer, value) || (retests >= RETESTS_MAX && !is_planned)) {
            continue;
        }

        struct value_summary summary = plan_summary_at(plan, answer->point, value);
        if (!summary.met && !summary.failed) {
            plan_request_again(
                plan, (struct probe){.point = answer->point, .value = value, .is_long = true, .is_retest = true});
            retests++;
        }
    }
}

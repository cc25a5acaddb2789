#include "sim/capacity/plan/answer/plan_unseen.h"

#include "sim/capacity/plan/answer/plan_key.h"
#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/capacity/plan/answer/plan_result.h"
#include "sim/experiments/analysis/check.h"

/* The runs of the final check count. The short probes count only for an answer without such a check. */
static struct sightings sightings_of_answer(const struct plan *plan) {
    if (plan->request->server != NULL) {
        return plan->readings.items[plan->confirm.check].outcome.sightings;
    }

    const struct answer *best = plan_best(plan);
    struct sightings sum = {0};
    for (size_t i = 0; i < plan->probes.count; i++) {
        const struct probe *probe = &plan->probes.items[i];
        bool counts = probe->is_check || best->passed_check != best->value;
        if (probe->point == best->point && probe->value == best->value && counts) {
            sightings_add(&sum, probe->outcome.sightings);
        }
    }
    return sum;
}

static struct unseen unseen_for(const struct plan *plan, const struct objective *objective,
                                const struct run_spec *spec) {
    const char *type = plan_rare_type(plan);
    if (type[0] != '\0' && check_needs_all_types(objective)) {
        if (plan->request->server != NULL || !check_ignores_type(objective, spec, type)) {
            return unseen_of(UNSEEN_TYPE, "%s hardly ran", type);
        }
    }
    return sightings_find_unseen(sightings_of_answer(plan), objective, spec);
}

struct unseen plan_unseen(const struct plan *plan) {
    struct unseen unseen = {0};
    if (plan_result(plan) <= 0) {
        return unseen;
    }

    struct point point;
    size_t number = plan->request->server != NULL ? 0 : plan_best(plan)->point;
    bool has_point = plan_point(plan, number, plan_result(plan), &point);
    for (size_t i = 0; has_point && i < plan->request->objective_count && unseen.kind == UNSEEN_NOTHING; i++) {
        unseen = unseen_for(plan, &plan->request->objectives[i], &point.spec);
    }
    point_free(&point);
    return unseen;
}

bool plan_unseen_add(const struct plan *plan, struct text *reason) {
    struct unseen unseen = plan_unseen(plan);
    enum verdict_result result = VERDICT_MET;
    return unseen_overrule(&unseen, &result, reason);
}

bool plan_is_confirmed(const struct plan *plan) {
    return plan->confirm.value > 0 && plan_unseen(plan).kind == UNSEEN_NOTHING;
}

const char *plan_unseen_lead(const struct plan *plan) {
    return plan_unseen(plan).kind == UNSEEN_NOTHING ? "Plan for " : "The plan is undecided: the runs suggest ";
}

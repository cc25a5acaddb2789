#include "sim/capacity/plan/search/plan_overload.h"

#include "sim/capacity/plan/answer/plan_lookup.h"
#include "sim/capacity/plan/search/plan_estimate.h"
#include "sim/capacity/plan/search/plan_length.h"
#include "sim/core/cc/cc.h"
#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/alone.h"

enum { CLIENTS_PER_CONNECTION = 4 };
#define NEAR_CAPACITY .9 /* if the clients get this share of the rate, the arrivals build only a small backlog */

static struct run_spec at_peak(struct run_spec spec) {
    if (spec.system.arrival_rate.count > 1) {
        spec.system.arrival_rate.period[0].per_second = demand_peak_rate(&spec) - demand_of(&spec).own_per_second;
        spec.system.arrival_rate.count = 1;
    }
    return spec;
}

bool plan_overload_can_outlast(const struct run_spec *spec) {
    struct run_spec peak = at_peak(*spec);
    return length_has_constant_load(&peak);
}

/* Clients cannot stand for arrivals that leave the queue again. */
static bool can_use_clients(const struct run_spec *spec) {
    const struct system_settings *system = &spec->system;
    return system->mpl != OPTION_UNLIMITED && system->mpl <= SYSTEM_TERMINALS_MAX / CLIENTS_PER_CONNECTION &&
           !demand_of(spec).has_own && system->client_timeout_ns == 0 && system->connection_timeout_ns == 0;
}

bool plan_overload_simulate(const struct plan *plan, const struct probe *probe, struct run_spec *spec,
                            struct run_result *result) {
    *spec = at_peak(*spec);
    if (can_use_clients(spec)) {
        struct run_spec closed = *spec;
        alone_use_clients(&closed, CLIENTS_PER_CONNECTION * spec->system.mpl);
        plan_length_simulate(plan, probe, &closed, result);

        double ended = (double)(result->commits + result->rollbacks + result->gave_up);
        bool is_pool_full =
            result->active_area_ns > NEAR_CAPACITY * 1e9 * result->sim_seconds * (double)spec->system.mpl;
        if (is_pool_full && ended < NEAR_CAPACITY * demand_peak_rate(spec) * result->sim_seconds) {
            *spec = closed;
            return true;
        }
        run_result_free(result);
    }
    plan_length_simulate(plan, probe, spec, result);
    return false;
}

void plan_overload_judge(const struct run_spec *spec, bool has_clients, struct probe_outcome *outcome) {
    outcome->keeps_up &= !has_clients;
    outcome->piles_up |= !outcome->keeps_up && outcome->mark.kind != MARK_BEHIND;

    struct bottleneck_evidence evidence = {.hotspots = &outcome->hotspots};
    bool wastes_work = plan_read_metric(outcome->metrics, "abort_rate") > PLAN_THRASHING_ABORTS ||
                       bottleneck_deadlock_share(&evidence) > 0;

    /* In the model of a database, a long queue for a lock takes time of its own. */
    bool has_slow_queue = spec->algorithm->engine != NULL && plan_read_metric(outcome->metrics, "blocked_mean") >
                                                                 plan_read_metric(outcome->metrics, "active_mean") / 2;
    outcome->collapses = !outcome->keeps_up && (wastes_work || has_slow_queue) && spec->system.mpl == OPTION_UNLIMITED;
}

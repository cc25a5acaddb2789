#include "sim/experiments/analysis/deadlock_risk.h"

#include <math.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/experiments/analysis/evidence.h"
#include "sim/experiments/analysis/stall_run.h"
#include "sim/experiments/preload/preload.h"

#define LONG_RUN_S      3600  /* convention: a run of this length shows its deadlocks without help */
#define WAITERS_MIN     0.05  /* the waits that a mean transaction would cause if it lasted one timer */
#define JAM_BACKLOG_MAX 40000 /* each arrival in the system takes up to 8 KB */
#define THINKER_RATIO   10    /* a client that thinks for this many response times is like arrivals */

static bool may_hide_deadlocks(const struct run_spec *spec, const struct run_result *calm) {
    bool is_calm =
        calm->status == RUN_OK && calm->commits > 0 && length_has_constant_load(spec) && evidence_keeps_up(spec, calm);
    return is_calm && calm->deadlock_timer_ns > 0 && calm->sim_seconds < LONG_RUN_S;
}

bool deadlock_risk_imitate(struct run_spec spec, const struct run_result *calm, struct run_result *imitation) {
    *imitation = (struct run_result){0};
    bool has_newcomers = demand_of(&spec).is_open || spec.system.think_time.takes_time;
    bool has_waiters = (double)calm->waits * (double)calm->deadlock_timer_ns > WAITERS_MIN * calm->active_area_ns;
    if (!may_hide_deadlocks(&spec, calm) || calm->sites.several || !has_newcomers || !has_waiters) {
        return false;
    }

    double timer_s = fmax((double)calm->deadlock_timer_ns / 1e9, 1);
    double jam_backlog = fmin(RARE_DEADLOCK_JAM_TIMERS * demand_peak_rate(&spec) * timer_s, JAM_BACKLOG_MAX);
    double calm_backlog = 2 * (double)(calm->live_after + demand_of(&spec).clients) + 50;
    spec.live_max = (uint64_t)(jam_backlog + calm_backlog);
    spec.imitated_deadlock_ns = calm->deadlock_timer_ns;
    spec.finds_length = spec.certify = spec.asks_hotspots = false;
    spec.warmup_ns = spec.series_ns = spec.batches = 0;
    spec.duration_ns = (int64_t)(LONG_RUN_S * 1e9);
    spec.skips_index_audit = true;
    spec.history = NULL;
    spec.trace = NULL;
    preload_simulate(&spec, imitation);

    const struct rare_deadlock_estimate *estimate = &imitation->rare_deadlocks;
    bool ends_soon = imitation->sim_seconds + estimate->omitted_s < RARE_DEADLOCK_HORIZON_S;
    return imitation->status == RUN_TOO_MANY_LIVE && estimate->has_crossings && ends_soon;
}

/* ---- The test with a stall ---- */

static bool recovers(struct run_spec spec, double stall_s, double response_s) {
    struct run_result result;
    bool has_recovered = stall_run_simulate((int64_t)(1e9 * stall_s), response_s, &spec, &result);
    run_result_free(&result);
    return has_recovered;
}

/* A stall holds back only arrivals. Clients that mostly think are like arrivals with a connection for each client. */
static void turn_thinkers_into_arrivals(struct run_spec *spec, double response_s) {
    double think_s = (double)spec->system.think_time.mean_ns / 1e9;
    if (spec->system.terminals == 0 || think_s <= THINKER_RATIO * response_s) {
        return;
    }

    int64_t clients = demand_of(spec).clients;
    if (spec->system.mpl == OPTION_UNLIMITED || spec->system.mpl > clients) {
        spec->system.mpl = clients;
    }
    double rate = (double)spec->system.terminals / (think_s + response_s);
    spec->system.arrival_rate = (struct option_profile){.count = 1, .period = {{.per_second = rate}}};
    spec->system.terminals = 0;
}

bool deadlock_risk_jams_after_stall(const struct run_spec *spec, const struct run_result *calm,
                                    const struct run_result *imitation) {
    bool is_covered = imitation->rare_deadlocks.omitted_s > 0 && !imitation->rare_deadlocks.has_shared_locks;
    if (is_covered || !may_hide_deadlocks(spec, calm)) {
        return false;
    }

    struct run_spec test = *spec;
    test.trace = NULL;
    test.history = NULL;
    double response_s = calm->response_sum_ns / 1e9 / (double)calm->commits;
    turn_thinkers_into_arrivals(&test, response_s);
    if (!demand_of(&test).is_open) {
        return false;
    }

    double rate = demand_peak_rate(&test);
    double stall_s = fmin((double)calm->deadlock_timer_ns / 1e9, (double)STALL_BURST_MAX / rate);
    uint64_t stalls = stall_run_count(STALL_ARRIVALS, stall_s * rate);
    do {
        if (stall_run_deadlocks(test, stall_s, response_s) && !recovers(test, stall_s, response_s)) {
            return true;
        }
        test.replication += DEADLOCK_RISK_RUNS;
    } while (test.replication <= stalls);
    return false;
}

#include "sim/core/exec/jam.h"

#include <math.h>
#include <sys/param.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/measure/hotspots.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/world.h"

#define SPREAD_MIN            0.5
#define DEADLOCKS_MIN         5  /* a run with this many deadlocks shows what they cause */
#define WAITS_MIN             30 /* fewer waits may share one order by chance */
#define RUSH_TIMERS           4
#define RUSH_WAITERS_MAX      2000 /* transactions of the types that wait for a second lock */
#define RUSH_TRANSACTIONS_MAX 30000

bool jam_is_watched(const struct run_spec *spec) {
    bool has_newcomers = demand_of(spec).is_open || spec->system.think_time.takes_time;
    return has_newcomers && length_has_constant_load(spec) && !length_is_sized(spec);
}

/* The part of the load that waits for a second lock. Other types, such as plain reads, do not change the risk. */
struct jam_waiters {
    double share; /* of the commits */
    double response_ns;
};

static struct jam_waiters waiters_of(const struct world *world) {
    const struct run_result *result = world->result;
    double commits = 0;
    double sum_ns = 0;
    for (size_t i = 0; i < result->type_count; i++) {
        const struct run_result *type = &result->types[i];
        if (world->wait_order.has_second_wait[i % WAIT_ORDER_TYPES]) {
            commits += (double)type->commits;
            sum_ns += (double)type->commits * (double)histogram_quantile_ns(&type->response, 0.5);
        }
    }

    if (commits == 0) {
        return (struct jam_waiters){.share = 1, .response_ns = (double)histogram_quantile_ns(&result->response, 0.5)};
    }
    return (struct jam_waiters){.share = commits / fmax((double)world->tally.commits, commits),
                                .response_ns = sum_ns / commits};
}

/* Transactions pile up until the timer ends, or until all clients wait. `spread` is the number of lock holders that each
 * blocked transaction blocks in turn during that time. */
static bool can_spread(const struct world *world, double waits) {
    if (waits == 0 || !world->watches_jam) {
        return false;
    }

    struct jam_waiters waiters = waiters_of(world);
    struct demand demand = demand_of(world->spec);
    double attempts = waiters.share * (double)world->serial;
    double piling_ns = (double)world->cc.deadlock_delay_ns;
    if (!demand.is_open) {
        piling_ns = fmin(piling_ns, (double)demand.clients * (double)world->agenda.now_ns / attempts);
    }

    double spread = waits / attempts * piling_ns / fmax(waiters.response_ns, 1);
    return spread >= SPREAD_MIN;
}

double jam_gap_ns(const struct world *world) {
    double crossings = wait_order_crossings(&world->wait_order);
    if (!can_spread(world, crossings)) {
        return 0;
    }

    /* Half of the crossings rise and half fall, and a deadlock needs one of each kind. */
    double expected = crossings * crossings / 4 / (waiters_of(world).share * (double)world->serial);
    double deadlocks = world->wait_order.deadlocks > 0 ? (double)world->wait_order.deadlocks : expected;
    return (double)world->agenda.now_ns / deadlocks;
}

bool jam_has_begun(const struct world *world) {
    const struct tally *tally = &world->tally;
    bool piles_up = (double)(tally->live - tally->live_before) > 1000 + 0.1 * (double)tally->commits;
    if (!piles_up || !world->watches_jam) {
        return false;
    }

    bool has_deadlocked = world->wait_order.deadlocks > 0 && wait_order_crossings(&world->wait_order) > 0;
    return has_deadlocked && demand_of(world->spec).is_open;
}

/* A rush has the transactions of several timers. They are no more than the run had, which bounds the work. */
static int64_t count_rush_transactions(const struct world *world) {
    double share_of_run = fmin(RUSH_TIMERS * (double)world->cc.deadlock_delay_ns / (double)world->agenda.now_ns, 1);
    double limit = fmin(RUSH_WAITERS_MAX / waiters_of(world).share, RUSH_TRANSACTIONS_MAX);
    return (int64_t)ceil(fmin(share_of_run * (double)world->serial, limit));
}

struct run_jam_suspicion jam_suspect(const struct world *world) {
    const struct wait_order *order = &world->wait_order;
    bool may_hide_crossings = order->second_waits < WAITS_MIN && can_spread(world, (double)order->second_waits);
    bool has_crossings = jam_gap_ns(world) > 0;
    uint64_t victims = order->deadlocks + world->tally.aborts_by_reason[REASON_TIMEOUT];
    if (victims >= DEADLOCKS_MIN || (!has_crossings && !may_hide_crossings)) {
        return (struct run_jam_suspicion){0};
    }

    return (struct run_jam_suspicion){.timer_ns = world->cc.deadlock_delay_ns,
                                      .rush_transactions = count_rush_transactions(world),
                                      .has_deadlocked = has_crossings && order->deadlocks > 0};
}

/* The clients start together, and a stall collects the arrivals. */
static struct run_spec rush_of(struct run_spec spec, struct run_jam_suspicion suspicion) {
    spec.finds_length = false;
    spec.certify = false;
    spec.trace = NULL;
    spec.history = NULL;
    spec.series_ns = 0;
    spec.batches = 0;
    spec.asks_hotspots = true; /* they also show a deadlock that a lock timeout ends */

    spec.system.terminals = MIN(spec.system.terminals, suspicion.rush_transactions);
    spec.system.think_time = (struct distribution){0};
    spec.system.start_within_ns = 0;
    spec.system.stall_at_ns = 0;
    spec.system.stall_ns = demand_of(&spec).is_open ? RUSH_TIMERS * suspicion.timer_ns : 0;
    spec.warmup_ns = 0;
    spec.duration_ns = spec.system.stall_ns + 3 * suspicion.timer_ns;
    spec.transactions_max = (uint64_t)(1 + suspicion.rush_transactions / MAX(demand_of(&spec).clients, 1));
    return spec;
}

/* The order of waits is only a sign of deadlocks. A load may sort its rows by another key, or lock their parent first. */
bool jam_may_be_missed(const struct run_spec *spec, struct run_jam_suspicion suspicion,
                       void (*simulate)(const struct run_spec *spec, struct run_result *result)) {
    if (suspicion.timer_ns == 0) {
        return false;
    }
    if (suspicion.has_deadlocked) {
        return true;
    }

    struct run_spec rush = rush_of(*spec, suspicion);
    struct run_result result;
    simulate(&rush, &result);
    bool has_cycle = result.hotspots != NULL && result.hotspots->deadlocked > 0;
    bool has_deadlocks = has_cycle || result.aborts_by_reason[REASON_DEADLOCK] > 0;
    run_result_free(&result);
    return has_deadlocks;
}

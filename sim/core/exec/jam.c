#include "sim/core/exec/jam.h"

#include <math.h>
#include <sys/param.h>

#include "sim/core/exec/length.h"
#include "sim/core/exec/spec/demand.h"
#include "sim/core/exec/world.h"

#define SPREAD_MIN            0.5
#define DEADLOCKS_MIN         5  /* a run with this many deadlocks shows what they cause */
#define WAITS_MIN             30 /* fewer waits may share one order by chance */
#define RUSH_TRANSACTIONS_MAX 2000

bool jam_is_watched(const struct run_spec *spec) {
    bool has_newcomers = demand_of(spec).is_open || spec->system.think_time.takes_time;
    return has_newcomers && length_has_constant_load(spec) && !length_is_sized(spec);
}

/* `spread` is the number of lock holders that each blocked transaction blocks in turn during the timer. */
static bool can_spread(const struct world *world, double waits) {
    if (waits == 0 || !world->watches_jam) {
        return false;
    }

    double response_ns = fmax((double)histogram_quantile_ns(&world->result->response, 0.5), 1);
    double spread = waits / (double)world->serial * (double)world->cc.deadlock_delay_ns / response_ns;
    return spread >= SPREAD_MIN;
}

double jam_gap_ns(const struct world *world) {
    double crossings = wait_order_crossings(&world->wait_order);
    if (!can_spread(world, crossings)) {
        return 0;
    }

    /* Half of the crossings rise and half fall, and a deadlock needs one of each kind. */
    double expected = crossings * crossings / 4 / (double)world->serial;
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

struct run_jam_suspicion jam_suspect(const struct world *world) {
    const struct wait_order *order = &world->wait_order;
    bool may_hide_crossings = order->second_waits < WAITS_MIN && can_spread(world, (double)order->second_waits);
    bool has_crossings = jam_gap_ns(world) > 0;
    if (order->deadlocks >= DEADLOCKS_MIN || (!has_crossings && !may_hide_crossings)) {
        return (struct run_jam_suspicion){0};
    }

    return (struct run_jam_suspicion){.timer_ns = world->cc.deadlock_delay_ns,
                                      .attempts = (int64_t)world->serial,
                                      .has_deadlocked = has_crossings && order->deadlocks > 0};
}

/* The transactions of several timers start at once. They are no more than the run had, which bounds the work. */
static struct run_spec rush_of(struct run_spec spec, struct run_jam_suspicion suspicion) {
    struct demand demand = demand_of(&spec);
    spec.finds_length = false;
    spec.certify = false;
    spec.trace = NULL;
    spec.history = NULL;
    spec.series_ns = 0;
    spec.batches = 0;

    spec.system.think_time = (struct distribution){0};
    spec.system.stall_at_ns = 0;
    spec.system.stall_ns = demand.is_open ? 4 * suspicion.timer_ns : 0;
    spec.warmup_ns = 0;
    spec.duration_ns = spec.system.stall_ns + 3 * suspicion.timer_ns;
    spec.transactions_max = (uint64_t)(1 + MIN(suspicion.attempts, RUSH_TRANSACTIONS_MAX) / MAX(demand.clients, 1));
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
    bool has_deadlocks = result.aborts_by_reason[REASON_DEADLOCK] > 0;
    run_result_free(&result);
    return has_deadlocks;
}

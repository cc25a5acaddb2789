#include "sim/core/exec/admission.h"

#include "sim/core/exec/measure/tally_time.h"
#include "sim/core/exec/walker/walker.h"
#include "sim/core/exec/world.h"

void admission_open(struct world *world) {
    const struct workload_types *types = &world->spec->workload->types;
    const void *options = world->spec->workload_options;
    struct admission *admission = &world->admission;
    admission->shared.size = world->spec->system.mpl;
    if (types->rules != NULL) {
        admission->own_count = types->count(options);
        admission->own = mem_new(admission->own_count, sizeof *admission->own);
        for (size_t type = 0; type < admission->own_count; type++) {
            admission->own[type].size = types->rules(options, type)->mpl;
        }
    }
}

void admission_close(struct world *world) { mem_free(world->admission.own); }

bool admission_is_idle(const struct world *world) {
    for (size_t type = 0; type < world->admission.own_count; type++) {
        if (world->admission.own[type].taken != 0) {
            return false;
        }
    }
    return world->admission.shared.taken == 0;
}

static void charge_time(struct world *world, struct actor *actor, enum time_cause next) {
    if (world->sites != NULL) {
        tally_time_settle(world, actor);
    }
    tally_time(world, actor, next);
}

/* The actor continues with `phase` when it gets a connection or times out. */
static void join_queue(struct world *world, struct actor *actor, enum phase phase) {
    struct admission_pool *pool = actor->pool;
    actor->queued_ns = world->agenda.now_ns;
    actor->ready_next = NULL;
    if (pool->last != NULL) {
        pool->last->ready_next = actor;
    } else {
        pool->first = actor;
    }
    pool->last = actor;
    actor->is_queued = true;

    charge_time(world, actor, TIME_ADMISSION);
    actor->phase = (uint8_t)phase;
    charge_delay(world, actor, world->spec->system.connection_timeout_ns);
}

/* The actor is usually the first in the queue, because all actors have the same timeout. Only an abort removes a
 * later one. */
void admission_withdraw(struct world *world, struct actor *actor) {
    struct admission_pool *pool = actor->pool;
    struct actor *before = NULL;
    struct actor **link = &pool->first;
    while (*link != actor) {
        before = *link;
        link = &before->ready_next;
    }

    *link = actor->ready_next;
    if (pool->last == actor) {
        pool->last = before;
    }

    actor->is_queued = false;
    charge_time(world, actor, TIME_USEFUL);
    actor->admission_ns += world->agenda.now_ns - actor->queued_ns;
}

static void take_connection(struct world *world, struct actor *actor) {
    actor->pool->taken++;
    actor->connections++;
    if (actor->connections == 1) {
        actor->admitted = true;
        tally_active(world, 1);
    }
}

/* Returns true if the actor holds `count` connections. Otherwise it has queued. */
static bool take_up_to(struct world *world, struct actor *actor, int64_t count, enum phase phase) {
    while (actor->connections < count) {
        if (actor->pool->taken >= actor->pool->size) {
            join_queue(world, actor, phase);
            return false;
        }
        take_connection(world, actor);
    }
    return true;
}

static enum connection_need need_of(const struct world *world, const struct actor *actor) {
    const struct workload_requests *requests = &world->spec->workload->requests;
    if (world->spec->system.pool_mode == POOL_MODE_SESSION || requests->connection_need == NULL) {
        return NEEDS_SAME_CONNECTION;
    }
    return requests->connection_need(world->workload_state, actor->arguments);
}

bool admission_continue(struct world *world, struct actor *actor) {
    if (need_of(world, actor) != NEEDS_SAME_CONNECTION) {
        admission_leave(world, actor);
    }
    return admission_enter(world, actor);
}

bool admission_enter(struct world *world, struct actor *actor) {
    int64_t needed = actor->connections_later > 0 ? 1 : world->spec->system.connections;
    if (need_of(world, actor) == NEEDS_NO_CONNECTION) {
        admission_leave(world, actor);
    } else if (!take_up_to(world, actor, needed, PHASE_READY)) {
        return false;
    }
    walker_start_attempt(world, actor);
    return true;
}

/* An actor that is still queued at its event has timed out. */
bool admission_ready(struct world *world, struct actor *actor) {
    if (!actor->is_queued) {
        return admission_enter(world, actor);
    }
    admission_withdraw(world, actor);
    tally_give_up(world, actor);
    return traffic_finish(world, actor, false);
}

bool admission_connect(struct world *world, struct actor *actor) {
    if (actor->is_queued) {
        admission_withdraw(world, actor);
        actor->gave_up = true;
        actor->txn.reason = REASON_TIMEOUT;
        actor->phase = PHASE_ABORT;
        return true;
    }
    actor->phase = PHASE_NEXT;
    return take_up_to(world, actor, actor->connections_later, PHASE_CONNECT);
}

void admission_leave(struct world *world, struct actor *actor) {
    struct admission_pool *pool = actor->pool;
    if (actor->admitted) {
        tally_active(world, -1);
    }
    actor->admitted = false;

    for (; actor->connections > 0; actor->connections--) {
        pool->taken--;
        struct actor *next = pool->first;
        if (next != NULL) {
            admission_withdraw(world, next);
            take_connection(world, next);
            agenda_schedule(&world->agenda, next->txn.slot, world->agenda.now_ns);
        }
    }
}

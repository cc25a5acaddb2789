/* services_workload.c - implements workloads/runtime.h, so that no workload needs to know `struct world`. */
#include "sim/core/base/assertion.h"
#include "sim/core/exec/measure/tally_time.h"
#include "sim/core/exec/services.h"
#include "sim/core/exec/walker/walker_part.h"
#include "sim/core/exec/world.h"
#include "sim/core/kit/lock/lock.h"

/* ---- Reports ---- */

/* The name of the advisory lock that the actor requests, or NULL. */
static const int64_t *advisory_of(const struct actor *actor) {
    const struct part *part = actor->phase == PHASE_LOCK_TABLE ? step_part(&actor->step) : NULL;
    if (part == NULL || part->advisory == PART_NO_ADVISORY) {
        return NULL;
    }
    return &part->name;
}

/* Keeps the first request. A next-key lock is listed as two locks, and the one on the record comes first. */
static void take_request(void *context, const struct engine_lock *lock) {
    struct awaited *awaited = context;
    if (!lock->waits || awaited->kind != AWAITS_RUN) {
        return;
    }

    *awaited = (struct awaited){.kind = AWAITS_ROW, .table = lock->table, .key = lock->key};
    if (lock->table == NULL) {
        awaited->kind = AWAITS_DATABASE;
    } else if (lock->whole_table) {
        awaited->kind = AWAITS_TABLE;
    } else if (lock->gap) {
        awaited->kind = AWAITS_GAP;
    }
}

/* Finds what the actor waits for. Asks the engine first, then the lock table, and then infers it from the actor's
 * phase. */
struct awaited services_awaited(struct world *world, const struct actor *actor) {
    struct awaited awaited = {.kind = AWAITS_RUN}; /* the default, if no lock is found */
    if (advisory_of(actor) != NULL) {
        awaited = (struct awaited){.kind = AWAITS_ADVISORY, .key = *advisory_of(actor)};
    } else if (world->engine.each_request != NULL) {
        world->engine.each_request(&world->cc, &actor->txn, take_request, &awaited);
    }
    bool has_found_lock = awaited.kind != AWAITS_RUN;
    if (has_found_lock) {
        return awaited;
    }

    bool has_lock_table = world->cc.locks.size > 0;
    const struct lock *queued = has_lock_table ? actor->txn.locks.queued : NULL;
    const struct row *row = queued != NULL ? lock_row(queued) : actor_awaited_row(actor);
    if (row != NULL) {
        bool is_gap = queued != NULL && queued->gap;
        return (struct awaited){.kind = is_gap ? AWAITS_GAP : AWAITS_ROW, .table = row->table, .key = row->key};
    }

    if (actor->phase == PHASE_LOCK_TABLE || actor->phase == PHASE_LOCATE) {
        struct table *table = actor->step.table;
        return (struct awaited){.kind = table != NULL ? AWAITS_TABLE : AWAITS_DATABASE, .table = table};
    }
    return (struct awaited){.kind = actor->phase == PHASE_PREPARE ? AWAITS_COMMIT : AWAITS_RUN};
}

/* Each member of the cycle waits for the one before it. */
static void report_deadlock(void *context, struct txn *const *cycle, size_t count) {
    struct world *world = context;
    for (size_t i = 0; i < count && world->watch != NULL; i++) {
        const struct actor *actor = actor_seen(cycle[i]);
        const struct actor *blocker = actor_seen(cycle[(i + count - 1) % count]);
        world->watch->deadlocks(actor->arguments, blocker->arguments, advisory_of(actor));
    }
    if (world->trace != NULL) {
        trace_deadlock(world, cycle, count);
    }
}

/* ---- Services ---- */

static struct world *world_of(struct runtime *run) { return (void *)((char *)run - offsetof(struct world, runtime)); }

static void stop(struct runtime *run, const char *sentence) {
    world_stop(world_of(run), RUN_WORKLOAD_MISTAKE, sentence);
    world_of(run)->watch = NULL;
}

static void resume(struct runtime *run, struct actor *actor, int64_t delay_ns) {
    agenda_schedule(&world_of(run)->agenda, actor->txn.slot, *run->now_ns + delay_ns);
}

static void set_blocked(struct runtime *run, struct actor *actor, bool is_blocked) {
    struct world *world = world_of(run);
    if (is_blocked) {
        actor->wait_since_ns = world->agenda.now_ns;
        tally_wait(world, actor);
        tally_blocked(world, actor, 1);
        tally_time(world, actor, TIME_LOCK_WAIT);
        return;
    }

    actor->wait_ns += world->agenda.now_ns - actor->wait_since_ns;
    if (world->watch != NULL) {
        world->watch->has_waited(world->workload_state, actor->arguments);
    }
    tally_blocked(world, actor, -1);
    tally_time(world, actor, TIME_USEFUL);
}

/* A session can hold an advisory lock between two transactions. The engine then lists no blocker for a waiter. */
static void on_lost_wake(struct world *world, const struct actor *actor) {
    (void)world;
    CHECK(advisory_of(actor) != NULL);
}

static void join_session(struct runtime *run, struct actor *actor, int session, size_t most) {
    struct world *world = world_of(run);
    world->waits.on_lost_wake = on_lost_wake;
    if (world->engine.join_session != NULL) {
        world->engine.join_session(&world->cc, &actor->txn, session, most);
    }
}

static bool runs_since(struct runtime *run, int64_t time_ns) {
    const struct actors *actors = &world_of(run)->actors;
    for (size_t i = 0; i < actors->count; i++) {
        const struct actor *actor = actors->items[i];
        if (!actor->live || actor->submitted_ns > time_ns) {
            continue;
        }
        if (actor->resumes || actor->attempt_start_ns <= time_ns) {
            return true;
        }
    }
    return false;
}

static bool remembers(struct runtime *run, int64_t time_ns) {
    return world_of(run)->certifier != NULL && certifier_oldest_end_ns(world_of(run)->certifier) <= time_ns;
}

void services_join_workload(struct world *world) {
    const struct workload_ops *workload = world->spec->workload;
    world->watch = workload->watch;
    bool observes_deadlocks = world->watch != NULL || world->spec->trace != NULL;
    world->harness.deadlock = observes_deadlocks ? report_deadlock : NULL;

    if (workload->join != NULL) {
        world->runtime = (struct runtime){.spec = world->spec,
                                          .now_ns = &world->agenda.now_ns,
                                          .work = &world->result->program_work,
                                          .row_work = &world->row_work,
                                          .blames = &world->result->blames,
                                          .rolls_back_partially = world->cc.keeps_programs,
                                          .statement_failed = &world->result->statement_failed,
                                          .stop = stop,
                                          .resume = resume,
                                          .set_blocked = set_blocked,
                                          .join_session = join_session,
                                          .runs_since = runs_since,
                                          .remembers = remembers};
        workload->join(world->workload_state, &world->runtime);
    }
}

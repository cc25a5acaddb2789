#include "sim/exec/ahead.h"

#include "sim/exec/world.h"
#include "sim/kit/lock.h"

enum {
    STEP = 2,           /* so many are expected from one look at an actor to the next */
    FORESEE_FROM = 256, /* where more events are pending, who begins its service is not who comes soon */
    QUEUE_AHEAD = 8     /* turns before its own that a job is fetched */
};
_Static_assert(2 * STEP <= AHEAD_PASSED, "the third look is at somebody who is remembered");

/* ---- Three looks: at the actor, at what it points to, at what that points to ---- */

static struct record *record_at(const struct table *table, int64_t key) {
    return table != NULL && table_is_dense(table, key) ? store_dense_record(table, key) : NULL;
}

/* The record that the next statement is likely to want; NULL: nothing is known. */
static struct record *next_record(const struct world *world, const struct actor *actor) {
    const struct plain_list *list = &world->list;
    return list->table != NULL ? record_at(list->table, *plain_place(list, actor) >> list->key_shift)
                               : record_at(actor->step.table, actor->step.next_key);
}

/* The places that the next access fills, and its record; where no lock is taken any more, all rows, which are given back. */
static void fetch_second_stage(const struct world *world, const struct actor *actor) {
    const struct txn *txn = &actor->txn;
    __builtin_prefetch(&txn->id, 1);
    if (txn->last_lock) {
        for (uint32_t i = 0; i < txn->rows.count; i++) {
            __builtin_prefetch(&txn->rows.items[i], 1);
        }
        return;
    }
    __builtin_prefetch(txn->rows.items + txn->rows.count, 1);
    __builtin_prefetch(txn->writes.items + txn->writes.count, 1);
    mem_expect(next_record(world, actor), txn);
}

/* The record's version, and who has locked it. */
static void fetch_third_stage(const struct world *world, const struct actor *actor) {
    const struct txn *txn = &actor->txn;
    if (txn->last_lock) {
        for (uint32_t i = 0; i < txn->rows.count; i++) {
            mem_expect(txn->rows.items[i].lock, txn);
            __builtin_prefetch(txn->rows.items[i].record, 1);
        }
        return;
    }
    struct record *record = next_record(world, actor);
    if (record != NULL) {
        mem_expect(record_newest(record), record);
        if (world->cc.locks.size > 0) {
            mem_expect(lock_head_of(record)->granted, record);
        }
    }
}

static void expect(struct world *world, const struct actor *actor) {
    struct ahead *ahead = &world->ahead;
    uint32_t count = ahead->passed_count++;
    const struct actor *second = ahead->passed[(count - STEP) % AHEAD_PASSED];
    const struct actor *third = ahead->passed[(count - 2 * STEP) % AHEAD_PASSED];
    ahead->passed[count % AHEAD_PASSED] = actor;
    ahead_fetch_actor(actor);
    if (third != NULL) {
        fetch_second_stage(world, second);
        fetch_third_stage(world, third);
    }
}

/* ---- Who is due, where many are pending ---- */

static const struct actor *actor_at(const struct world *world, uint32_t slot) {
    return slot != AGENDA_NONE && slot >= SLOT_ACTORS ? world->actors.items[slot - SLOT_ACTORS] : NULL;
}

/* The event before this one has left its part of the agenda to another, who comes soon. A crowd that has its events at one
 * instant, those that a release has woken, is not found like that: there the very next one is asked for. */
static void foresee(struct world *world, uint32_t slot) {
    struct ahead *ahead = &world->ahead;
    const struct agenda *agenda = &world->agenda;
    if (ahead->now_ns == agenda->now_ns) {
        const struct actor *next = actor_at(world, agenda_foresee(agenda, slot));
        if (next != NULL) {
            ahead_fetch_actor(next);
        }
        return;
    }
    ahead->now_ns = agenda->now_ns;
    mem_expect(*station_place(&world->cpu, world->cpu.head + QUEUE_AHEAD), agenda); /* whose service begins soon */
    const struct actor *heir = actor_at(world, agenda_first_of(agenda, ahead->part));
    ahead->part = agenda_part(agenda, slot);
    if (heir != NULL) {
        expect(world, heir);
    }
}

/* Who is first in the queue of the CPUs, which will be served now; and the job of one who stands behind. */
static void expect_follower(struct world *world) {
    struct station *cpu = &world->cpu;
    const struct station_job *first = station_first(cpu);
    if (first != NULL) {
        mem_expect(*station_place(cpu, cpu->head + QUEUE_AHEAD), first);
        expect(world, actor_served(first));
    }
}

void ahead_look(struct world *world, const struct actor *actor) {
    if (world->agenda.span >= FORESEE_FROM) {
        foresee(world, actor->job.slot);
    } else if (actor->job.at == &world->cpu) {
        expect_follower(world);
    }
}

void ahead_fetch_rows(const struct world *world, const void *arguments) {
    if (world->ahead.is_on && world->spec->workload->expect != NULL) {
        world->spec->workload->expect(world->workload_state, arguments);
    }
}

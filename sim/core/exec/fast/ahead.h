/* ahead.h - a fast path: prefetches the memory of the actors whose events come soon. Private to exec.
 *
 * The events of all other clients lie between two events of one client. With 64 clients its state has left the
 * first-level cache by then, with 10,000 also the second-level cache. An access follows a chain of pointers: actor,
 * record, version. A certified access also follows the chain actor, node, list of reads. With many actors, both
 * chains are prefetched in three stages, a few events apart.
 *
 * If few events are pending, the actor that starts its CPU service is prefetched. Otherwise it is the actor that has
 * just become the first in its part of the agenda, usually some dozens of events before its own.
 *
 * This path leaves out no step of the simulation, only the stalls on cache misses. */
#ifndef CCSIM_CORE_EXEC_FAST_AHEAD_H
#define CCSIM_CORE_EXEC_FAST_AHEAD_H

#include <stdint.h>

#include "sim/core/base/inline.h"
#include "sim/core/exec/actor.h"

/* This many actors overflow a second-level cache: each takes about 2 KiB, and as much again in locks, rows and
 * versions. */
enum { AHEAD_CROWD = 512 };
/* With fewer clients, the rows that are prefetched at the begin stay in the cache. */
enum { AHEAD_BY_ROW_FROM = 16 };
enum { AHEAD_PASSED = 4 };
struct ahead {
    bool is_on;
    bool is_crowded;  /* the actors do not fit into a second-level cache */
    bool draws_early; /* a client's next arguments are drawn before its current transaction ends */
    /* Rows are prefetched one at a time (ahead_row.h). With many clients, a row that is prefetched at the begin
     * leaves the cache before its turn. */
    bool goes_by_row;
    bool takes_hints; /* for the same reason, the slow path prefetches the version of step.next_key */
    const struct actor *passed[AHEAD_PASSED]; /* ring of the actors that were prefetched last */
    uint32_t passed_count;
    uint32_t subtree; /* the subtree of the agenda (agenda_subtree) that held the previous event */
    uint32_t heir;    /* the slot of the actor that is prefetched next */
    int64_t now_ns;   /* the time of the previous event */
};

/* Prefetches the fields that every access uses, and the start of the program's memory. */
ALWAYS_INLINE void ahead_fetch_actor(const struct actor *actor) {
    const size_t from = offsetof(struct actor, txn.locks.taken);
    const size_t to = sizeof *actor + MEMORY_LINE;
#pragma GCC unroll 8
    for (size_t at = from; at < to; at += MEMORY_LINE) {
        __builtin_prefetch((const char *)actor + at, 1);
    }
}

/* Prefetches the rows of a transaction that begins soon or resumes after a wait. */
void ahead_fetch_rows(const struct world *world, const void *arguments);

/* Advances the three stages. If is_crowded is set, call it before each event of an actor. */
void ahead_look(struct world *world, const struct actor *actor);

#endif

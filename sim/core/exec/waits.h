/* waits.h - checks law 3 of sim/core/cc/cc.h: every wait can end. Private to exec.
 *
 * A wake-up is lost if a transaction waits without a live blocker, a timer or a pending wake-up. The checks ask
 * cc_ops.blockers, so they cover every kind of wait. They change nothing in the run.
 *
 *   checked        when
 *   one waiter     its wait begins; its timer expires; a timeout or a conflict aborts it, which would hide the bug
 *   all waiters    the warm-up or a window ends; the player has finished a step
 *   all waiters    at a sample of the ends of attempts and of the algorithm's timers
 *
 * The sample finds a waiter that still points to an ended blocker, before the next attempt reuses the blocker's struct.
 * It also ends a run in which other transactions restart forever behind the forgotten one.
 *
 * A lost wake-up fails a CHECK, unless world->waits.on_lost_wake is set. */
#ifndef CCSIM_CORE_EXEC_WAITS_H
#define CCSIM_CORE_EXEC_WAITS_H

#include "sim/core/exec/actor.h"
#include "sim/core/kit/txn/instance.h"

struct waits {
    int64_t countdown;        /* calls of waits_sample until it checks all waiters */
    struct txn_list blockers; /* scratch list of waits.c; the algorithm may be walking cc.search */
    /* Called for a lost wake-up, perhaps several times for the same one. NULL: the process aborts with a message. */
    void (*on_lost_wake)(struct world *world, const struct actor *actor);
};

/* The actor waits without a timer, so it must have a blocker. */
void waits_check_one(struct world *world, const struct actor *actor);
/* Call before `victim` is doomed. */
void waits_check_victim(struct world *world, const struct txn *victim, enum reason reason);
/* Call between two calls of the algorithm. Takes time in proportion to the number of waiters. */
void waits_check_all(struct world *world);
/* Fails a CHECK on a deadlock that no timer will resolve. Call when the current instant has no more events. */
void waits_check_cycles(struct world *world);
/* Counts the waiters in and behind deadlocks that a timer has yet to end. It follows only the first blocker of each
 * waiter, so the count may be too low. */
uint64_t waits_count_deadlocked(struct world *world);

/* Calls waits_check_all so rarely that the mean cost is a small constant. */
void waits_sample(struct world *world);

/* ---- The list of waiting transactions ---- */

static inline void waits_link(struct cc *cc, struct txn *txn) {
    txn->wait_next = NULL;
    txn->wait_previous = cc->waiting_last;
    if (cc->waiting_last != NULL) {
        cc->waiting_last->wait_next = txn;
    } else {
        cc->waiting_first = txn;
    }
    cc->waiting_last = txn;
}

static inline void waits_unlink(struct cc *cc, struct txn *txn) {
    if (txn->wait_previous != NULL) {
        txn->wait_previous->wait_next = txn->wait_next;
    } else {
        cc->waiting_first = txn->wait_next;
    }
    if (txn->wait_next != NULL) {
        txn->wait_next->wait_previous = txn->wait_previous;
    } else {
        cc->waiting_last = txn->wait_previous;
    }
}

#endif

/* lock_sleepers.c - finds the holders of a record that are waiting themselves. A deadlock search needs no other
 * holders.
 *
 * A record can have many readers, and few of them wait. So a record with a queue lists its sleepers: the granted
 * locks whose owners wait. A search that follows this list finds the same transactions, in the same order, as one
 * that examines every holder. An X lock is never listed, because it is the only lock on its record.
 *
 * Invariants (from the first call of lock_sleep on, so algorithms without deadlock searches pay nothing)
 *  1. On a record with a queue object, every granted lock except X is listed if its owner waits. A lock can stay
 *     listed after the wait has ended. The next search that passes it removes it.
 *  2. Sleepers are sorted like granted locks: the strongest first, and among equals the newest first. */
#include "sim/core/base/assertion.h"
#include "sim/core/kit/lock/lock_private.h"

/* Ranks the modes for sorting. S and IX can share a rank, because they are never granted together. */
static const uint8_t strength[MODE_COUNT] = {[MODE_IS] = 1, [MODE_S] = 2,   [MODE_IX] = 2,
                                             [MODE_U] = 3,  [MODE_SIX] = 4, [MODE_X] = 5};

static bool stands_before(const struct lock *a, const struct lock *b) {
    if (a->mode != b->mode) {
        return strength[a->mode] > strength[b->mode];
    }
    return a->placed > b->placed;
}

/* The sleeper ahead of which `lock` belongs, or NULL for the end of the list. */
static inline struct lock *find_successor(const struct lock_queue *queue, const struct lock *lock) {
    if (queue->sleepers_last != NULL && stands_before(queue->sleepers_last, lock)) {
        return NULL;
    }

    struct lock *next = queue->sleepers_first;
    while (next != NULL && stands_before(next, lock)) {
        next = next->sleeper_next;
    }
    return next;
}

void lock_add_sleeper(struct cc *cc, struct lock *lock) {
    struct lock_queue *queue = lock_more(lock->head);
    bool has_list = cc->knows_sleepers && queue != NULL;
    if (!has_list || lock->sleeps || lock->mode == MODE_X) {
        return;
    }

    lock_link_sleeper(&queue->sleepers_first, &queue->sleepers_last, find_successor(queue, lock), lock);
    lock->sleeps = true;
}

void lock_remove_sleeper(struct lock *lock) {
    struct lock_queue *queue = lock_more(lock->head);
    CHECK(queue != NULL && lock->sleeps);
    lock_unlink_sleeper(&queue->sleepers_first, &queue->sleepers_last, lock);
    lock->sleeps = false;
}

void lock_find_sleepers(struct cc *cc, struct lock_head *head) {
    if (!cc->knows_sleepers) {
        return;
    }

    for (struct lock *lock = lock_granted(head); lock != NULL; lock = lock->next) {
        if (lock->owner->state == TXN_WAITING) {
            lock_add_sleeper(cc, lock);
        }
    }
}

void lock_forget_sleepers(struct lock_queue *queue) {
    while (queue->sleepers_first != NULL) {
        lock_remove_sleeper(queue->sleepers_first);
    }
}

static void add_locks(struct cc *cc, struct txn *txn) {
    for (struct lock *lock = txn->locks.held; lock != NULL; lock = lock->held_next) {
        if (lock->mode != MODE_X && !lock->gap) { /* testing X here saves a memory access to the record */
            lock_add_sleeper(cc, lock);
        }
    }
}

void lock_sleep(struct cc *cc, struct txn *txn) {
    if (!cc->knows_sleepers) {
        cc->knows_sleepers = true;
        for (struct txn *waiting = cc->waiting_first; waiting != NULL; waiting = waiting->wait_next) {
            add_locks(cc, waiting);
        }
    }
    add_locks(cc, txn);
}

/* Appends the waiting transactions whose locks conflict with the request. Not for inserts. */
static void add_sleepers(const struct lock *request, struct txn_list *out) {
    /* An X lock is the only lock on its record, and is never listed. */
    const struct lock *first = lock_granted(request->head);
    if (first != NULL && first->mode == MODE_X) {
        if (first->owner->state == TXN_WAITING && first->owner != request->owner) {
            txn_list_add(out, first->owner);
        }
        return;
    }

    for (struct lock *next, *lock = lock_more(request->head)->sleepers_first; lock != NULL; lock = next) {
        if (!lock_modes_conflict(request, lock)) {
            return; /* the later sleepers are no stronger (invariant 2) */
        }

        next = lock->sleeper_next;
        if (lock->owner->state != TXN_WAITING) {
            lock_remove_sleeper(lock);
        } else if (lock->owner != request->owner) {
            txn_list_add(out, lock->owner);
        }
    }
}

void lock_sleeping_holders(const struct txn *waiting, struct txn_list *out) {
    if (waiting->locks.queued->gap) {
        lock_holders(waiting, out);
    } else {
        add_sleepers(waiting->locks.queued, out);
    }
}

void lock_sleeping_blockers(const struct txn *waiting, struct txn_list *out) {
    const struct lock *request = waiting->locks.queued;
    if (request == NULL || request->gap) {
        lock_blockers(waiting, out, SIZE_MAX, /* line_only */ false);
        return;
    }

    add_sleepers(request, out);
    for (const struct lock *ahead = lock_more(request->head)->first; ahead != request; ahead = ahead->next) {
        const struct lock *held = ahead->upgrades;
        bool is_listed_as_holder = held != NULL && held->sleeps && lock_modes_conflict(request, held);
        if (!is_listed_as_holder) {
            txn_list_add(out, ahead->owner);
        }
    }
}

/* lock_waiters.c - lists or visits the blockers and the waiters of a transaction.
 *
 * A visitor can stop early, which saves time if one of many transactions settles a decision. Finding the waiters of
 * a transaction examines only the queues of its own locks, however many other transactions wait. */
#include "sim/core/kit/lock/lock_private.h"

/* ---- Lists ---- */

/* Adds the holders of conflicting locks. They come first in the list of granted locks (lock.h, invariant 1). */
static void add_holders(const struct lock *request, struct txn_list *out, size_t limit) {
    for (const struct lock *lock = lock_granted(request->head); lock != NULL && out->count < limit; lock = lock->next) {
        if (lock->owner == request->owner) {
            continue;
        }
        if (!lock_modes_conflict(request, lock)) {
            return;
        }
        txn_list_add(out, lock->owner);
    }
}

static void gap_blockers(const struct lock *request, struct txn_list *out, size_t limit) {
    for (struct lock *lock = lock_more(request->head)->gaps; lock != NULL && out->count < limit; lock = lock->next) {
        if (lock->owner != request->owner) {
            txn_list_add(out, lock->owner);
        }
    }
}

/* Adds the owners of the requests ahead in the queue. `out` already contains the holders, from index `begin`. */
static void add_queue(const struct lock *request, struct txn_list *out, size_t limit, size_t begin) {
    bool has_holders = out->count > begin;
    for (struct lock *lock = lock_more(request->head)->first; lock != request && out->count < limit;
         lock = lock->next) {
        /* The owner of a waiting upgrade is both a holder and a waiter, but must be listed only once. */
        bool is_listed = has_holders && lock->upgrades != NULL && lock_modes_conflict(request, lock->upgrades);
        if (!is_listed) {
            txn_list_add(out, lock->owner);
        }
    }
}

static void blockers_in_line(const struct lock *request, struct txn_list *out, size_t limit) {
    size_t begin = out->count;
    bool is_first = request->previous == NULL;
    bool follows_aside = !is_first && request->previous->aside;
    bool is_outside_fifo = request->aside || follows_aside;
    if (is_outside_fifo || is_first) {
        add_holders(request, out, limit);
    }

    bool has_holders = out->count > begin;
    if (!is_outside_fifo || !has_holders) {
        add_queue(request, out, limit, begin);
    }
}

void lock_blockers(const struct txn *waiting, struct txn_list *out, size_t max_count, bool line_only) {
    const struct lock *request = waiting->locks.queued;
    if (request == NULL) {
        return;
    }

    size_t begin = out->count;
    size_t limit = lock_list_limit(out, max_count);
    if (request->gap) {
        gap_blockers(request, out, limit);
    } else if (line_only) {
        blockers_in_line(request, out, limit);
    } else {
        add_holders(request, out, limit);
        if (out->count < limit) {
            add_queue(request, out, limit, begin);
        }
    }
}

void lock_holders(const struct txn *waiting, struct txn_list *out) {
    if (waiting->locks.queued->gap) {
        gap_blockers(waiting->locks.queued, out, SIZE_MAX);
    } else {
        add_holders(waiting->locks.queued, out, SIZE_MAX);
    }
}

/* The granted lock of the oldest holder. It is cached until that lock is released or changed, so requests do not
 * scan a long list of readers each time. */
static const struct lock *oldest_of(const struct lock_head *head) {
    struct lock_queue *queue = lock_more(head);
    if (queue->oldest != NULL) {
        return queue->oldest;
    }

    for (struct lock *lock = lock_granted(head); lock != NULL; lock = lock->next) {
        if (queue->oldest == NULL || lock->owner->age < queue->oldest->owner->age) {
            queue->oldest = lock;
        }
    }
    return queue->oldest;
}

/* The list of granted locks that can block the request: the gap locks for an insert, otherwise the record's locks. */
static inline const struct lock *first_holder(const struct lock *request) {
    return request->gap ? lock_more(request->head)->gaps : lock_granted(request->head);
}

/* X conflicts with every holder, so the oldest holder decides. For other modes the scan stops at the first
 * compatible lock. */
bool lock_older_holds(const struct txn *waiting) {
    const struct lock *request = waiting->locks.queued;
    if (!request->gap && request->mode == MODE_X) {
        return oldest_of(request->head)->owner->age < waiting->age;
    }

    for (const struct lock *lock = first_holder(request); lock != NULL; lock = lock->next) {
        if (!request->gap && !lock_modes_conflict(request, lock)) {
            return false;
        }
        if (lock->owner->age < waiting->age) {
            return true;
        }
    }
    return false;
}

const struct lock *lock_live_ahead(const struct lock *request) {
    const struct lock *ahead = request->gap ? NULL : request->previous;
    while (ahead != NULL && ahead->owner->doomed) {
        ahead = ahead->previous;
    }
    return ahead;
}

bool lock_bounds_gap(const struct record *record) {
    const struct lock_head *head = (const struct lock_head *)(const void *)(record + 1);
    return lock_more(head) != NULL && lock_more(head)->gaps != NULL;
}

static void show_list(const struct lock *first, void (*show)(void *user, const struct lock *lock), void *user) {
    for (const struct lock *lock = first; lock != NULL; lock = lock->next) {
        show(user, lock);
    }
}

void lock_each(const struct cc *cc, const struct record *record, void (*show)(void *user, const struct lock *lock),
               void *user) {
    const struct lock_head *head = (const struct lock_head *)(const void *)(record + 1);
    if (lock_is_thin(head)) {
        for (uintptr_t owners = lock_thin_owners(head); owners != 0; owners = lock_older_owners(owners)) {
            show(user, &(struct lock){.owner = lock_thin_owner(cc, owners), .mode = (uint8_t)lock_thin_mode(head)});
        }
        return;
    }

    show_list(lock_granted(head), show, user);
    if (lock_more(head) != NULL) {
        show_list(lock_more(head)->first, show, user);
        show_list(lock_more(head)->gaps, show, user);
        show_list(lock_more(head)->inserts_first, show, user);
    }
}

/* ---- Visits ---- */

void lock_overtaken(const struct txn *waiting, struct txn_list *out) {
    const struct lock *request = waiting->locks.queued;
    if (request == NULL || request->upgrades == NULL) {
        return;
    }
    for (struct lock *lock = request->next; lock != NULL; lock = lock->next) {
        txn_list_add(out, lock->owner);
    }
}

bool lock_is_waited_for(const struct txn *txn) {
    for (const struct lock *lock = txn->locks.held; lock != NULL; lock = lock->held_next) {
        const struct lock_queue *queue = lock_more(lock->head);
        if (queue == NULL) {
            continue;
        }
        const struct lock *waiter = lock->gap ? queue->inserts_first : queue->first;
        if (waiter != NULL) {
            return true;
        }
    }

    /* requests behind the transaction's own request also wait for it */
    return txn->locks.queued != NULL && txn->locks.queued->next != NULL;
}

/* Visits the owners of the requests that conflict with `lock`. For a read lock, the loop stops when only read
 * requests are left, because there may be many. */
static bool visit_queue(struct cc *cc, const struct lock *lock, const struct lock_queue *queue, lock_visit *visit) {
    size_t left = lock_only_reads(lock->mode) ? queue->strong : SIZE_MAX;
    for (const struct lock *request = queue->first; request != NULL && left > 0; request = request->next) {
        if (!lock_only_reads(request->mode)) {
            left--;
        }

        bool is_blocked = lock_modes_conflict(request, lock) && request->owner != lock->owner;
        if (is_blocked && visit(cc, lock->owner, request->owner)) {
            return true;
        }
    }
    return false;
}

static bool visit_inserts(struct cc *cc, const struct lock *gap, const struct lock_queue *queue, lock_visit *visit) {
    for (const struct lock *request = queue->inserts_first; request != NULL; request = request->next) {
        if (request->owner != gap->owner && visit(cc, gap->owner, request->owner)) {
            return true;
        }
    }
    return false;
}

bool lock_visit_waiters(struct cc *cc, const struct txn *holder, lock_visit *visit) {
    for (const struct lock *lock = holder->locks.held; lock != NULL; lock = lock->held_next) {
        const struct lock_queue *queue = lock_more(lock->head);
        if (queue == NULL) {
            continue;
        }

        bool stopped;
        if (lock->gap) {
            stopped = visit_inserts(cc, lock, queue, visit);
        } else {
            stopped = visit_queue(cc, lock, queue, visit);
        }
        if (stopped) {
            return true;
        }
    }
    return false;
}

/* Stops at the first compatible lock, because all later locks are compatible too (lock.h, invariant 1). */
bool lock_visit_holders(struct cc *cc, struct txn *waiting, lock_visit *visit) {
    const struct lock *request = waiting->locks.queued;
    for (const struct lock *lock = first_holder(request); lock != NULL; lock = lock->next) {
        if (lock->owner == waiting) {
            continue;
        }
        if (!request->gap && !lock_modes_conflict(request, lock)) {
            return false;
        }
        if (visit(cc, waiting, lock->owner)) {
            return true;
        }
    }
    return false;
}

bool lock_visit_blockers(struct cc *cc, struct txn *waiting, lock_visit *visit) {
    if (lock_visit_holders(cc, waiting, visit)) {
        return true;
    }

    const struct lock *request = waiting->locks.queued;
    if (request->gap) {
        return false; /* inserts do not wait for each other */
    }

    for (const struct lock *ahead = lock_more(request->head)->first; ahead != request; ahead = ahead->next) {
        if (visit(cc, waiting, ahead->owner)) {
            return true;
        }
    }
    return false;
}

#include "sim/core/kit/locking/age_lock.h"

#include "sim/core/base/assertion.h"
#include "sim/core/kit/lock/lock.h"
#include "sim/core/kit/txn/cause.h"

static struct age_lock_txn *tail_of(const struct txn *txn) { return txn->tail; }

void age_locks_start(struct age_locks *locks, bool retires) {
    *locks = (struct age_locks){.retires = retires};
    pool_init(&locks->entries, sizeof(struct age_entry));
}

void age_locks_stop(struct age_locks *locks) {
    pool_free(&locks->entries);
    vector_free(&locks->index);
}

/* ---- Entries ---- */

static inline void unlink_entry(struct age_locks *locks, struct age_entry *entry) {
    if (entry->is_signpost) {
        age_index_remove(&locks->index, entry->lock, entry->txn->age);
        entry->is_signpost = false;
    }

    if (entry->next != NULL) {
        entry->next->previous = entry->previous;
    } else {
        entry->lock->last = entry->previous;
    }
    if (entry->previous != NULL) {
        entry->previous->next = entry->next;
    }
}

static bool reader_precedes(const struct txn *reader, const struct age_entry *entry) {
    if (entry->owns) {
        return true;
    }

    bool is_sealed_writer = entry->owned != 0 && entry->txn->state == TXN_SEALED;
    return reader->age < entry->txn->age && !is_sealed_writer;
}

/* The entry ahead of which a reader belongs, or NULL for the end of the list. The search starts at the end. */
static inline struct age_entry *find_successor(struct age_locks *locks, const struct age_entry *reader) {
    struct age_entry *successor = NULL;
    struct age_entry *candidate = reader->lock->last;

    for (size_t steps = 1; candidate != NULL && reader_precedes(reader->txn, candidate); steps++) {
        successor = candidate;
        if (steps % AGE_INDEX_STRIDE == 0 && !locks->retires) {
            struct age_signpost at = {.list = reader->lock, .age = successor->txn->age, .item = successor};
            successor = age_index_skip(&locks->index, at, reader->txn->age);
            successor->is_signpost = true;
        }
        candidate = successor->previous;
    }
    return successor;
}

static void link_entry(struct age_locks *locks, struct age_entry *entry) {
    entry->next = NULL; /* an owner is the last entry (invariant 1) */
    if (!entry->owns) {
        entry->next = find_successor(locks, entry);
    }

    if (entry->next != NULL) {
        entry->previous = entry->next->previous;
        entry->next->previous = entry;
    } else {
        entry->previous = entry->lock->last;
        entry->lock->last = entry;
    }
    if (entry->previous != NULL) {
        entry->previous->next = entry;
    }
}

void age_lock_grant(struct age_locks *locks, struct txn *txn, struct row *row, struct age_lock *lock, bool owns) {
    struct age_entry *entry = row->entry;
    CHECK(owns ? age_lock_owner(lock) == NULL : entry == NULL);
    if (entry == NULL) {
        entry = age_entry_new(locks, txn, row, lock, owns);
    } else {
        unlink_entry(locks, entry);
        entry->owns = true;
        if (entry->owned == 0) {
            entry->owned = txn->statement;
        }
    }

    link_entry(locks, entry);
}

/* ---- Queues ---- */

/* Returns an address that identifies the lock's queue in the age index. The lock's own address already identifies
 * its list of entries. */
static const void *queue_key(const struct age_lock *lock) { return (const char *)lock + 1; }

/* The oldest waiter that is younger than `txn`, or NULL. A higher `age` means a later arrival, so it is younger. */
static struct txn *find_younger(struct age_locks *locks, const struct age_lock *lock, const struct txn *txn) {
    const struct age_queue *queue = &lock->last->queue;
    if (queue->last == NULL || queue->last->age < txn->age) {
        return NULL;
    }

    if (queue->first->age > txn->age) {
        return queue->first;
    }

    /* The queue is sorted, oldest first. Walks from its end towards the front while the waiters are younger. */
    struct txn *found = queue->last;
    for (size_t steps = 1; found != queue->first && tail_of(found)->previous->age > txn->age; steps++) {
        found = tail_of(found)->previous;
        if (steps % AGE_INDEX_STRIDE == 0) {
            /* A long walk jumps ahead to the oldest indexed waiter (a signpost) that is younger than `txn`. If
             * there is none ahead, the current waiter becomes a signpost for later walks. */
            struct age_signpost at = {.list = queue_key(lock), .age = found->age, .item = found};
            found = age_index_skip(&locks->index, at, txn->age);
            tail_of(found)->is_signpost = true;
        }
    }
    return found;
}

/* Inserts the request into the lock's queue, which is sorted with the oldest transaction first. Always returns
 * CC_WAIT. */
enum cc_status age_lock_enqueue(struct age_locks *locks, struct txn *txn, const struct row *row, struct age_lock *lock,
                                bool owns) {
    struct age_lock_txn *request = tail_of(txn);
    if (request->queued != NULL) {
        CHECK(request->queued == lock); /* a waiter must repeat the same request */
        return CC_WAIT;
    }

    struct age_queue *queue = &lock->last->queue; /* the last entry is the owner's, and holds the queue */
    request->queued = lock;
    request->row = txn_row_number(txn, row);
    request->wants_to_own = owns;
    txn_name_wait(txn, AWAITS_ROW, row);

    request->next = find_younger(locks, lock, txn);
    if (request->next != NULL) {
        request->previous = tail_of(request->next)->previous;
        tail_of(request->next)->previous = txn;
    } else {
        request->previous = queue->last;
        queue->last = txn;
    }
    if (request->previous != NULL) {
        tail_of(request->previous)->next = txn;
    } else {
        queue->first = txn;
    }
    return CC_WAIT;
}

static void dequeue(struct age_locks *locks, struct age_queue *queue, struct txn *txn) {
    struct age_lock_txn *tail = tail_of(txn);
    if (tail->is_signpost) {
        age_index_remove(&locks->index, queue_key(tail->queued), txn->age);
        tail->is_signpost = false;
    }

    if (tail->previous != NULL) {
        tail_of(tail->previous)->next = tail->next;
    } else {
        queue->first = tail->next;
    }
    if (tail->next != NULL) {
        tail_of(tail->next)->previous = tail->previous;
    } else {
        queue->last = tail->previous;
    }
    tail->queued = NULL;
}

/* Grants the requests in the queue of a former owner, until one of them owns the row. */
void age_lock_hand_over(struct cc *cc, struct age_locks *locks, struct age_entry *former) {
    struct age_lock *lock = former->lock;
    struct age_queue queue = former->queue;
    former->queue = (struct age_queue){0};

    while (queue.first != NULL && age_lock_owner(lock) == NULL) {
        struct txn *waiter = queue.first;
        const struct age_lock_txn *request = tail_of(waiter);
        dequeue(locks, &queue, waiter);
        if (!waiter->doomed) {
            age_lock_grant(locks, waiter, &waiter->rows.items[request->row], lock, request->wants_to_own);
            txn_wake(cc, waiter);
        }
    }

    /* The remaining waiters now wait for the new owner. */
    if (queue.first != NULL) {
        lock->last->queue = queue;
    }
}

void age_lock_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    const struct age_lock *lock = tail_of(waiting)->queued;
    if (waiting->locks.queued != NULL) {
        lock_blockers(waiting, out, max_count, /* line_only */ false);
    } else if (lock == NULL) {
        writelock_blockers(cc, waiting, out, max_count);
    } else if (max_count > 0) {
        vector_push(out, lock->last->txn);
    }
}

/* ---- Conflicts ---- */

enum cc_status age_lock_decline(struct cc *cc, struct txn *txn, const struct row *row, const struct txn *blocker,
                                enum patience patience) {
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }
    txn_explain(cc, txn, blocker->id, CAUSE_LOCKED, row);
    return txn_fail(txn, REASON_NOWAIT);
}

void age_lock_wound(struct cc *cc, const struct txn *txn, const struct row *row, struct txn *victim) {
    if (victim->age > txn->age) {
        txn_explain(cc, victim, txn->id, CAUSE_WOUND, row);
        txn_doom(cc, victim, REASON_WOUNDED);
    }
}

/* The oldest victim is wounded first. The victims then restart in order of age, and find their places without a search. */
void age_lock_wound_up_to(struct cc *cc, const struct txn *txn, const struct row *row, const struct age_entry *entry) {
    if (entry == NULL) {
        return;
    }

    const struct age_entry *end = entry->next;
    const struct age_entry *oldest_victim = end;
    for (; entry != NULL && entry->txn->age > txn->age; entry = entry->previous) {
        oldest_victim = entry;
    }

    for (const struct age_entry *victim = oldest_victim; victim != end; victim = victim->next) {
        age_lock_wound(cc, txn, row, victim->txn);
    }
}

/* ---- Releasing ---- */

static inline void leave(struct cc *cc, struct age_locks *locks, struct row *row) {
    struct age_entry *entry = row->entry;
    row->entry = NULL;
    unlink_entry(locks, entry);
    age_lock_retire(cc, locks, entry);
    pool_put(&locks->entries, entry);
}

static void become_reader(struct cc *cc, struct age_locks *locks, struct age_entry *entry) {
    unlink_entry(locks, entry);
    entry->owns = false;
    entry->owned = 0;
    link_entry(locks, entry);
    age_lock_hand_over(cc, locks, entry);
}

void age_lock_rollback(struct cc *cc, struct age_locks *locks, struct txn *txn, uint32_t mark) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->entry == NULL) {
            continue;
        }

        if (row->entry->entered >= mark && row->read_statement == 0) {
            leave(cc, locks, row);
        } else if (row->entry->owned >= mark) {
            become_reader(cc, locks, row->entry);
        }
    }
    writelock_wake_all(cc, txn);
}

void age_lock_release(struct cc *cc, struct age_locks *locks, struct txn *txn) {
    if (tail_of(txn)->queued != NULL) {
        dequeue(locks, &tail_of(txn)->queued->last->queue, txn);
    }
    writelock_stop_waiting(txn);

    for (size_t i = 0; i < txn->rows.count; i++) {
        if (txn->rows.items[i].entry != NULL) {
            leave(cc, locks, &txn->rows.items[i]);
        }
    }
    writelock_wake_all(cc, txn);
}

#include "sim/core/kit/lock/predicate_lock.h"

#include <sys/param.h>

#include "sim/core/base/assertion.h"

void predicate_locks_start(struct predicate_locks *locks) { pool_init(&locks->pool, sizeof(struct predicate_lock)); }

void predicate_locks_stop(struct predicate_locks *locks) { pool_free(&locks->pool); }

/* ---- Conflicts ---- */

static bool satisfies(const struct predicate_lock *predicate, int64_t key, struct image image) {
    return !image.absent && condition_holds(&predicate->condition, key, image.value);
}

bool predicate_may_match(const struct predicate_lock *predicate, const struct row *row, const struct version *newest) {
    for (const struct version *version = newest; version != NULL; version = version->older) {
        if (satisfies(predicate, row->key, (struct image){.value = version->value, .absent = version->absent})) {
            return true;
        }
        if (version->stamp != 0) {
            return false;
        }
    }
    return false;
}

static bool conflicts(const struct predicate_lock *a, const struct predicate_lock *b) {
    if (a->is_change == b->is_change || a->owner == b->owner || a->owner->site != b->owner->site) {
        return false;
    }

    const struct predicate_lock *change = a->is_change ? a : b;
    const struct predicate_lock *predicate = a->is_change ? b : a;
    int64_t key = change->first;
    if (key < predicate->first || predicate->last < key || !satisfies(predicate, key, change->after)) {
        return false;
    }

    /* If a version of the row matches already, the row lock orders the two transactions. */
    const struct row *row = &change->owner->rows.items[change->row];
    return !predicate_may_match(predicate, row, row->record->newest);
}

static bool is_blocked(const struct predicate_lock *entry) {
    for (const struct predicate_lock *ahead = entry->previous; ahead != NULL; ahead = ahead->previous) {
        if (conflicts(ahead, entry)) {
            return true;
        }
    }
    return false;
}

/* ---- The queue of a table ---- */

static struct predicate_lock *enqueue(struct predicate_locks *locks, struct txn *txn, struct predicate_lock entry) {
    struct predicate_lock *queued = pool_get(&locks->pool);
    int index = entry.table->index;
    entry.owner = txn;
    entry.statement = txn->statement;
    entry.previous = locks->last[index];
    *queued = entry;

    if (entry.previous != NULL) {
        entry.previous->next = queued;
    }
    locks->last[index] = queued;
    txn->work.locks++;
    return queued;
}

/* Wakes the owner of an unblocked entry. A scan gets its lock here. A write must repeat its request. */
static void grant(struct cc *cc, struct predicate_lock *entry) {
    struct txn *owner = entry->owner;
    if (!entry->is_change) {
        entry->waits = false;
        entry->held_next = owner->predicates.held;
        owner->predicates.held = entry;
        owner->predicates.queued = NULL;
        owner->locks.taken++;
    }
    txn_wake(cc, owner);
}

/* Removes the entry from its queue, and grants the entries that only it blocked. */
static void dequeue(struct cc *cc, struct predicate_locks *locks, struct predicate_lock *entry) {
    int index = entry->table->index;

    if (entry->previous != NULL) {
        entry->previous->next = entry->next;
    }
    if (entry->next != NULL) {
        entry->next->previous = entry->previous;
    } else {
        locks->last[index] = entry->previous;
    }

    for (struct predicate_lock *behind = entry->next; behind != NULL; behind = behind->next) {
        if (behind->waits && conflicts(entry, behind) && !is_blocked(behind)) {
            grant(cc, behind);
        }
    }
    pool_put(&locks->pool, entry);
}

void predicate_lock_cancel(struct cc *cc, struct predicate_locks *locks, struct txn *txn) {
    struct predicate_lock *entry = txn->predicates.queued;
    if (entry != NULL) {
        txn->predicates.queued = NULL;
        dequeue(cc, locks, entry);
    }
}

void predicate_lock_release(struct cc *cc, struct predicate_locks *locks, struct txn *txn, uint32_t mark) {
    while (txn->predicates.held != NULL && txn->predicates.held->statement >= mark) {
        struct predicate_lock *entry = txn->predicates.held;
        txn->predicates.held = entry->held_next;
        txn->locks.returned++;
        dequeue(cc, locks, entry);
    }
}

/* ---- Requests ---- */

/* Locks the scan's predicate, once for each statement. Returns false if the request is queued. */
bool predicate_lock_scan(struct cc *cc, struct predicate_locks *locks, struct txn *txn, const struct range *range) {
    (void)cc;
    if (predicate_lock_of_statement(txn) != NULL) {
        return true;
    }
    if (txn->predicates.queued != NULL) {
        return false; /* still blocked: a grant would have cleared `queued` */
    }

    struct predicate_lock predicate = {
        .table = range->table, .first = range->first, .last = range->last, .condition = range->condition};
    struct predicate_lock *entry = enqueue(locks, txn, predicate);
    entry->waits = is_blocked(entry);
    if (entry->waits) {
        txn->predicates.queued = entry;
        return false;
    }

    entry->held_next = txn->predicates.held;
    txn->predicates.held = entry;
    txn->locks.taken++;
    return true;
}

/* Returns true if no predicate lock forbids changing the row to `after`. Otherwise the request stays queued. */
bool predicate_lock_change(struct cc *cc, struct predicate_locks *locks, struct txn *txn, const struct row *row,
                           struct image after) {
    struct predicate_lock *entry = txn->predicates.queued;
    if (entry == NULL) {
        struct predicate_lock change = {.table = row->table,
                                        .first = row->key,
                                        .last = row->key,
                                        .is_change = true,
                                        .waits = true,
                                        .row = txn_row_number(txn, row),
                                        .after = after};
        entry = enqueue(locks, txn, change);
        txn->predicates.queued = entry;
    }

    CHECK(entry->is_change && entry->first == row->key);
    if (is_blocked(entry)) {
        return false;
    }
    predicate_lock_cancel(cc, locks, txn); /* a change needs its entry only while it waits */
    return true;
}

/* ---- Blockers ---- */

static bool is_listed(const struct txn_list *list, size_t begin, const struct txn *txn) {
    for (size_t i = begin; i < list->count; i++) {
        if (list->items[i] == txn) {
            return true;
        }
    }
    return false;
}

void predicate_lock_blockers(const struct txn *waiting, struct txn_list *out, size_t max_count, bool holders_only) {
    const struct predicate_lock *entry = waiting->predicates.queued;
    size_t begin = out->count;
    if (entry == NULL) {
        return;
    }

    for (struct predicate_lock *ahead = entry->previous; ahead != NULL; ahead = ahead->previous) {
        if (out->count - begin >= max_count) {
            return;
        }
        if (holders_only && ahead->waits) {
            continue;
        }
        if (conflicts(ahead, entry) && !is_listed(out, begin, ahead->owner)) {
            vector_push(out, ahead->owner);
        }
    }
}

uint32_t predicate_lock_mark(const struct txn *holder, const struct txn *waiting, uint32_t otherwise) {
    uint32_t mark = otherwise;
    for (struct predicate_lock *ahead = waiting->predicates.queued; ahead != NULL; ahead = ahead->previous) {
        bool blocks = ahead->owner == holder && !ahead->waits && conflicts(ahead, waiting->predicates.queued);
        if (blocks) {
            mark = MIN(mark, ahead->statement);
        }
    }
    return mark;
}

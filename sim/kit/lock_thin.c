/* lock_thin.c - the fast path for uncontended locks: upgrade, conversion and release of thin locks (lock.h).
 *
 * A thin lock leaves out the struct lock, and with it the entries in the record's list of granted locks and in the
 * owner's list. So it cannot be shared, waited for, weakened or released early, and it records only one upgrade. It
 * is converted to a struct lock when any of this is needed.
 *
 * The results are the same as with the slow path, in which every lock is a struct lock.
 * tests/conform/test_thin_worlds.c compares the two. Compiling with -DCCSIM_NO_THIN switches thin locks off.
 *
 * Thin locks have no waiters, so they are released in any order. Locks with waiters are released newest first, which
 * decides the order of wake-ups. A converted lock must keep its place in this order. So locks are numbered when they
 * are acquired, and sorted when the order matters.
 *
 * Invariants
 *  1. A record with a thin lock has no other lock, no queue and no gap lock.
 *  2. In the owner's row, `lock` is NULL, lock_order is the lock's number, and lock_statements is the statement that
 *     took the lock. After an upgrade, the upper half of lock_statements is the statement that upgraded it. */
#include "sim/base/check.h"
#include "sim/kit/lock_parts.h"

enum { STATEMENT_BITS = 16 }; /* width of each half of row->lock_statements after an upgrade */

static inline struct txn *owner_of(const struct lock_head *head) {
    return (struct txn *)(head->word - (head->word & LOCK_THIN_MASK));
}
static inline enum lock_mode weaker_of(const struct lock_head *head) {
    return (enum lock_mode)((head->word & LOCK_THIN_MASK) >> LOCK_WEAKER_SHIFT);
}

bool lock_strengthen_thin(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    struct lock_head *head = lock_head_of(row->record);
    enum lock_mode held = lock_thin_mode(head);
    mode = lock_join(held, mode);
    if (mode == held) {
        return true;
    }
    if (weaker_of(head) != MODE_NONE || txn->statement >> STATEMENT_BITS != 0) {
        return false;
    }
    head->word = (uintptr_t)txn + ((uintptr_t)mode << LOCK_THIN_SHIFT) + ((uintptr_t)held << LOCK_WEAKER_SHIFT);
    row->lock_statements |= txn->statement << STATEMENT_BITS;
    cc->lock_upgrades++;
    return true;
}

/* ---- Conversion to a struct lock ---- */

static void note_statements(struct lock *lock, enum lock_mode weaker, uint32_t statements) {
    if (weaker == MODE_NONE) {
        lock->since[lock->mode] = statements;
    } else {
        lock->since[lock->mode] = statements >> STATEMENT_BITS;
        lock->since[weaker] = statements & ((1u << STATEMENT_BITS) - 1);
    }
}

/* The entry in owner->rows for the same record as `row`. */
static struct row *row_of(struct txn *owner, const struct row *row) {
    if (owner->rows.count > TXN_INDEX_FROM) {
        return txn_find_row(owner, row->table, row->key);
    }
    struct row *its = owner->rows.items, *end = its + owner->rows.count;
    while (its < end && its->record != row->record) {
        its++;
    }
    return its < end ? its : NULL;
}

void lock_inflate(struct cc *cc, struct txn *txn, struct row *row) {
    struct lock_head *head = lock_head_of(row->record);
    struct txn *owner = owner_of(head);
    row = owner == txn ? row : row_of(owner, row);
    CHECK(row != NULL && row->lock == NULL);
    struct lock *lock = lock_new(cc, owner, row, lock_thin_mode(head));
    note_statements(lock, weaker_of(head), row->lock_statements);
    lock->order = row->lock_order;
    lock->placed = 0; /* older than every lock that joins it */
    lock->upgrades = NULL;
    lock->aside = false;
    head->granted = row->lock = lock;
    lock_enlist(owner, lock);
}

struct lock lock_as_object(const struct lock_head *head) {
    return (struct lock){.owner = owner_of(head), .mode = (uint8_t)lock_thin_mode(head)};
}

/* ---- Order ---- */

/* Correct even if the numbers wrap around. */
static inline bool is_newer(const struct lock *a, const struct lock *b) { return (int32_t)(a->order - b->order) > 0; }

static struct lock *merge(struct lock *a, struct lock *b) {
    struct lock *first = NULL, **end = &first;
    while (a != NULL && b != NULL) {
        struct lock **newer = is_newer(a, b) ? &a : &b;
        *end = *newer;
        end = &(*newer)->held_next;
        *newer = *end;
    }
    *end = a != NULL ? a : b;
    return first;
}

/* A bottom-up merge sort of the list, newest lock first. */
static __attribute__((noinline)) struct lock *sort(struct lock *locks) {
    struct lock *sorted[32], *all = NULL; /* sorted[i] is NULL or a sorted list of 2^i locks */
    int digits = 0;
    for (struct lock *next, *lock = locks; lock != NULL; lock = next) {
        next = lock->held_next;
        lock->held_next = NULL;
        int i = 0;
        for (; i < digits && sorted[i] != NULL; i++) {
            lock = merge(lock, sorted[i]);
            sorted[i] = NULL;
        }
        digits += i == digits;
        sorted[i] = lock;
    }
    for (int i = 0; i < digits; i++) {
        all = merge(all, sorted[i]);
    }
    return all;
}

struct lock *lock_newest_first(struct lock *locks) {
    const struct lock *lock = locks;
    while (lock != NULL && lock->held_next != NULL && is_newer(lock, lock->held_next)) {
        lock = lock->held_next;
    }
    return lock == NULL || lock->held_next == NULL ? locks : sort(locks);
}

/* ---- All locks of a transaction ---- */

struct lock *lock_all(struct cc *cc, struct txn *txn) {
    if (!txn->locks.start_thin) {
        return txn->locks.held;
    }
    for (uint32_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (lock_is_thin_of(txn, lock_head_of(row->record))) {
            lock_inflate(cc, txn, row);
        }
    }
    txn->locks.held = lock_newest_first(txn->locks.held);
    for (struct lock *lock = txn->locks.held; lock != NULL && lock->held_next != NULL; lock = lock->held_next) {
        lock->held_next->held_previous = lock;
    }
    return txn->locks.held;
}

void lock_release_thin(struct txn *txn) {
    uint32_t count = 0;
    for (const struct row *row = txn->rows.items, *end = row + txn->rows.count; row < end; row++) {
        struct lock_head *head = lock_head_of(row->record);
        if (lock_is_thin_of(txn, head)) {
            head->word = 0;
            count++;
        }
    }
    txn->locks.returned += count;
}

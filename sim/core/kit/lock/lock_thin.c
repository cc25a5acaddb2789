/* lock_thin.c - the fast path for uncontended locks: sharing, upgrade, conversion and release of thin locks (lock.h).
 *
 * A thin lock leaves out the struct lock, and with it the entries in the record's list of granted locks and in the
 * owner's list. So it cannot be waited for, weakened or released early, and it records only one upgrade. It
 * is converted to a struct lock when any of this is needed.
 *
 * The results are the same as with the slow path, in which every lock is a struct lock.
 *
 * Thin locks have no waiters, so they are released in any order. Locks with waiters are released newest first, which
 * decides the order of wake-ups. A converted lock must keep its place in this order. So locks are numbered when they
 * are acquired, and sorted when the order matters.
 *
 * Invariants
 *  1. A record with thin locks has no struct lock, no queue and no gap lock. If it has several, all have the mode S.
 *  2. In the owner's row, `lock` is NULL, lock_order is the lock's number, and lock_statements is the statement that
 *     took the lock. After an upgrade, the upper half of lock_statements is the statement that upgraded it. */
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/kit/lock/lock_private.h"

enum { STATEMENT_BITS = 16 }; /* width of each half of row->lock_statements after an upgrade */

static inline enum lock_mode weaker_of(const struct lock_head *head) {
    return (enum lock_mode)((head->word & LOCK_THIN_MASK) >> LOCK_WEAKER_SHIFT);
}

/* Upgrades the transaction's thin lock. Returns false if a thin lock cannot represent the result. */
static bool strengthen(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    struct lock_head *head = lock_head_of(row->record);
    enum lock_mode held = lock_thin_mode(head);
    mode = lock_join(held, mode);
    if (mode == held) {
        return true;
    }

    uintptr_t only_this_owner = lock_sole_owner(txn);
    bool is_shared = lock_thin_owners(head) != only_this_owner;
    bool was_upgraded = weaker_of(head) != MODE_NONE;
    bool statement_fits = txn->statement < (1u << STATEMENT_BITS);
    if (is_shared || was_upgraded || !statement_fits) {
        return false;
    }

    /* A rollback may need the previous mode and its statement. So the word keeps that mode in a second field.
     * lock_statements keeps that statement in its low bits, and gets the current one in its high bits. */
    head->word = lock_thin_word(only_this_owner, mode) + ((uintptr_t)held << LOCK_WEAKER_SHIFT);
    row->lock_statements |= txn->statement << STATEMENT_BITS;
    cc->lock_upgrades++;
    return true;
}

bool lock_join_thin(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    if (lock_is_thin_of(txn, lock_head_of(row->record))) {
        return strengthen(cc, txn, row, mode);
    }
    if (mode != MODE_S || !txn->locks.start_thin) {
        return false;
    }
    return lock_share_thin(txn, row);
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

    struct row *end = owner->rows.items + owner->rows.count;
    for (struct row *candidate = owner->rows.items; candidate < end; candidate++) {
        if (candidate->record == row->record) {
            return candidate;
        }
    }
    return NULL;
}

/* Converts each thin lock on the row's record to a struct lock. */
void lock_inflate(struct cc *cc, struct txn *txn, struct row *row) {
    struct lock_head *head = lock_head_of(row->record);
    const struct lock_head thin = *head; /* a copy, because the loop overwrites the head */

    /* Reserve a grant number for each possible owner. The loop starts with the newest owner, which gets the highest
     * number. */
    cc->placements += LOCK_OWNERS_MAX;
    uint64_t grant_number = cc->placements;

    /* `owners` packs all owners into one word. Each round takes the newest one, and drops it from the word. */
    struct lock *newer = NULL;
    for (uintptr_t owners = lock_thin_owners(&thin); owners != 0; owners = lock_older_owners(owners)) {
        struct txn *owner = lock_thin_owner(cc, owners);
        struct row *owner_row = owner == txn ? row : row_of(owner, row);
        CHECK(owner_row != NULL && owner_row->lock == NULL);

        struct lock *lock = lock_new(cc, owner, owner_row, lock_thin_mode(&thin));
        note_statements(lock, weaker_of(&thin), owner_row->lock_statements);
        lock->order = owner_row->lock_order;
        lock->placed = grant_number--;
        lock->upgrades = NULL;
        lock->aside = false;

        lock->previous = newer;
        if (newer != NULL) {
            newer->next = lock;
        } else {
            head->granted = lock;
        }
        newer = lock;

        owner_row->lock = lock;
        lock_enlist(owner, lock);
    }
}

/* ---- Order ---- */

/* Compares two locks by the order in which they were acquired. The result is correct even if the numbers wrap
 * around. */
static inline bool is_newer(const struct lock *a, const struct lock *b) { return (int32_t)(a->order - b->order) > 0; }

static struct lock *merge(struct lock *a, struct lock *b) {
    struct lock *first = NULL;
    struct lock **end = &first;
    while (a != NULL && b != NULL) {
        if (is_newer(a, b)) {
            *end = a;
            a = a->held_next;
        } else {
            *end = b;
            b = b->held_next;
        }
        end = &(*end)->held_next;
    }

    *end = a != NULL ? a : b;
    return first;
}

/* A bottom-up merge sort of the list, newest lock first. */
static __attribute__((noinline)) struct lock *sort(struct lock *locks) {
    enum { LEVELS_MAX = 32 };
    struct lock *runs[LEVELS_MAX]; /* runs[i] is NULL or a sorted list of 2^i locks */
    int levels = 0;

    for (struct lock *next, *lock = locks; lock != NULL; lock = next) {
        next = lock->held_next;
        lock->held_next = NULL;

        /* Merges runs of equal length until a level is free. */
        struct lock *run = lock;
        int level = 0;
        while (level < levels && runs[level] != NULL) {
            run = merge(run, runs[level]);
            runs[level] = NULL;
            level++;
        }
        runs[level] = run;
        levels = MAX(levels, level + 1);
    }

    struct lock *all = NULL;
    for (int level = 0; level < levels; level++) {
        all = merge(all, runs[level]);
    }
    return all;
}

struct lock *lock_newest_first(struct lock *locks) {
    for (const struct lock *lock = locks; lock != NULL && lock->held_next != NULL; lock = lock->held_next) {
        if (!is_newer(lock, lock->held_next)) {
            return sort(locks);
        }
    }
    return locks;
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

/* All ones if the condition holds, otherwise 0. */
static inline uintptr_t mask_if(bool condition) { return -(uintptr_t)condition; }

/* Removes one owner from the word of a lock head. `found` is the result of lock_find_slot. If it is 0, the word stays. */
static inline uintptr_t without_owner(uintptr_t word, uintptr_t found) {
    uintptr_t field_start = (found >> (LOCK_SLOT_BITS - 1)) << LOCK_OWNERS_SHIFT;
    uintptr_t below = field_start - 1;                          /* all bits if no field is found */
    uintptr_t older_owners = (word >> LOCK_SLOT_BITS) & ~below; /* moved down by one field */
    word = (word & below) | older_owners;

    bool has_owners = (word >> LOCK_OWNERS_SHIFT) != 0;
    return word & mask_if(has_owners);
}

/* Releases the thin locks of the rows from `row` on, shared or not, and returns their number. Readers share rows at random,
 * so branches on the lock heads would be mispredicted. Masks replace them. The transaction's slot must fit a field. */
static __attribute__((noinline)) uint32_t release_shared(const struct txn *txn, const struct row *row) {
    uint32_t count = 0;
    uint32_t slot = txn->slot;
    for (const struct row *end = txn->rows.items + txn->rows.count; row < end; row++) {
        struct lock_head *head = lock_head_of(row->record);
        uintptr_t owners = head->word >> LOCK_OWNERS_SHIFT;
        uintptr_t has_fields = mask_if(lock_is_thin(head)) & mask_if(owners < LOCK_WIDE);
        uintptr_t found = lock_find_slot(owners, slot) & has_fields;

        head->word = without_owner(head->word, found);
        count += found != 0 ? 1 : 0;
    }
    return count;
}

void lock_release_thin(struct txn *txn) {
    uintptr_t owner = lock_sole_owner(txn);
    uint32_t count = 0;

    const struct row *end = txn->rows.items + txn->rows.count;
    for (const struct row *row = txn->rows.items; row < end; row++) {
        struct lock_head *head = lock_head_of(row->record);
        if (lock_thin_owners(head) == owner) {
            head->word = 0;
            count++;
        } else if (lock_is_thin(head) && owner < LOCK_WIDE) {
            count += release_shared(txn, row);
            break;
        }
    }
    txn->locks.returned += count;
}

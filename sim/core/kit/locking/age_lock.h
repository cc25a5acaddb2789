/* age_lock.h - row locks that are ordered by the age of their transactions, for variants of wound-wait.
 *
 * Each row has a list with one entry for each transaction that uses it. At most one entry owns the row. Unlike in
 * lock.h, an owner can share the row with other entries. The algorithm decides which of them conflict.
 *
 * A transaction can wait in two ways: in the queue of a row (age_lock_enqueue), or for the end of another transaction
 * (writelock_wait_for).
 *
 * Invariants
 *  1. The owner is the last entry. The other entries are sorted, the oldest first, except doomed and sealed ones.
 *  2. Only a row with an owner has a queue. The queue is sorted, the oldest first.
 *  3. A request is granted before its transaction is woken, so a restarted victim cannot overtake it.
 *
 * The transaction's tail must begin with struct age_lock_txn. */
#ifndef CCSIM_CORE_KIT_LOCKING_AGE_LOCK_H
#define CCSIM_CORE_KIT_LOCKING_AGE_LOCK_H

#include "sim/core/kit/locking/age_index.h"
#include "sim/core/kit/validate/writelock.h"

/* A part of the record's tail. */
struct age_lock {
    struct age_entry *last;
};

/* What the locks of all rows share. */
struct age_locks {
    struct pool entries;
    struct age_index index;
    bool retires; /* the algorithm calls age_lock_retire, so the entries of a row may be out of order */
};

struct age_queue {
    struct txn *first, *last;
};

struct age_entry {
    struct age_entry *previous, *next;
    struct txn *txn;
    struct age_lock *lock;
    struct age_queue queue; /* empty unless the entry owns the row */
    uint32_t entered;       /* the statement that made the entry */
    uint32_t owned;         /* the first statement that owned the row; 0: the entry is a reader */
    bool owns;
    bool is_signpost;
    bool marked; /* the algorithm may use this flag as it likes */
};

struct age_lock_txn {
    struct writelock_txn end; /* must be the first member */
    struct age_lock *queued;  /* the lock in whose queue the transaction waits, or NULL */
    struct txn *previous, *next;
    uint32_t row; /* the index in txn->rows of the requested row */
    bool wants_to_own, is_signpost;
};

void age_locks_start(struct age_locks *locks, bool retires);
void age_locks_stop(struct age_locks *locks);

static inline struct age_entry *age_lock_owner(const struct age_lock *lock) {
    return lock->last != NULL && lock->last->owns ? lock->last : NULL;
}

/* Whether the transaction's entry already covers a request to read the row or, with `owns`, to own it. */
static inline bool age_lock_is_granted(const struct row *row, bool owns) {
    if (row->entry == NULL) {
        return false;
    }
    return row->entry->owns || !owns;
}

/* Sets row->entry to a new entry that is in no list. */
static inline struct age_entry *age_entry_new(struct age_locks *locks, struct txn *txn, struct row *row,
                                              struct age_lock *lock, bool owns) {
    struct age_entry *entry = pool_get(&locks->entries);
    row->entry = entry;
    *entry = (struct age_entry){
        .txn = txn, .lock = lock, .entered = txn->statement, .owned = owns ? txn->statement : 0, .owns = owns};
    return entry;
}

/* The usual case, for speed: grants a row that has no entry, and counts the request. Returns false if it has one, or if
 * the pool has no used object. */
static inline bool age_lock_grant_free(struct age_locks *locks, struct txn *txn, struct row *row, struct age_lock *lock,
                                       bool owns) {
    if (lock->last != NULL || !pool_has_used(&locks->entries)) {
        return false;
    }
    txn->work.locks++;
    lock->last = age_entry_new(locks, txn, row, lock, owns);
    return true;
}

/* Adds a reader, or makes `txn` the owner of a row that has none. A reader is placed before the owner, but behind a sealed
 * transaction that has retired. */
void age_lock_grant(struct age_locks *locks, struct txn *txn, struct row *row, struct age_lock *lock, bool owns);

/* Queues a request for a row that another transaction owns. Returns CC_WAIT. */
enum cc_status age_lock_enqueue(struct age_locks *locks, struct txn *txn, const struct row *row, struct age_lock *lock,
                                bool owns);

/* The answer to a request with NOWAIT or SKIP LOCKED that `blocker` prevents. */
enum cc_status age_lock_decline(struct cc *cc, struct txn *txn, const struct row *row, const struct txn *blocker,
                                enum patience patience);

/* Dooms `victim` if it is younger than `txn` and not sealed. */
void age_lock_wound(struct cc *cc, const struct txn *txn, const struct row *row, struct txn *victim);
/* Wounds the transactions of `entry`, which may be NULL, and of the entries before it. They must be sorted. */
void age_lock_wound_up_to(struct cc *cc, const struct txn *txn, const struct row *row, const struct age_entry *entry);

/* Grants the requests in the queue of a former owner, up to the next owner. */
void age_lock_hand_over(struct cc *cc, struct age_locks *locks, struct age_entry *former);

/* The owner gives up the row, and its entry stays in place. No younger transaction may be running before it. */
static inline void age_lock_retire(struct cc *cc, struct age_locks *locks, struct age_entry *owner) {
    owner->owns = false;
    if (owner->queue.first != NULL) {
        age_lock_hand_over(cc, locks, owner);
    }
}

/* Undoes the grants from statement `mark` on. A row that was read keeps a reader's entry (cc.h, law 7). */
void age_lock_rollback(struct cc *cc, struct age_locks *locks, struct txn *txn, uint32_t mark);
/* Ends the transaction's wait, removes its entries, and wakes the transactions that wait for its end. */
void age_lock_release(struct cc *cc, struct age_locks *locks, struct txn *txn);

/* For cc_ops.blockers. It also covers waits for gap locks (lock.h). `ccsim play` shows the entries of every algorithm that
 * has this function. */
void age_lock_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif

/* predicate_lock.h - predicate locks. A scan locks all rows of a range that satisfy its condition, including rows
 * that do not exist yet.
 *
 * Each table has one queue in order of arrival. It holds granted predicates, waiting predicates and waiting changes
 * (writes). A granted change leaves the queue, because its version and its X lock protect it from then on.
 *
 * A change conflicts with a predicate if it makes a row of the range match, and no version of that row matches yet,
 * committed or not. If a version already matches, the row lock orders the two transactions, because a scan locks
 * every row that may match. Two predicates never conflict, nor do two changes.
 *
 * Invariants
 *  1. An entry waits if and only if it conflicts with an earlier entry of another transaction, granted or not. So
 *     scans cannot starve a change.
 *  2. A transaction has at most one waiting entry (txn->predicates.queued), and waits for no other lock meanwhile.
 *
 * Eswaran, Gray, Lorie, Traiger, "The notions of consistency and predicate locks in a database system" (1976).
 * Differs from the paper: a change is a single row, so there is no need to decide whether two predicates overlap. */
#ifndef CCSIM_CORE_KIT_LOCK_PREDICATE_LOCK_H
#define CCSIM_CORE_KIT_LOCK_PREDICATE_LOCK_H

#include "sim/core/kit/txn/instance.h"

struct predicate_lock {
    struct predicate_lock *next, *previous; /* in the table's queue */
    struct predicate_lock *held_next;       /* the owner's predicate locks, newest first */
    struct txn *owner;
    const struct table *table;
    bool waits, is_change;
    uint32_t statement; /* the statement that made the request */
    int64_t first, last;
    struct condition condition;
    uint32_t row;       /* for a change: the row's index in owner->rows; its key is `first` */
    struct image after; /* for a change: the row after the write */
};

struct predicate_locks {
    struct pool pool;
    struct predicate_lock *last[STORE_TABLES_MAX]; /* the newest entry in each table's queue */
};

void predicate_locks_start(struct predicate_locks *locks);
void predicate_locks_stop(struct predicate_locks *locks);

/* The predicate lock that the current statement holds, or NULL. */
static inline const struct predicate_lock *predicate_lock_of_statement(const struct txn *txn) {
    const struct predicate_lock *newest = txn->predicates.held;
    return newest != NULL && newest->statement == txn->statement ? newest : NULL;
}

/* Acquires the predicate lock for a scan. False: the request is queued. The call can be repeated after a wake-up. */
bool predicate_lock_scan(struct cc *cc, struct predicate_locks *locks, struct txn *txn, const struct range *range);

/* Whether the row, which is locked in X, may be changed to `after`. False: the request is queued. True: no entry
 * remains in the queue. */
bool predicate_lock_change(struct cc *cc, struct predicate_locks *locks, struct txn *txn, const struct row *row,
                           struct image after);

/* Withdraws the transaction's waiting entry, if it has one. */
void predicate_lock_cancel(struct cc *cc, struct predicate_locks *locks, struct txn *txn);

/* Releases the predicate locks of statement `mark` and later statements. 0 releases all. */
void predicate_lock_release(struct cc *cc, struct predicate_locks *locks, struct txn *txn, uint32_t mark);

/* Adds the blockers of `waiting`, each once, at most `max_count`: the owners of conflicting entries ahead in the queue.
 * With `holders_only`, only granted entries count. */
void predicate_lock_blockers(const struct txn *waiting, struct txn_list *out, size_t max_count, bool holders_only);

/* A quick test. False: no transaction waits for `txn` in a predicate queue. */
static inline bool predicate_lock_may_block(const struct txn *txn) {
    return txn->predicates.held != NULL || txn->predicates.queued != NULL;
}

/* The earliest statement of `holder` whose predicate lock blocks `waiting`, or `otherwise` if there is none. */
uint32_t predicate_lock_mark(const struct txn *holder, const struct txn *waiting, uint32_t otherwise);

/* Whether the row's newest committed version or an uncommitted one satisfies the condition. If not, a scan need not
 * wait for the row's writer. */
bool predicate_may_match(const struct predicate_lock *predicate, const struct row *row, const struct version *newest);

#endif

/* rowlock.h - the row locks of the multiversion algorithms. Only writes and locking reads take them. Requests wait
 * in FIFO order, and deadlocks are detected.
 *
 * cc_ops.blockers reports the holders for the first waiter, and the requests ahead for later waiters. A deadlock
 * search follows both kinds of edges for every waiter. */
#ifndef CCSIM_CORE_KIT_LOCKING_ROWLOCK_H
#define CCSIM_CORE_KIT_LOCKING_ROWLOCK_H

#include "sim/core/kit/lock/deadlock.h"
#include "sim/core/kit/lock/lock.h"

/* For cc_ops.start: creates the lock table and selects the edges that deadlock searches follow. */
void rowlock_start(struct cc *cc);

/* The usual case, for speed: locks a row that has no lock and no request. False: call rowlock_take. */
static inline bool rowlock_take_free(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    if (!lock_acquire_free(cc, txn, row, mode)) {
        return false;
    }
    txn->work.locks++;
    return true;
}

/* Acquires the lock on the row. After CC_WAIT, repeat the call at the wake-up. */
enum cc_status rowlock_take(struct cc *cc, const struct deadlock_options *options, struct txn *txn, struct row *row,
                            enum lock_mode mode, enum patience patience);

/* Whether the row has a committed version that is newer than the transaction's snapshot. */
bool rowlock_changed_since(struct cc *cc, const struct txn *txn, struct row *row);

/* cc_ops.claim with the rule "first updater wins". Aborts with write_conflict if the row has changed since the
 * snapshot, either before the request or during the wait. */
enum cc_status rowlock_claim(struct cc *cc, const struct deadlock_options *options, struct txn *txn, struct row *row,
                             enum change change, enum patience patience, struct version **base);

/* For READ COMMITTED: undoes the lock or upgrade that the current statement took on a row that it then skipped. */
void rowlock_give_back(struct cc *cc, struct txn *txn, struct row *row);

/* For cc_ops.blockers. */
void rowlock_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif

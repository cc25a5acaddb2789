#include "sim/core/kit/locking/rowlock.h"

#include "sim/core/kit/txn/cause.h"

static void all_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    (void)cc;
    lock_blockers(waiting, out, max_count, /* line_only */ false);
}

void rowlock_start(struct cc *cc) {
    lock_table_start(cc);
    cc->blockers = all_blockers;
}

static enum cc_status wait_in_queue(struct cc *cc, const struct deadlock_options *options, struct txn *txn) {
    enum cc_status status = deadlock_on_wait(cc, options, txn);
    if (status != CC_WAIT) {
        lock_cancel(cc, txn);
    }
    return status;
}

static __attribute__((noinline)) enum cc_status take_slowly(struct cc *cc, const struct deadlock_options *options,
                                                            struct txn *txn, struct row *row, enum lock_mode mode,
                                                            enum patience patience) {
    bool is_repeated_call = txn->locks.queued != NULL;
    if (is_repeated_call) {
        return wait_in_queue(cc, options, txn);
    }

    txn->work.locks++;
    if (lock_acquire(cc, txn, row, mode)) {
        return CC_OK;
    }

    if (patience == NOWAIT) {
        txn_explain_lock(cc, txn, row, mode);
        return txn_fail(txn, REASON_NOWAIT);
    }
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }

    lock_enqueue(cc, txn, row, mode);
    return wait_in_queue(cc, options, txn);
}

enum cc_status rowlock_take(struct cc *cc, const struct deadlock_options *options, struct txn *txn, struct row *row,
                            enum lock_mode mode, enum patience patience) {
    if (txn->locks.queued == NULL && rowlock_take_free(cc, txn, row, mode)) {
        return CC_OK;
    }
    return take_slowly(cc, options, txn, row, mode, patience);
}

bool rowlock_changed_since(struct cc *cc, const struct txn *txn, struct row *row) {
    return store_committed(cc->store, row->table, row->key, row->record)->stamp > txn->snapshot.stamp;
}

/* First updater wins: locks the row, but aborts if a commit has changed it since the transaction's snapshot. */
static __attribute__((noinline)) enum cc_status claim_slowly(struct cc *cc, const struct deadlock_options *options,
                                                             struct txn *txn, struct row *row, enum lock_mode mode,
                                                             enum patience patience, struct version **base) {
    bool held = row->lock != NULL && row->lock->mode >= mode;
    if (!held) {
        if (rowlock_changed_since(cc, txn, row)) {
            return txn_refuse(txn, REASON_WRITE_CONFLICT);
        }
        enum cc_status status = rowlock_take(cc, options, txn, row, mode, patience);
        if (status != CC_OK) {
            return status;
        }
    } else if (row->own == NULL && rowlock_changed_since(cc, txn, row)) {
        /* The call is repeated after a wait, with the lock granted and the row not yet written. The previous holder
         * has committed a change. */
        return txn_refuse(txn, REASON_WRITE_CONFLICT);
    }

    *base = store_newest(cc->store, row->table, row->key, row->record);
    return CC_OK;
}

/* Most rows are unlocked and unchanged. The newest version of an unlocked row is committed. */
enum cc_status rowlock_claim(struct cc *cc, const struct deadlock_options *options, struct txn *txn, struct row *row,
                             enum change change, enum patience patience, struct version **base) {
    enum lock_mode mode = change == LOCK_SHARE ? MODE_S : MODE_X;
    struct version *newest = row->record->newest;
    bool is_unchanged = newest != NULL && newest->stamp <= txn->snapshot.stamp;
    if (is_unchanged && rowlock_take_free(cc, txn, row, mode)) {
        *base = newest;
        return CC_OK;
    }
    return claim_slowly(cc, options, txn, row, mode, patience, base);
}

void rowlock_give_back(struct cc *cc, struct txn *txn, struct row *row) {
    struct lock *lock = row->lock;
    if (lock == NULL || row->own != NULL || lock->since[lock->mode] != txn->statement) {
        return;
    }

    bool shared = lock->mode == MODE_X && lock->since[MODE_S] != 0 && lock->since[MODE_S] < txn->statement;
    lock_weaken(cc, lock, shared ? MODE_S : MODE_NONE);
}

void rowlock_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    (void)cc;
    lock_blockers(waiting, out, max_count, /* line_only */ true);
}

/* 2pl-basic - textbook two-phase locking: serializable, but not strict.
 *
 * Works like `2pl` up to the lock point. From then on, a transaction releases each lock, even X, after its last use
 * of the row. So other transactions can read and overwrite uncommitted data. If the writer rolls back, they abort
 * too, and so do the transactions that depend on them (a cascade).
 * With recoverable = yes, a commit waits for the writers of all data that the transaction read or overwrote. With
 * recoverable = no, a transaction may commit after reading data that is rolled back later (G1a).
 *
 * A scan cannot pass over a row whose deletion is uncommitted, but it needs only S there. With U or X, the workers of
 * a job queue would get past one deleted job for each commit, and would never reach a waiting job.
 *
 * Invariants: see sim/core/kit/locking/lockpoint.h and sim/core/kit/validate/cascade.h. A transaction keeps X on a written row as long as it may use
 * the row again, so it never rewrites a value that another transaction has seen.
 * Paper: Eswaran, Gray, Lorie, Traiger (1976). For recoverability and cascades: Bernstein, Hadzilacos, Goodman,
 * "Concurrency control and recovery in database systems" (1987), sections 1.2 and 3.2.
 * Differs from the paper: next-key locks protect ranges. A cascade also aborts transactions that only overwrote the
 * data. The lock point is at prepare, unless the program declares an earlier one. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/lockpoint.h"
#include "sim/core/kit/validate/cascade.h"

struct two_phase_basic_options {
    struct lockpoint_options lockpoint; /* must be the first member */
    bool recoverable;
};
struct two_phase_basic {
    struct lockpoint lockpoint; /* must be the first member */
    struct cascade cascade;
};
struct two_phase_basic_txn {
    struct lockpoint_txn lockpoint; /* must be the first member */
    struct cascade_txn cascade;
};

static const struct option options[] = {
    LOCKPOINT_OPTIONS,
    CASCADE_OPTION_RECOVERABLE(struct two_phase_basic_options, recoverable, ""),
};
static const struct option_table table = OPTION_TABLE(options, struct two_phase_basic_options);

static struct cascade *cascade_of(const struct cc *cc) { return &((struct two_phase_basic *)cc->state)->cascade; }

static void start(struct cc *cc) {
    const struct two_phase_basic_options *chosen = cc->options;
    const bool keeps_writes = false;
    lockpoint_start(cc, keeps_writes);
    cascade_start(cascade_of(cc), chosen->recoverable, offsetof(struct two_phase_basic_txn, cascade));
}

static void stop(struct cc *cc) {
    cascade_stop(cascade_of(cc));
    locking_stop(cc);
}

static bool is_unrecoverable(const void *chosen) {
    return !((const struct two_phase_basic_options *)chosen)->recoverable;
}

static bool is_scanning(const struct txn *txn) {
    return txn->scans.count > 0 && txn->scans.items[txn->scans.count - 1].statement == txn->statement;
}

/* Whether another transaction has deleted the row, and no other transaction can still write it. */
static bool is_deleted_and_released(struct cc *cc, const struct txn *txn, const struct row *row) {
    const struct lock *strongest = lock_granted(lock_head_of(row->record));
    bool has_other_writer = strongest != NULL && strongest->mode == MODE_X && strongest->owner != txn;
    if (has_other_writer || row->own != NULL) {
        return false;
    }
    return store_newest(cc->store, row->table, row->key, row->record)->absent;
}

/* If the scan has waited for U or X on the deleted row, it keeps only S. So do the scans that wait behind it. */
static void share_with_scans(struct cc *cc, const struct txn *txn, struct lock *lock) {
    if (lock != NULL && lock->mode != MODE_S && lock_before(lock, txn->statement) <= MODE_S) {
        lock_share(cc, lock, is_scanning);
    }
}

static enum cc_status basic_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                 enum patience patience, struct version **seen) {
    bool scans_for_update = intent >= SEE_UPDATE && is_scanning(txn);
    if (scans_for_update && !locking_is_queued(txn) && is_deleted_and_released(cc, txn, row)) {
        share_with_scans(cc, txn, row->lock);
        intent = SEE_SHARE;
    }

    enum cc_status status = lockpoint_read(cc, txn, row, intent, patience, seen);
    row->claimed = CLAIMED_NOT; /* basic_claim must run: it records the dependency on the writer */
    if (status != CC_OK) {
        return status;
    }
    return cascade_meet(cc, cascade_of(cc), txn, row, *seen, CASCADE_READ, patience);
}

/* Records the dependency on the writer of the replaced version as soon as the row is locked. It cannot come later:
 * lockpoint_claim already tests that version against other transactions' predicate locks, and may wait for them. */
static enum cc_status basic_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                  enum patience patience, struct version **base) {
    enum cc_status status = lockpoint_take(cc, txn, row, change, patience);
    if (status != CC_OK) {
        return status;
    }

    *base = store_newest(cc->store, row->table, row->key, row->record);
    status = cascade_meet(cc, cascade_of(cc), txn, row, *base, CASCADE_OVERWRITE, patience);
    if (status != CC_OK) {
        return status;
    }

    return lockpoint_claim(cc, txn, row, change, patience, base);
}

static void basic_statement_end(struct cc *cc, struct txn *txn, bool failed) {
    if (failed) {
        cascade_forget_statement(cascade_of(cc), txn);
    }
    lockpoint_statement_end(cc, txn, failed);
}

static void basic_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    cascade_rollback(cc, cascade_of(cc), txn, mark);
    lockpoint_rollback(cc, txn, mark);
}

static enum cc_status basic_prepare(struct cc *cc, struct txn *txn) {
    lockpoint_prepare(cc, txn);
    return cascade_prepare(cascade_of(cc), txn);
}

static void basic_commit(struct cc *cc, struct txn *txn) {
    locking_commit(cc, txn);
    cascade_commit(cc, cascade_of(cc), txn);
}

static void basic_abort(struct cc *cc, struct txn *txn) {
    cascade_abort(cc, cascade_of(cc), txn);
    locking_abort(cc, txn);
}

static void basic_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    if (locking_is_queued(waiting)) {
        locking_blockers(cc, waiting, out, max_count);
    } else {
        cascade_blockers(cascade_of(cc), waiting, out, max_count);
    }
}

const struct cc_ops cc_2pl_basic = {
    .name = "2pl-basic",
    .family = CC_FAMILY_LOCKING,
    .summary = "two-phase locking: may release any lock once it has all its locks, so aborts can cascade",
    .paper = "Eswaran, Gray, Lorie, Traiger 1976",
    .flags = CC_SHOWS_DIRTY,
    .unrecoverable = is_unrecoverable,
    .options = &table,
    .state_size = sizeof(struct two_phase_basic),
    .txn_size = sizeof(struct two_phase_basic_txn),
    .start = start,
    .stop = stop,
    .read = basic_read,
    .claim = basic_claim,
    .statement_end = basic_statement_end,
    .rollback = basic_rollback,
    .prepare = basic_prepare,
    .commit = basic_commit,
    .abort = basic_abort,
    .blockers = basic_blockers,
    LOCKPOINT_OPS,
};

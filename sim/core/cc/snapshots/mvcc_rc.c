/* mvcc-rc - multiversion READ COMMITTED: each statement has its own snapshot.
 *
 * A plain read uses the statement's snapshot and never waits. A write or a locking read finds its rows in the
 * snapshot and locks the matching ones until the transaction ends. It then tests its condition again on the row's
 * newest version, which may have been committed meanwhile. If the row is deleted or no longer matches, it is skipped
 * and unlocked. A row that matches only in a newer version is not found. Deadlocks are detected.
 *
 * The queue of a row is FIFO until a change of the row commits. Then the first waiter gets the lock, and the other
 * waiters leave the FIFO order: they are served before new requests, the last of them first. This order was measured
 * on a real engine, in which all waiters race for the new version.
 *
 * Invariants: an uncommitted version is the newest of its row and belongs to the holder of the X lock. A snapshot is
 * open only during a statement.
 * Paper: Berenson et al., "A critique of ANSI SQL isolation levels" (1995), "Oracle read consistency". The second
 * test of the condition follows PostgreSQL.
 * Differs from the paper: a statement locks its rows one by one. If a row has changed, the statement continues with
 * the new version instead of restarting. */
#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/rowlock.h"
#include "sim/core/kit/version/snapshot.h"
#include "sim/core/kit/version/versions.h"

struct mvcc_rc_options {
    struct deadlock_options deadlock;
    struct version_options versions;
};

static const struct option options[] = {DEADLOCK_OPTIONS(struct mvcc_rc_options, deadlock, "requester"),
                                        VERSION_OPTIONS(struct mvcc_rc_options, versions)};
static const struct option_table table = OPTION_TABLE(options, struct mvcc_rc_options);

static const struct deadlock_options *deadlock_of(const struct cc *cc) {
    return &((const struct mvcc_rc_options *)cc->options)->deadlock;
}

static void mvcc_rc_start(struct cc *cc) {
    rowlock_start(cc);
    versions_start(cc, &((const struct mvcc_rc_options *)cc->options)->versions);
}

static enum cc_status mvcc_rc_statement(struct cc *cc, struct txn *txn, enum intent intent) {
    (void)intent;
    CHECK(txn->snapshot.stamp == 0 || txn->current.continues);
    snapshot_open(cc, txn);
    return CC_OK;
}

static enum cc_status mvcc_rc_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                   enum patience patience, struct version **seen) {
    (void)intent;
    (void)patience;
    *seen = snapshot_or_latest(cc, txn, row);
    return CC_OK;
}

static enum cc_status mvcc_rc_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                    enum patience patience, struct version **base) {
    enum lock_mode mode = change == LOCK_SHARE ? MODE_S : MODE_X;
    if (row->lock == NULL || row->lock->mode < mode) {
        enum cc_status status = rowlock_take(cc, deadlock_of(cc), txn, row, mode, patience);
        if (status != CC_OK) {
            return status;
        }
    }

    *base = store_newest(cc->store, row->table, row->key, row->record);
    return CC_OK;
}

static void mvcc_rc_statement_end(struct cc *cc, struct txn *txn, bool failed) {
    if (failed) {
        lock_forget_statement(cc, txn, txn->statement);
    }
    snapshot_close(cc, txn);
}

static void mvcc_rc_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    lock_rollback(cc, txn, mark, /* keeps_reads */ false);
}

static void mvcc_rc_commit(struct cc *cc, struct txn *txn) {
    txn_publish(txn, cc->store, /* private_writes */ false);
    snapshot_close(cc, txn);
}

/* Releases all locks. The remaining waiters of each changed row leave the FIFO order. */
static void mvcc_rc_release(struct cc *cc, struct txn *txn) {
    if (!lock_is_waited_for(txn)) {
        lock_release_all(cc, txn);
        return;
    }

    while (txn->locks.held != NULL) {
        struct lock_head *head = txn->locks.held->head;
        bool changed = lock_row(txn->locks.held)->own != NULL;
        lock_weaken(cc, txn->locks.held, MODE_NONE);
        if (changed && lock_more(head) != NULL) {
            lock_step_aside(cc, head);
        }
    }
}

static void mvcc_rc_abort(struct cc *cc, struct txn *txn) {
    lock_cancel(cc, txn);
    lock_release_all(cc, txn);
    snapshot_close(cc, txn);
}

static void mvcc_rc_timer(struct cc *cc, struct txn *txn, int tag) {
    (void)tag;
    deadlock_on_timer(cc, deadlock_of(cc), txn);
}

const struct cc_ops cc_mvcc_rc = {
    .name = "mvcc-rc",
    .family = CC_FAMILY_SNAPSHOTS,
    .summary = "read committed: each statement reads its own snapshot, and writes use the newest version",
    .paper = "Berenson et al. 1995",
    .levels = 1u << LEVEL_RC,
    .level = LEVEL_RC,
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .options = &table,
    .state_size = 1,
    .record_size = sizeof(struct lock_head),
    .start = mvcc_rc_start,
    .stop = lock_table_stop,
    .statement = mvcc_rc_statement,
    .read = mvcc_rc_read,
    .claim = mvcc_rc_claim,
    .unmatched = rowlock_give_back,
    .statement_end = mvcc_rc_statement_end,
    .rollback = mvcc_rc_rollback,
    .commit = mvcc_rc_commit,
    .release = mvcc_rc_release,
    .abort = mvcc_rc_abort,
    .timer = mvcc_rc_timer,
    .blockers = rowlock_blockers,
    .bounds_gap = lock_bounds_gap,
};

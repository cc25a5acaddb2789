/* si - snapshot isolation, first updater wins.
 *
 * A transaction takes its snapshot at its first statement. Reads see the versions committed before that, and never
 * wait. A write, an insert or a locking read locks the row. If the row has changed since the snapshot, the
 * transaction aborts at once. If another transaction is changing the row, it waits in FIFO order: it aborts if that
 * writer commits, and continues if that writer aborts. Deadlocks are detected. By default, the victim is the
 * transaction that closes the cycle.
 *
 * Invariants: a row's uncommitted versions belong to its lock holder. Every version that an open snapshot sees is
 * kept.
 * Paper: Berenson, Bernstein, Gray, Melton, O'Neil, O'Neil, "A critique of ANSI SQL isolation levels" (1995). First
 * updater wins as in PostgreSQL.
 * Differs from the paper: conflicts are found at the write, not at the commit. The first statement takes the
 * snapshot. */
#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/rowlock.h"
#include "sim/core/kit/version/snapshot.h"
#include "sim/core/kit/version/versions.h"

struct si_options {
    struct deadlock_options deadlock;
    struct version_options versions;
};

static const struct option options[] = {DEADLOCK_OPTIONS(struct si_options, deadlock, "requester"),
                                        VERSION_OPTIONS(struct si_options, versions)};
static const struct option_table table = OPTION_TABLE(options, struct si_options);

static const struct deadlock_options *deadlock_of(const struct cc *cc) {
    return &((const struct si_options *)cc->options)->deadlock;
}

static void si_start(struct cc *cc) {
    rowlock_start(cc);
    versions_start(cc, &((const struct si_options *)cc->options)->versions);
}

static enum cc_status si_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                              enum patience patience, struct version **seen) {
    (void)intent;
    (void)patience;
    *seen = snapshot_version(cc, txn, row);
    return CC_OK;
}

static enum cc_status si_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                               enum patience patience, struct version **base) {
    return rowlock_claim(cc, deadlock_of(cc), txn, row, change, patience, base);
}

static void si_statement_end(struct cc *cc, struct txn *txn, bool failed) {
    if (failed) {
        lock_forget_statement(cc, txn, txn->statement);
    }
}

static void si_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    lock_rollback(cc, txn, mark, /* keeps_reads */ false);
}

static void si_commit(struct cc *cc, struct txn *txn) {
    txn_publish(txn, cc->store, /* private_writes */ false);
    snapshot_close(cc, txn);
}

static void si_release(struct cc *cc, struct txn *txn) { lock_release_all(cc, txn); }

static void si_abort(struct cc *cc, struct txn *txn) {
    lock_cancel(cc, txn);
    lock_release_all(cc, txn);
    snapshot_close(cc, txn);
}

static void si_timer(struct cc *cc, struct txn *txn, int tag) {
    (void)tag;
    deadlock_on_timer(cc, deadlock_of(cc), txn);
}

const struct cc_ops cc_si = {
    .name = "si",
    .family = CC_FAMILY_SNAPSHOTS,
    .summary = "snapshot isolation, first updater wins",
    .paper = "Berenson et al. 1995",
    .levels = 1u << LEVEL_SI,
    .level = LEVEL_SI,
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .options = &table,
    .state_size = 1,
    .record_size = sizeof(struct lock_head),
    .start = si_start,
    .stop = lock_table_stop,
    .statement = snapshot_open_once,
    .read = si_read,
    .claim = si_claim,
    .statement_end = si_statement_end,
    .silent_levels = 1u << LEVEL_SI,
    .rollback = si_rollback,
    .commit = si_commit,
    .release = si_release,
    .abort = si_abort,
    .timer = si_timer,
    .blockers = rowlock_blockers,
    .bounds_gap = lock_bounds_gap,
};

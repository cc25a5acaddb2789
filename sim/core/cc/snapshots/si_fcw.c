/* si-fcw - snapshot isolation, first committer wins.
 *
 * Reads use the transaction's snapshot. Writes are private until the commit, so two transactions may write the same
 * row, and the first to prepare wins. Prepare checks each row that the transaction wrote or read FOR UPDATE or FOR
 * SHARE. The transaction aborts if the row was changed since the snapshot, or if a sealed transaction will change
 * it. A transaction is sealed once it has passed prepare. No transaction ever waits.
 *
 * Each record counts its sealed writers and its sealed locking readers. A writer aborts if either count is above
 * zero, so a locking read stays valid until its commit.
 *
 * Invariants: a record has at most one sealed writer. The counts are zero while no transaction is sealed.
 * Paper: Berenson et al., "A critique of ANSI SQL isolation levels" (1995).
 * Differs from the paper: the first statement takes the snapshot. NOWAIT and SKIP LOCKED never find a locked row. */
#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/version/snapshot.h"
#include "sim/core/kit/version/versions.h"

/* Stored in the tail of each record. */
struct fcw_record {
    uint32_t writers; /* sealed transactions that change the row */
    uint32_t lockers; /* sealed transactions that only read the row with a lock */
};

static struct fcw_record *tail_of(const struct row *row) { return record_tail(row->record); }

static enum cc_status fcw_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                               enum patience patience, struct version **seen) {
    (void)patience;
    *seen = snapshot_version(cc, txn, row);
    /* A write skips fcw_claim if it read its own version or the newest one. In other cases fcw_claim must run: it
     * records a locking read and counts the work of finding an older version. */
    bool sees_latest = row->own != NULL || *seen == row->record->newest;
    row->claimed = intent == SEE_WRITE && sees_latest ? CLAIMED : CLAIMED_NOT;
    return CC_OK;
}

/* Sets row->mark to the first statement that read the row with a lock. The mark is 0 if there is none. */
static enum cc_status fcw_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                enum patience patience, struct version **base) {
    (void)patience;
    bool locks_only = change == LOCK_SHARE || change == LOCK_UPDATE;
    if (locks_only && row->mark == 0) {
        row->mark = txn->statement;
    }
    *base = snapshot_version(cc, txn, row);
    return CC_OK;
}

static void fcw_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    (void)cc;
    for (size_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->mark >= mark) {
            row->mark = 0;
        }
    }
}

static bool has_conflict(struct cc *cc, const struct txn *txn, const struct row *row) {
    const struct fcw_record *tail = tail_of(row);
    const struct version *newest = store_newest(cc->store, row->table, row->key, row->record);
    bool is_changed = newest->stamp > txn->snapshot.stamp;
    bool overwrites_locking_read = row->own != NULL && tail->lockers > 0;
    return is_changed || tail->writers > 0 || overwrites_locking_read;
}

/* Adds `sign` (1 or -1) to the `writers` or `lockers` count of each row that the transaction wrote or locked. */
static void add_to_sealed_counts(struct txn *txn, int sign) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->own != NULL) {
            tail_of(row)->writers += (uint32_t)sign;
        } else if (row->mark != 0) {
            tail_of(row)->lockers += (uint32_t)sign;
        }
    }
}

static enum cc_status fcw_prepare(struct cc *cc, struct txn *txn) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool is_written_or_locked = row->own != NULL || row->mark != 0;
        if (!is_written_or_locked) {
            continue;
        }

        txn->work.validated++;
        if (has_conflict(cc, txn, row)) {
            txn_explain(cc, txn, /* other */ 0, CAUSE_CHANGED, row);
            return txn_refuse(txn, REASON_WRITE_CONFLICT);
        }
    }

    add_to_sealed_counts(txn, 1);
    return CC_OK;
}

static void fcw_commit(struct cc *cc, struct txn *txn) {
    add_to_sealed_counts(txn, -1);
    txn_publish(txn, cc->store, /* private_writes */ true);
    snapshot_close(cc, txn);
}

static void fcw_abort(struct cc *cc, struct txn *txn) { snapshot_close(cc, txn); }

const struct cc_ops cc_si_fcw = {
    .name = "si-fcw",
    .family = CC_FAMILY_SNAPSHOTS,
    .summary = "snapshot isolation, first committer wins",
    .paper = "Berenson et al. 1995",
    .levels = 1u << LEVEL_SI,
    .level = LEVEL_SI,
    .flags = CC_PRIVATE_WRITES | CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .options = &versions_only_options,
    .record_size = sizeof(struct fcw_record),
    .start = versions_only_start,
    .statement = snapshot_open_once,
    .read = fcw_read,
    .claim = fcw_claim,
    .rollback = fcw_rollback,
    .prepare = fcw_prepare,
    .commit = fcw_commit,
    .abort = fcw_abort,
};

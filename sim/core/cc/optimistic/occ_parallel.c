/* occ-parallel - optimistic concurrency control with parallel validation.
 *
 * As in occ, transactions read the newest committed versions and write privately. But a validation does not wait for
 * the write phases of other transactions. The transactions between validation and the end of their write phase form
 * the active set. A transaction passes and joins that set if
 *  - no row that it read was overwritten by a commit since its start, and
 *  - no member of the active set writes a row that it read or wrote.
 * So log flushes can overlap. In return, a transaction can fail because of a write that is not installed yet.
 *
 * Invariants: the serial order is the validation order. The write sets in the active set are disjoint, so they can
 * be installed in any order. No transaction waits.
 * Paper: Kung, Robinson, "On optimistic methods for concurrency control" (1981), section 5.
 * Differs from the paper: validation is atomic, so no member of the active set can still fail. A transaction starts
 * with its first statement. Locking reads are plain reads. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/txn/roster.h"
#include "sim/core/kit/validate/overlap.h"
#include "sim/core/kit/validate/validation.h"
#include "sim/core/kit/version/snapshot.h"

/* Stored in the tail of each record: the member of the active set that writes it, or NULL. */
struct parallel_head {
    struct txn *writer;
};

static struct parallel_head *head_of(struct record *record) { return record_tail(record); }

/* ---- The active set ---- */

static void set_writer(const struct txn *txn, struct txn *writer) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        head_of(txn_written_row(txn, i)->record)->writer = writer;
    }
}

/* Whether a member of the active set writes a row that `txn` has read, scanned or written. */
static bool conflicts_with_active_set(const struct cc *cc, struct txn *txn) {
    const struct roster *active_set = cc->state;
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool was_read = row->read_statement != 0;
        bool depends_on_presence = row->note != 0;
        bool is_accessed = was_read || depends_on_presence || row->own != NULL;
        if (is_accessed && head_of(row->record)->writer != NULL) {
            txn_explain(cc, txn, head_of(row->record)->writer->id, CAUSE_VALIDATED, row);
            return true;
        }
    }

    for (size_t i = 0; i < txn->scans.count; i++) {
        const struct scan *scan = &txn->scans.items[i];
        for (const struct txn *active = active_set->first; active != NULL; active = roster_next(active)) {
            txn->work.validated++;
            const struct row *written = overlap_write(active, scan->table, scan->first, scan->last);
            if (written != NULL) {
                CAUSE_REPORT(cc, .kind = CAUSE_VALIDATED, .txn = txn->id, .other = active->id, .row = written,
                             .scope = SCOPE_RANGE);
                return true;
            }
        }
    }
    return false;
}

static enum cc_status parallel_prepare(struct cc *cc, struct txn *txn) {
    if (!validation_passes(cc, txn, /* by_version */ false, /* is_others */ NULL) ||
        conflicts_with_active_set(cc, txn)) {
        return txn_refuse(txn, REASON_VALIDATION);
    }
    roster_join(cc->state, txn);
    set_writer(txn, txn);
    return CC_OK;
}

static void parallel_commit(struct cc *cc, struct txn *txn) {
    roster_leave(cc->state, txn);
    set_writer(txn, NULL);
    txn_publish(txn, cc->store, /* private_writes */ true);
    snapshot_close(cc, txn);
}

static void parallel_abort(struct cc *cc, struct txn *txn) { snapshot_close(cc, txn); }

static enum display_validation validation(const void *chosen) {
    (void)chosen;
    return DISPLAY_BACKWARD;
}

const struct cc_ops cc_occ_parallel = {
    .name = "occ-parallel",
    .family = CC_FAMILY_OPTIMISTIC,
    .summary = "optimistic: validates while other transactions are still committing",
    .paper = "Kung, Robinson 1981",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_PRIVATE_WRITES | CC_VALIDATION_STEPS | CC_KEEPS_TOMBSTONES | CC_RESTART_ADAPTIVE,
    .display = &(const struct display){.validation = validation},
    .state_size = sizeof(struct roster), /* the active set */
    .txn_size = sizeof(struct roster_link),
    .record_size = sizeof(struct parallel_head),
    .statement = snapshot_open_once,
    .read = validation_read_and_claim,
    .claim = validation_claim,
    .prepare = parallel_prepare,
    .commit = parallel_commit,
    .abort = parallel_abort,
};

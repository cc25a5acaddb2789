/* mvto - multiversion timestamp ordering: a read never causes an abort.
 *
 * Each attempt has a new timestamp, txn->id. A transaction reads the newest version whose writer is not younger than
 * itself. If that version is uncommitted, it waits for the writer to end. A write goes directly above that version,
 * possibly below younger versions. The writer aborts (ts_late) if a younger transaction has read the replaced
 * version. A scan leaves a read timestamp on each version and each gap that it passes. An insert aborts if a younger
 * transaction has scanned the gap.
 *
 * Invariants
 *  1. The versions of a row are in timestamp order, which is also the serial order.
 *  2. A transaction waits only for older transactions, so there is no deadlock.
 *  3. A version is kept until all live transactions began after the commit of the next version.
 *  4. A write by key relies on the existence of its row, so no delete may be placed below it. If it finds no row,
 *     that counts as a read of the absent row.
 * Paper: Reed, "Naming and synchronization in a decentralized computer system" (1978); Bernstein, Goodman,
 * "Multiversion concurrency control - theory and algorithms" (1983).
 * Differs from the paper: readers wait for uncommitted versions, so aborts do not cascade. Gaps have read
 * timestamps. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/version/timestamp_versions.h"
#include "sim/core/kit/version/versions.h"

static enum cc_status mvto_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                enum patience patience, struct version **seen) {
    (void)intent;
    if (row->own != NULL) {
        *seen = row->own;
        return CC_OK;
    }

    struct version *version = timestamp_visible(cc, txn, row);
    bool is_uncommitted = version->stamp == 0;
    if (is_uncommitted) {
        return timestamp_wait(cc, txn, version, patience);
    }

    timestamp_note_read(txn, row, version);
    /* If no younger transaction has read or written the row, a write needs no further check. */
    bool is_youngest = timestamp_version_of(version)->read == txn->id && version == row->record->newest;
    row->claimed = is_youngest ? CLAIMED : CLAIMED_NOT;
    *seen = version;
    return CC_OK;
}

/* Checks the transaction's first write of a row. The new version will go directly above `base`. */
static enum cc_status check_first_write(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                        enum patience patience, struct version *base) {
    if (base->stamp == 0) {
        return timestamp_wait(cc, txn, base, patience);
    }
    if (timestamp_version_of(base)->read > txn->id) {
        return timestamp_refuse(cc, txn, timestamp_version_of(base)->read, CAUSE_READ, row);
    }

    if (change == PUT_INSERT) {
        return timestamp_enter_gap(cc, txn, row, timestamp_has_gap_stamp);
    }
    if (base->absent) {
        timestamp_note_read(txn, row, base);
    }
    return CC_OK;
}

static enum cc_status mvto_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                 enum patience patience, struct version **base) {
    if (row->own != NULL) {
        *base = row->own;
    } else {
        *base = timestamp_visible(cc, txn, row);
    }
    if (change == LOCK_SHARE || change == LOCK_UPDATE) {
        return CC_OK; /* mvto_read has just checked the row */
    }

    if (row->own == NULL) {
        enum cc_status status = check_first_write(cc, txn, row, change, patience, *base);
        if (status != CC_OK) {
            return status;
        }
    }

    /* A delete must not go below a younger write (invariant 4). */
    if (change == PUT_DELETE && *base != row->record->newest) {
        return timestamp_refuse(cc, txn, row->record->newest->writer, CAUSE_WROTE, row);
    }
    return CC_OK;
}

static void mvto_commit(struct cc *cc, struct txn *txn) {
    txn_publish(txn, cc->store, /* private_writes */ false);
    timestamp_end(cc, txn);
}

/* Removes the transaction's versions first: they may lie among the old versions that timestamp_end purges. */
static void mvto_abort(struct cc *cc, struct txn *txn) {
    txn_undo(txn, cc->store, 0, /* private_writes */ false);
    timestamp_end(cc, txn);
}

/* Returns the read timestamp to display. In textbooks, a new version's read timestamp equals its write timestamp.
 * The algorithm stores 0 instead, because only younger readers matter. */
static uint64_t read_stamp(struct record *record, struct version *version) {
    (void)record;
    return timestamp_max(timestamp_version_of(version)->read, version->writer);
}

const struct cc_ops cc_mvto = {
    .name = "mvto",
    .family = CC_FAMILY_TIMESTAMPS,
    .summary = "multiversion timestamp ordering",
    .paper = "Reed 1978",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES | CC_LOOKS_AGAIN,
    .options = &versions_only_options,
    .display = &(const struct display){.timestamp = DISPLAY_ATTEMPT, .read_stamp = read_stamp},
    .state_size = sizeof(struct timestamp_state),
    .txn_size = sizeof(struct timestamp_txn),
    .record_size = sizeof(struct timestamp_mark),
    .version_size = sizeof(struct timestamp_version),
    .start = versions_only_start,
    .stop = timestamp_stop,
    .begin = timestamp_begin,
    .range = timestamp_range,
    .read = mvto_read,
    .claim = mvto_claim,
    .rollback = timestamp_rollback,
    .commit = mvto_commit,
    .abort = mvto_abort,
    .blockers = timestamp_blockers,
    .bounds_gap = timestamp_has_gap_stamp,
};

/* to - timestamp ordering: conflicting accesses must happen in the order in which their transactions began.
 *
 * Each attempt has a new timestamp, txn->id. A reader aborts (ts_late) if a younger transaction has written the row.
 * A writer aborts if a younger transaction has read or written the row. A scan leaves a read timestamp on each row
 * and each gap that it passes. An insert aborts if a younger transaction has scanned the gap.
 *
 * The option `strict` decides what happens at an uncommitted version of an older transaction:
 *  - yes: the access waits until the writer ends.
 *  - no (the raw form): the access continues, and its transaction aborts if the writer rolls back. With recoverable
 *    = yes, its commit waits for the writer. Otherwise it may commit a read of data that is rolled back later (G1a).
 *
 * Invariants
 *  1. A transaction waits only for older transactions, so there is no deadlock.
 *  2. The serial order is the timestamp order. A write by key that finds no row counts as a read of the absent row.
 *  3. In the raw form, a row's versions are in timestamp order. A transaction cannot write a row again after a
 *     younger transaction has read or overwritten it.
 *  4. A deleted row keeps its record and the deleter's timestamp until all live transactions are younger.
 * Paper: Bernstein, Goodman, "Timestamp-based algorithms for concurrency control in distributed database systems"
 * (1980).
 * Differs from the paper: waiting replaces buffered prewrites. A younger uncommitted write aborts a reader at once.
 * Gaps have read timestamps. In the raw form, a cascade also aborts transactions that only overwrote the data. */
#include "sim/core/cc/timestamps/to.h"

#include "sim/core/kit/validate/cascade.h"

struct to_options {
    bool strict, recoverable;
};
struct to_state {
    struct timestamp_state timestamp; /* must be the first member */
    struct cascade cascade;
};
struct to_txn {
    struct timestamp_txn timestamp; /* must be the first member */
    struct cascade_txn cascade;     /* used only with strict = no */
};

static const struct option options[] = {
    {.name = "strict",
     .type = OPTION_BOOL,
     .offset = offsetof(struct to_options, strict),
     .fallback = "yes",
     .help = "yes: a transaction waits for an older transaction's uncommitted write. no: it reads or overwrites "
             "the uncommitted row, and aborts if the writer rolls back"},
    CASCADE_OPTION_RECOVERABLE(struct to_options, recoverable, ". No effect with strict = yes"),
};
static const struct option_table table = OPTION_TABLE(options, struct to_options);

bool to_bounds_gap(const struct record *record) {
    const struct timestamp_mark *mark = (const struct timestamp_mark *)(const void *)(record + 1);
    return (mark->gap | mark->erased) != 0;
}

static uint64_t read_stamp(struct record *record, struct version *version) {
    (void)version;
    return timestamp_mark_of(record)->read;
}
const struct display to_display = {.timestamp = DISPLAY_ATTEMPT, .read_stamp = read_stamp};

static void stamp_read(struct txn *txn, struct row *row) {
    struct timestamp_mark *mark = timestamp_mark_of(row->record);
    mark->read = timestamp_max(mark->read, txn->id);
}

enum cc_status to_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent, enum patience patience,
                       struct version **seen) {
    (void)intent;
    if (row->own != NULL) {
        *seen = row->own;
        return CC_OK;
    }

    struct version *newest = store_newest(cc->store, row->table, row->key, row->record);
    bool has_younger_writer = newest->writer > txn->id;
    if (has_younger_writer) {
        return timestamp_refuse(cc, txn, newest->writer, CAUSE_WROTE, row);
    }
    bool is_uncommitted = newest->stamp == 0;
    if (is_uncommitted) {
        return timestamp_wait(cc, txn, newest, patience);
    }

    stamp_read(txn, row);
    /* If no younger transaction has read the row, a write needs no further check. */
    bool is_youngest_reader = timestamp_mark_of(row->record)->read == txn->id;
    row->claimed = is_youngest_reader ? CLAIMED : CLAIMED_NOT;
    *seen = newest;
    return CC_OK;
}

bool to_is_checked(const struct row *row, enum change change) { return row->own != NULL || !txn_change_writes(change); }

/* Last step of a claim. An insert checks its gap for younger scans. Any other write of an absent row counts as a
 * read. */
static enum cc_status finish_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                   const struct version *base) {
    if (change == PUT_INSERT) {
        return timestamp_enter_gap(cc, txn, row, to_bounds_gap);
    }
    if (base->absent) {
        stamp_read(txn, row);
    }
    return CC_OK;
}

enum cc_status to_take(struct cc *cc, struct txn *txn, struct row *row, enum change change, enum patience patience,
                       const struct version *base) {
    if (base->stamp == 0) {
        return timestamp_wait(cc, txn, base, patience);
    }
    return finish_claim(cc, txn, row, change, base);
}

static enum cc_status strict_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                   enum patience patience, struct version **base) {
    *base = row->own != NULL ? row->own : store_newest(cc->store, row->table, row->key, row->record);
    if (to_is_checked(row, change)) {
        return CC_OK;
    }

    if (timestamp_mark_of(row->record)->read > txn->id) {
        return timestamp_refuse(cc, txn, timestamp_mark_of(row->record)->read, CAUSE_READ, row);
    }
    if ((*base)->writer > txn->id) {
        return timestamp_refuse(cc, txn, (*base)->writer, CAUSE_WROTE, row);
    }
    return to_take(cc, txn, row, change, patience, *base);
}

void to_commit(struct cc *cc, struct txn *txn) {
    for (size_t i = 0; i < txn->writes.count; i++) {
        struct row *row = txn_written_row(txn, i);
        if (row->own->absent) {
            timestamp_mark_of(row->record)->erased = txn->id;
        }
    }
    txn_publish(txn, cc->store, /* private_writes */ false);
    timestamp_end(cc, txn);
}

/* ---- The raw form (strict = no) ---- */

static struct cascade *cascade_of(const struct cc *cc) { return &((struct to_state *)cc->state)->cascade; }
static bool is_strict(const struct cc *cc) { return ((const struct to_options *)cc->options)->strict; }

static bool is_unrecoverable(const void *values) {
    const struct to_options *chosen = values;
    return !chosen->strict && !chosen->recoverable;
}

static enum cc_status raw_read(struct cc *cc, struct txn *txn, struct row *row, enum patience patience,
                               struct version **seen) {
    *seen = store_newest(cc->store, row->table, row->key, row->record);
    if ((*seen)->writer > txn->id) {
        /* A younger transaction wrote the row. The reader aborts even if it has written an older version itself. */
        return timestamp_refuse(cc, txn, (*seen)->writer, CAUSE_WROTE, row);
    }

    enum cc_status status = cascade_meet(cc, cascade_of(cc), txn, row, *seen, CASCADE_READ, patience);
    if (status == CC_OK && row->own == NULL) {
        stamp_read(txn, row);
    }
    return status;
}

static enum cc_status raw_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                enum patience patience, struct version **base) {
    *base = store_newest(cc->store, row->table, row->key, row->record);
    if (change == LOCK_SHARE || change == LOCK_UPDATE) {
        return CC_OK; /* raw_read has just checked the row */
    }

    /* A transaction's id is its timestamp, so a larger id is younger. */
    uint64_t youngest_reader = timestamp_mark_of(row->record)->read;
    if (youngest_reader > txn->id) {
        return timestamp_refuse(cc, txn, youngest_reader, CAUSE_READ, row);
    }
    if ((*base)->writer > txn->id) {
        return timestamp_refuse(cc, txn, (*base)->writer, CAUSE_WROTE, row);
    }
    if (row->own != NULL) {
        return CC_OK;
    }

    /* The transaction now depends on an uncommitted writer of *base. Finding no row counts as a read. */
    enum cascade_how how = (*base)->absent ? CASCADE_READ : CASCADE_OVERWRITE;
    enum cc_status status = cascade_meet(cc, cascade_of(cc), txn, row, *base, how, patience);
    if (status != CC_OK) {
        return status;
    }
    return finish_claim(cc, txn, row, change, *base);
}

/* ---- Entry points for both strict = yes and strict = no ---- */

static enum cc_status read_row(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                               enum patience patience, struct version **seen) {
    if (is_strict(cc)) {
        return to_read(cc, txn, row, intent, patience, seen);
    }
    return raw_read(cc, txn, row, patience, seen);
}

static enum cc_status claim_row(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                enum patience patience, struct version **base) {
    if (is_strict(cc)) {
        return strict_claim(cc, txn, row, change, patience, base);
    }
    return raw_claim(cc, txn, row, change, patience, base);
}

static void start(struct cc *cc) {
    const struct to_options *chosen = cc->options;
    cascade_start(cascade_of(cc), chosen->recoverable, offsetof(struct to_txn, cascade));
}

static void stop(struct cc *cc) {
    cascade_stop(cascade_of(cc));
    timestamp_stop(cc);
}

static void statement_end(struct cc *cc, struct txn *txn, bool failed) {
    if (failed) {
        cascade_forget_statement(cascade_of(cc), txn);
    }
}

static void rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    cascade_rollback(cc, cascade_of(cc), txn, mark);
    timestamp_rollback(cc, txn, mark);
}

static enum cc_status prepare(struct cc *cc, struct txn *txn) { return cascade_prepare(cascade_of(cc), txn); }

static void commit(struct cc *cc, struct txn *txn) {
    to_commit(cc, txn);
    cascade_commit(cc, cascade_of(cc), txn);
}

static void abort_attempt(struct cc *cc, struct txn *txn) {
    cascade_abort(cc, cascade_of(cc), txn);
    timestamp_end(cc, txn);
}

static void blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    timestamp_blockers(cc, waiting, out, max_count);
    if (!is_strict(cc)) {
        cascade_blockers(cascade_of(cc), waiting, out, max_count);
    }
}

const struct cc_ops cc_to = {
    .name = "to",
    .family = CC_FAMILY_TIMESTAMPS,
    .summary = "timestamp ordering: a transaction aborts if a younger one has made a conflicting access",
    .paper = "Bernstein, Goodman 1980",
    .flags = CC_LOOKS_AGAIN | CC_SHOWS_DIRTY,
    .unrecoverable = is_unrecoverable,
    .options = &table,
    .state_size = sizeof(struct to_state),
    .txn_size = sizeof(struct to_txn),
    .start = start,
    .stop = stop,
    .read = read_row,
    .claim = claim_row,
    .statement_end = statement_end,
    .rollback = rollback,
    .prepare = prepare,
    .commit = commit,
    .abort = abort_attempt,
    .blockers = blockers,
    TO_OPS,
};

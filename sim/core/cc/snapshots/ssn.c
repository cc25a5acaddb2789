/* ssn - snapshot isolation with the serial safety net: aborts transactions that may have no place in the serial
 * order.
 *
 * A transaction T gets its commit stamp at prepare. Two bounds describe its place in the serial order:
 *  - low(T) stands for T's successors. It is the minimum of T's stamp and of low(U) for each U that was sealed
 *    before T and replaced a version that T read.
 *  - high(T) is the largest stamp of T's predecessors: the writers of the versions that T reads or replaces, and the
 *    readers of the versions that T replaces.
 * If low(T) <= high(T), a successor of T may also be its predecessor, so T aborts (exclusion). Otherwise T cannot
 * close a cycle. No graph is searched.
 *
 * Rules
 *  1. Snapshots, row locks, deadlock detection and "first updater wins" are as in si.
 *  2. A version stores the stamp of its writer, the stamp of its latest reader, and low of the transaction that
 *     replaced it. A transaction sets them when it is sealed, and counts as committed from then on.
 *  3. Each read and write tests the bounds known so far. Prepare computes them again from all accesses.
 *  4. Prepare repeats each scan: a transaction that changed the range since the snapshot is a successor. Prepare
 *     also leaves a mark on each scanned range and on each row that was found absent. A later insert counts the
 *     owners of the marks on its key as predecessors.
 *  5. A mark that is older than all live transactions is folded into one stamp for its whole table. So is a delete,
 *     because the store then forgets the deleted row. Folding can only add aborts, and only for a transaction whose
 *     low is older than all live transactions.
 *
 * Invariant: the marks are sorted by stamp.
 * Paper: Wang, Johnson, Fekete, Pandis, "Efficiently making (almost) any concurrency control mechanism serializable"
 * (2017).
 * Differs from the paper: reads of a failed statement do not count (cc.h, law 7). Ranges are tracked by rows and
 * marks, not by index nodes. Read-mostly transactions get no special treatment. */
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/rowlock.h"
#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/validate/validation.h"
#include "sim/core/kit/version/snapshot.h"
#include "sim/core/kit/version/versions.h"

struct ssn_options {
    struct deadlock_options deadlock;
    struct version_options versions;
};

static const struct option options[] = {DEADLOCK_OPTIONS(struct ssn_options, deadlock, "requester"),
                                        VERSION_OPTIONS(struct ssn_options, versions)};
static const struct option_table table = OPTION_TABLE(options, struct ssn_options);

/* Stored in the tail of each version. */
struct ssn_version {
    uint64_t writer;   /* stamp of the version's writer */
    uint64_t reader;   /* stamp of the latest sealed reader; 0: none */
    uint64_t replaced; /* low(T) of the sealed transaction T that replaced the version; 0: none */
};

/* Records that the transaction with commit stamp `stamp` read the keys first .. last, so that a later insert in this
 * range is ordered after it. If `deletes` is set, it records the delete of one row instead. */
struct ssn_mark {
    const struct table *table;
    int64_t first, last;
    uint64_t stamp;
    bool deletes;
};

/* Summarises a table's discarded old marks by their largest commit stamps (rule 5). */
struct folded {
    uint64_t relied_on, deleted;
};

struct ssn_state {
    uint64_t clock; /* the latest stamp */
    VECTOR(struct ssn_mark) marks;
    size_t first; /* index of the first mark that is not folded yet */
    struct folded folded[STORE_TABLES_MAX];
};

/* low(T) and high(T), as defined at the top of this file. */
struct bounds {
    uint64_t low, high;
};
struct ssn_txn {
    uint64_t began; /* the clock when the transaction took its snapshot */
    struct bounds bounds;
};

static struct ssn_txn *tail_of(const struct txn *txn) { return txn->tail; }
static struct ssn_version *stamps_of(struct version *version) { return version_tail(version); }
static const struct deadlock_options *deadlock_of(const struct cc *cc) {
    return &((const struct ssn_options *)cc->options)->deadlock;
}
static const struct folded *folded_of(const struct cc *cc, const struct table *of) {
    return &((const struct ssn_state *)cc->state)->folded[of->index];
}

/* ---- Bounds ---- */

static void follow(struct bounds *bounds, uint64_t stamp) { bounds->high = MAX(bounds->high, stamp); }

static bool excludes(const struct bounds *bounds) { return bounds->low <= bounds->high; }

static void add_read(const struct cc *cc, struct bounds *bounds, const struct table *of, struct version *seen) {
    const struct ssn_version *stamps = stamps_of(seen);
    follow(bounds, stamps->writer);
    if (seen->absent) {
        follow(bounds, folded_of(cc, of)->deleted);
    }
    if (stamps->replaced != 0 && stamps->replaced < bounds->low) {
        bounds->low = stamps->replaced;
    }
}

/* Raises high(T) by the marks of earlier readers. A mark below bounds->low cannot cause an abort, so the search ends
 * there. Call it when bounds->low is final. */
static void add_marks(const struct cc *cc, struct bounds *bounds, const struct row *row) {
    const struct ssn_state *state = cc->state;
    follow(bounds, folded_of(cc, row->table)->relied_on);
    follow(bounds, folded_of(cc, row->table)->deleted);

    for (size_t i = state->marks.count; i > state->first; i--) {
        const struct ssn_mark *mark = &state->marks.items[i - 1];
        if (mark->stamp < bounds->low) {
            return;
        }

        bool covers_row = mark->table == row->table && row->key >= mark->first && row->key <= mark->last;
        if (covers_row && !mark->deletes) {
            follow(bounds, mark->stamp);
            return; /* all earlier marks have smaller stamps */
        }
    }
}

static inline void add_write(const struct cc *cc, struct bounds *bounds, const struct row *row, struct version *base) {
    follow(bounds, stamps_of(base)->writer);
    follow(bounds, stamps_of(base)->reader);
    if (base->absent) {
        add_marks(cc, bounds, row);
    }
}

/* The version in the transaction's snapshot. Skips all uncommitted versions, even its own. */
static struct version *visible(const struct txn *txn, const struct record *record) {
    struct version *version = record->newest;
    while (version->stamp == 0 || version->stamp > txn->snapshot.stamp) {
        version = version->older;
        CHECK(version != NULL);
    }
    return version;
}

/* A blind write counts as a read, because it learns whether the row exists. row->mark is the first statement that
 * claimed the row and did not fail. */
static bool is_read(const struct row *row) { return row->read_statement != 0 || row->mark != 0; }

static struct bounds bounds_of_reads(const struct cc *cc, const struct txn *txn) {
    struct bounds bounds = {.low = UINT64_MAX};
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (is_read(row)) {
            add_read(cc, &bounds, row->table, visible(txn, row->record));
        }
    }
    return bounds;
}

static bool has_versions(const struct record *record) { return record->newest != NULL; }

/* ---- Causes: the accesses that set the bounds, for `ccsim play` ---- */

struct ssn_witness {
    struct bounds bounds;
    struct cause low, high;
};

static void examine_read(struct ssn_witness *witness, const struct txn *txn, const struct row *row,
                         enum cause_scope scope) {
    struct version *seen = visible(txn, row->record);
    struct cause cause = {.kind = CAUSE_EDGE, .txn = txn->id, .table = row->table, .key = row->key, .scope = scope};

    if (stamps_of(seen)->replaced == witness->bounds.low && witness->low.table == NULL) {
        witness->low = cause;
        witness->low.other = store_committed_above(row->record, seen)->writer;
    }
    if (stamps_of(seen)->writer == witness->bounds.high) {
        witness->high = cause;
        witness->high.kind = CAUSE_AFTER_WRITER;
    }
}

static void examine_write(const struct cc *cc, struct ssn_witness *witness, const struct txn *txn,
                          const struct row *row) {
    struct version *base = visible(txn, row->record);
    struct bounds own = {0};
    add_write(cc, &own, row, base);

    /* A folded stamp no longer says which row its transaction read. */
    const struct folded *folded = folded_of(cc, row->table);
    bool is_folded = own.high == folded->relied_on || own.high == folded->deleted;
    bool is_known = stamps_of(base)->reader == own.high || !is_folded;
    if (own.high == witness->bounds.high && is_known && witness->high.kind == CAUSE_AFTER_UNKNOWN) {
        witness->high = (struct cause){.kind = CAUSE_AFTER_READER, .txn = txn->id, .row = row};
    }
}

static void examine_scan(struct cc *cc, struct ssn_witness *witness, const struct txn *txn, const struct scan *scan) {
    for (int64_t key = scan->first;; key++) {
        struct record *record = store_next(cc->store, scan->table, key, has_versions, &key);
        if (key == INT64_MAX || key > scan->last) {
            return;
        }

        if (has_versions(record)) {
            struct row row = {.record = record, .table = scan->table, .key = key};
            examine_read(witness, txn, &row, SCOPE_RANGE);
        }
    }
}

/* Reports the accesses that have set the transaction's two bounds. `current` is the row of an unfinished access, or
 * NULL. `writes`: that access is a write. */
static __attribute__((cold)) void report_bounds(struct cc *cc, const struct txn *txn, struct bounds bounds,
                                                const struct row *current, bool writes) {
    struct ssn_witness witness = {.bounds = bounds, .high = {.kind = CAUSE_AFTER_UNKNOWN, .txn = txn->id}};
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool is_current = row == current;
        bool is_being_written = is_current && writes;
        if (is_read(row) || is_current) {
            examine_read(&witness, txn, row, SCOPE_ROW);
        }
        if (row->own != NULL || is_being_written) {
            examine_write(cc, &witness, txn, row);
        }
    }

    /* Only prepare takes the ranges of scans into account (rule 4). */
    bool is_in_prepare = current == NULL;
    if (is_in_prepare) {
        for (size_t i = 0; i < txn->scans.count; i++) {
            examine_scan(cc, &witness, txn, &txn->scans.items[i]);
        }
    }

    bool found_successor = witness.low.table != NULL;
    if (!found_successor) {
        return;
    }
    cc->harness->cause(cc->harness->world, &witness.low);
    if (excludes(&bounds)) {
        witness.high.commit = bounds.high;
        cc->harness->cause(cc->harness->world, &witness.high);
    }
}

/* A refused commit counts against the row that has set its lower bound. */
static void name_conflict(const struct cc *cc, const struct txn *txn, struct bounds bounds) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (is_read(row) && stamps_of(visible(txn, row->record))->replaced == bounds.low) {
            txn_name_conflict(cc, txn->id, row->table, row->key);
            return;
        }
    }
}

static enum cc_status refuse(struct cc *cc, struct txn *txn, struct bounds bounds, const struct row *current,
                             bool writes) {
    if (cause_is_wanted(cc)) {
        report_bounds(cc, txn, bounds, current, writes);
    }
    return txn_refuse(txn, REASON_EXCLUSION);
}

/* ---- Statements ---- */

static enum cc_status ssn_begin(struct cc *cc, struct txn *txn) {
    (void)cc;
    tail_of(txn)->bounds.low = UINT64_MAX;
    return CC_OK;
}

static enum cc_status ssn_statement(struct cc *cc, struct txn *txn, enum intent intent) {
    (void)intent;
    if (txn->snapshot.stamp == 0) {
        tail_of(txn)->began = ((const struct ssn_state *)cc->state)->clock;
    }
    snapshot_open(cc, txn);
    return CC_OK;
}

static enum cc_status ssn_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                               enum patience patience, struct version **seen) {
    (void)intent;
    (void)patience;
    *seen = snapshot_version(cc, txn, row);
    if (row->own != NULL) {
        return CC_OK;
    }

    struct bounds *bounds = &tail_of(txn)->bounds;
    add_read(cc, bounds, row->table, *seen);
    if (excludes(bounds)) {
        return refuse(cc, txn, *bounds, row, /* writes */ false);
    }
    return CC_OK;
}

static enum cc_status ssn_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                enum patience patience, struct version **base) {
    enum cc_status status = rowlock_claim(cc, deadlock_of(cc), txn, row, change, patience, base);
    if (status != CC_OK || row->own != NULL) {
        return status;
    }

    /* The claim counts as a read (is_read). The mark is the first statement that claimed the row. */
    if (row->mark == 0) {
        row->mark = txn->statement;
    }
    struct bounds *bounds = &tail_of(txn)->bounds;
    add_read(cc, bounds, row->table, *base);

    /* The write is tested on a copy of the bounds, because it may still be undone. */
    struct bounds with_write = *bounds;
    bool writes = txn_change_takes_effect(change, *base);
    if (writes) {
        add_write(cc, &with_write, row, *base);
    }
    if (excludes(&with_write)) {
        return refuse(cc, txn, with_write, row, writes);
    }
    return CC_OK;
}

static void ssn_statement_end(struct cc *cc, struct txn *txn, bool failed) {
    if (!failed) {
        return;
    }

    lock_forget_statement(cc, txn, txn->statement);
    for (size_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->mark == txn->statement) {
            row->mark = 0;
        }
    }
    tail_of(txn)->bounds = bounds_of_reads(cc, txn);
}

static void ssn_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    lock_rollback(cc, txn, mark, /* keeps_reads */ false);
}

/* ---- Prepare ---- */

static void add_scan(struct cc *cc, struct txn *txn, struct bounds *bounds, const struct scan *scan) {
    int64_t key;
    struct record *record = store_next(cc->store, scan->table, scan->first, has_versions, &key);
    follow(bounds, folded_of(cc, scan->table)->deleted);

    while (record != scan->table->end && key <= scan->last) {
        validation_count(txn, record);
        if (record->newest != NULL) {
            add_read(cc, bounds, scan->table, visible(txn, record));
        }

        if (key == INT64_MAX) {
            break;
        }
        record = store_next(cc->store, scan->table, key + 1, has_versions, &key);
    }
}

static struct version *replaced_by(const struct row *row) {
    struct version *version = row->own->older;
    while (version->stamp == 0) { /* skip the attempt's own earlier versions */
        version = version->older;
    }
    return version;
}

static struct bounds bounds_of(struct cc *cc, struct txn *txn) {
    struct bounds bounds = bounds_of_reads(cc, txn);
    for (size_t i = 0; i < txn->scans.count; i++) {
        add_scan(cc, txn, &bounds, &txn->scans.items[i]);
    }

    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (is_read(row) || row->own != NULL) {
            txn->work.validated++;
        }
        if (row->own != NULL) {
            add_write(cc, &bounds, row, replaced_by(row));
        }
    }
    return bounds;
}

static void leave_mark(struct ssn_state *state, const struct table *of, int64_t first, int64_t last, bool deletes) {
    struct ssn_mark mark = {.table = of, .first = first, .last = last, .stamp = state->clock, .deletes = deletes};
    vector_push(&state->marks, mark);
}

/* Records the sealed transaction's reads and writes in versions and marks (rules 2 and 4). */
static void leave_stamps(struct ssn_state *state, const struct txn *txn, uint64_t low) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (is_read(row)) {
            struct version *seen = visible(txn, row->record);
            stamps_of(seen)->reader = state->clock;
            if (seen->absent) {
                leave_mark(state, row->table, row->key, row->key, /* deletes */ false);
            }
        }

        if (row->own != NULL) {
            *stamps_of(row->own) = (struct ssn_version){.writer = state->clock, .reader = state->clock};
            stamps_of(replaced_by(row))->replaced = low;
            if (row->own->absent) {
                leave_mark(state, row->table, row->key, row->key, /* deletes */ true);
            }
        }
    }

    for (size_t i = 0; i < txn->scans.count; i++) {
        const struct scan *scan = &txn->scans.items[i];
        leave_mark(state, scan->table, scan->first, scan->last, /* deletes */ false);
    }
}

static enum cc_status ssn_prepare(struct cc *cc, struct txn *txn) {
    struct ssn_state *state = cc->state;
    struct bounds bounds = bounds_of(cc, txn);
    uint64_t own = state->clock + 1;
    bounds.low = MIN(bounds.low, own);
    if (excludes(&bounds)) {
        name_conflict(cc, txn, bounds);
        return refuse(cc, txn, bounds, /* current */ NULL, /* writes */ false);
    }

    if (bounds.low < own && cause_is_wanted(cc)) {
        report_bounds(cc, txn, bounds, /* current */ NULL, /* writes */ false);
    }

    state->clock = own;
    leave_stamps(state, txn, bounds.low);
    return CC_OK;
}

/* ---- Commit and abort ---- */

/* Discards old marks and keeps only their largest commit stamps for each table (rule 5). */
static void fold(struct cc *cc) {
    struct ssn_state *state = cc->state;
    uint64_t oldest = cc->snapshot_first != NULL ? tail_of(cc->snapshot_first)->began : state->clock;
    while (state->first < state->marks.count && state->marks.items[state->first].stamp <= oldest) {
        const struct ssn_mark *mark = &state->marks.items[state->first++];
        struct folded *folded = &state->folded[mark->table->index];
        if (mark->deletes) {
            folded->deleted = MAX(folded->deleted, mark->stamp);
        } else {
            folded->relied_on = MAX(folded->relied_on, mark->stamp);
        }
    }

    /* Compacting the array only when half of it is folded takes amortised constant time. */
    if (state->first * 2 > state->marks.count) {
        state->marks.count -= state->first;
        for (size_t i = 0; i < state->marks.count; i++) {
            state->marks.items[i] = state->marks.items[state->first + i];
        }
        state->first = 0;
    }
}

static void ssn_commit(struct cc *cc, struct txn *txn) {
    txn_publish(txn, cc->store, /* private_writes */ false);
    snapshot_close(cc, txn);
    fold(cc);
}

static void ssn_release(struct cc *cc, struct txn *txn) { lock_release_all(cc, txn); }

static void ssn_abort(struct cc *cc, struct txn *txn) {
    lock_cancel(cc, txn);
    lock_release_all(cc, txn);
    snapshot_close(cc, txn);
    fold(cc);
}

static void ssn_timer(struct cc *cc, struct txn *txn, int tag) {
    (void)tag;
    deadlock_on_timer(cc, deadlock_of(cc), txn);
}

static void ssn_start(struct cc *cc) {
    rowlock_start(cc);
    versions_start(cc, &((const struct ssn_options *)cc->options)->versions);
}

static void ssn_stop(struct cc *cc) {
    vector_free(&((struct ssn_state *)cc->state)->marks);
    lock_table_stop(cc);
}

const struct cc_ops cc_ssn = {
    .name = "ssn",
    .family = CC_FAMILY_SNAPSHOTS,
    .summary = "snapshot isolation with the serial safety net: aborts transactions that may have no place in the "
               "serial order",
    .paper = "Wang, Johnson, Fekete, Pandis 2017",
    .levels = 1u << LEVEL_SER,
    .level = LEVEL_SER,
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .options = &table,
    .state_size = sizeof(struct ssn_state),
    .txn_size = sizeof(struct ssn_txn),
    .record_size = sizeof(struct lock_head),
    .version_size = sizeof(struct ssn_version),
    .start = ssn_start,
    .stop = ssn_stop,
    .begin = ssn_begin,
    .statement = ssn_statement,
    .read = ssn_read,
    .claim = ssn_claim,
    .statement_end = ssn_statement_end,
    .silent_levels = 1u << LEVEL_SER,
    .rollback = ssn_rollback,
    .prepare = ssn_prepare,
    .commit = ssn_commit,
    .release = ssn_release,
    .abort = ssn_abort,
    .timer = ssn_timer,
    .blockers = rowlock_blockers,
    .bounds_gap = lock_bounds_gap,
};

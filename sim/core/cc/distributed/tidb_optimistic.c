/* tidb-optimistic - TiDB's optimistic mode: snapshot isolation, first committer wins. tidb.h describes the commit.
 *
 * Statements read the snapshot of the begin and lock nothing. A locking read only marks its row. The prewrite refuses
 * the transaction if another one has committed a write or a locking read of one of its rows since the snapshot.
 *
 * Invariants: a prewrite locks all its rows at a site, or none. It waits only for a transaction with a smaller start
 * timestamp, so there are no deadlocks. */
#include "sim/core/cc/distributed/tidb.h"
#include "sim/core/kit/txn/cause.h"

enum prewrite_lock { PREWRITE_WAIT, PREWRITE_ABORT };

struct optimistic_options {
    struct tidb_options shared;
    int prewrite_lock;
};

static const char *const prewrite_choices[] = {OPTION_LABEL("wait", "prewrites that wait"),
                                               OPTION_LABEL("abort", "prewrites that abort"), NULL};
static const struct option options[] = {
    {.name = "prewrite_lock",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct optimistic_options, prewrite_lock),
     .fallback = "wait",
     .choices = prewrite_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help = "what a commit does at a row that another commit has locked. wait: it waits if the holder began earlier, "
             "and aborts otherwise (TiDB). abort: it always aborts (Percolator)"},
    TIDB_OPTIONS,
};
static const struct option_table table = OPTION_TABLE(options, struct optimistic_options);

/* The tail of a version. */
struct optimistic_version {
    char timestamp[TIMESTAMPED_VERSION_SIZE];
    /* The timestamp of the last commit that read this version with a lock and left it unchanged, or 0. */
    int64_t locked_ts;
    uint64_t locker; /* the id of that attempt */
};

static struct version *newest_of(struct cc *cc, const struct row *row) {
    return store_newest(cc->store, row->table, row->key, row->record);
}

/* ---- Statements ---- */

static enum cc_status optimistic_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                      enum patience patience, struct version **seen) {
    row->claimed = intent == SEE_WRITE ? CLAIMED : CLAIMED_NOT;
    return tidb_read(cc, txn, row, writelock_holder(row->record), patience, seen);
}

/* row->mark is the first statement that read the row with a lock, or 0. */
static enum cc_status optimistic_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                       enum patience patience, struct version **base) {
    bool is_locking_read = change == LOCK_SHARE || change == LOCK_UPDATE;
    if (is_locking_read && row->mark == 0) {
        row->mark = txn->statement;
    }
    return tidb_read(cc, txn, row, writelock_holder(row->record), patience, base);
}

static void optimistic_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    (void)cc;
    for (size_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->mark >= mark) {
            row->mark = 0;
        }
    }
}

static enum route optimistic_route(struct cc *cc, const struct txn *coordinator, const struct row *known, bool blind) {
    (void)cc;
    (void)blind;
    return known != NULL && known->note == TIDB_CACHED ? ROUTE_BUFFERED : tidb_remote_route(coordinator);
}

/* ---- Commit ---- */

static bool has_conflict(struct cc *cc, const struct txn *txn, const struct row *row) {
    const struct optimistic_options *chosen = cc->options;
    int64_t start_ts = tidb_txn_of(txn)->start_ts;
    struct version *newest = newest_of(cc, row);
    if (timestamped_of(newest) > start_ts) {
        txn_explain(cc, txn, /* other */ 0, CAUSE_CHANGED, row);
        return true;
    }

    const struct optimistic_version *tail = version_tail(newest);
    bool was_locked_since_start = tail->locker != 0 && tail->locked_ts > start_ts;
    if (was_locked_since_start) {
        txn_explain(cc, txn, tail->locker, CAUSE_LOCKED, row);
        return true;
    }

    const struct txn *holder = writelock_holder(row->record);
    if (holder == NULL) {
        return false;
    }

    /* Waiting only for older transactions prevents deadlocks. */
    bool may_wait = chosen->prewrite_lock == PREWRITE_WAIT && tidb_txn_of(holder)->start_ts < start_ts;
    if (may_wait) {
        return false;
    }
    txn_explain(cc, txn, holder->id, CAUSE_LOCKED, row);
    return true;
}

/* Locks or unlocks the transaction's keys. */
static void set_holder(const struct txn *txn, struct txn *holder) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (tidb_is_key(row)) {
            ((struct writelock_head *)record_tail(row->record))->holder = holder;
        }
    }
}

static enum cc_status optimistic_prepare(struct cc *cc, struct txn *txn) {
    const struct row *locked = NULL;
    uint32_t keys = 0;
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool is_written_or_locked = tidb_is_key(row);
        if (!is_written_or_locked) {
            continue;
        }

        keys++;
        if (has_conflict(cc, txn, row)) {
            txn->work.validated += keys;
            return txn_refuse(txn, REASON_WRITE_CONFLICT);
        }
        if (locked == NULL && writelock_holder(row->record) != NULL) {
            locked = row;
        }
    }
    if (locked != NULL) {
        txn_name_wait(txn, AWAITS_ROW, locked);
        return writelock_wait_for(txn, writelock_holder(locked->record));
    }

    set_holder(txn, /* holder */ txn);
    tidb_prewrite(cc, txn, keys);
    return CC_OK;
}

static void optimistic_commit(struct cc *cc, struct txn *txn) {
    set_holder(txn, NULL);
    tidb_commit(cc, txn);

    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (row->mark != 0 && row->own == NULL) {
            struct optimistic_version *tail = version_tail(newest_of(cc, row));
            tail->locked_ts = tidb_txn_of(txn)->min_commit_ts;
            tail->locker = txn->id;
        }
    }
}

static void optimistic_abort(struct cc *cc, struct txn *txn) {
    if (tidb_txn_of(txn)->prewritten) {
        set_holder(txn, NULL);
    }
    tidb_end(cc, txn);
}

static const struct distributed distributed = {
    .product = "TiDB", TIDB_DISTRIBUTED, .coordinate = tidb_coordinate, .route = optimistic_route};

const struct cc_ops cc_tidb_optimistic = {
    .name = "tidb-optimistic",
    .family = CC_FAMILY_DISTRIBUTED,
    .summary = "TiDB's optimistic mode: snapshot isolation, and the commit finds write conflicts",
    .levels = 1u << LEVEL_SI,
    .level = LEVEL_SI,
    .distributed = &distributed,
    .options = &table,
    .txn_size = sizeof(struct tidb_txn),
    .record_size = sizeof(struct writelock_head),
    .version_size = sizeof(struct optimistic_version),
    .start = tidb_start,
    .stop = tidb_stop,
    .read = optimistic_read,
    .claim = optimistic_claim,
    .rollback = optimistic_rollback,
    .prepare = optimistic_prepare,
    .commit = optimistic_commit,
    .abort = optimistic_abort,
    .timer = tidb_timer,
    .blockers = writelock_blockers,
    .bounds_gap = writelock_bounds_gap,
    TIDB_OPS,
};

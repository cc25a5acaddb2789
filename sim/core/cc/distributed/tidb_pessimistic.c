/* tidb-pessimistic - TiDB's default mode. tidb.h describes the commit.
 *
 * Plain reads use a snapshot. Writes and locking reads use the newest committed version, and lock the rows that match.
 * There are no gap locks. A scan that had to wait for a lock starts again, and keeps its locks meanwhile.
 *
 * Each wait is reported to one deadlock detector. The wait whose report closes a cycle is refused. While a report or a
 * refusal is under way, search.condemned hides the wait from deadlock searches.
 *
 * Invariant: a transaction holds the locks of all its keys before it commits, so a prewrite never waits or fails. */
#include "sim/core/cc/distributed/tidb.h"
#include "sim/core/kit/locking/rowlock.h"
#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/txn/current_statement.h"
#include "sim/core/store/place.h"

enum snapshot_of { SNAPSHOT_OF_TRANSACTION, SNAPSHOT_OF_STATEMENT };

struct pessimistic_options {
    struct tidb_options shared;
    int snapshot;
    int64_t lock_timeout_ns, statement_retries;
};

static const char *const snapshot_choices[] = {OPTION_LABEL("transaction", "a snapshot per transaction"),
                                               OPTION_LABEL("statement", "a snapshot per statement"), NULL};
static const struct option options[] = {
    {.name = "snapshot",
     .type = OPTION_CHOICE,
     .offset = offsetof(struct pessimistic_options, snapshot),
     .fallback = "transaction",
     .choices = snapshot_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help = "which snapshot plain reads use. transaction: the snapshot from the start of the transaction "
             "(REPEATABLE READ). statement: a new one for each statement (READ COMMITTED)"},
    {.name = "lock_timeout",
     .type = OPTION_DURATION,
     .offset = offsetof(struct pessimistic_options, lock_timeout_ns),
     .fallback = "50s",
     .flags = OPTION_MAY_BE_UNLIMITED | OPTION_ADDED,
     .help = "a transaction aborts when it has waited this long for a lock"},
    {.name = "statement_retries",
     .type = OPTION_COUNT,
     .offset = offsetof(struct pessimistic_options, statement_retries),
     .fallback = "256",
     .max = 1e4,
     .flags = OPTION_ADDED,
     .help = "how often a scan may start again after a wait for a lock. After that, the transaction aborts"},
    TIDB_OPTIONS,
};
static const struct option_table table = OPTION_TABLE(options, struct pessimistic_options);

struct pessimistic_txn {
    struct tidb_txn shared;
    int64_t wait_left_ns; /* what remains of lock_timeout when the report of the wait reaches the deadlock detector */
    uint32_t retry, first_try; /* statement number `retry` repeats statement number `first_try` */
    bool has_queued;           /* the current call has requested a lock and waited */
};

static struct pessimistic_txn *tail_of(const struct txn *txn) { return txn->tail; }

static struct txn *holder_of(const struct row *row) {
    const struct lock *lock = lock_granted(lock_head_of(row->record));
    return lock != NULL ? lock->owner : NULL;
}

static void pessimistic_start(struct cc *cc) {
    rowlock_start(cc);
    tidb_start(cc);
}

static void pessimistic_stop(struct cc *cc) {
    lock_table_stop(cc);
    tidb_stop(cc);
}

/* ---- Waits for locks ---- */

static uint32_t detector_site(const struct cc *cc) {
    const struct table *first = &cc->store->tables[0];
    return cc->sites > 1 ? place_site(first, first->first_key) : 0;
}

static int64_t timeout_of(const struct cc *cc, const struct txn *txn) {
    const struct pessimistic_options *chosen = cc->options;
    return txn_lock_timeout_ns(txn, chosen->lock_timeout_ns);
}

/* Runs when the report of a wait reaches the detector. Starts the timeout if the wait may continue. */
static bool closes_cycle(struct cc *cc, struct txn *txn) {
    static const struct deadlock_options rules = {.victim = VICTIM_REQUESTER, .spare_after = OPTION_UNLIMITED};
    txn->search.condemned = false;
    if (deadlock_search_now(cc, &rules, txn)) {
        return true;
    }
    if (timeout_of(cc, txn) != OPTION_UNLIMITED) {
        txn_timer(cc, txn, tail_of(txn)->wait_left_ns, TIDB_LOCK_TIMEOUT);
    }
    return false;
}

static enum cc_status report_wait(struct cc *cc, struct txn *txn) {
    int64_t way_out_ns = tidb_delay(cc, txn->site, detector_site(cc));
    tail_of(txn)->wait_left_ns = timeout_of(cc, txn) - way_out_ns;
    if (way_out_ns == 0) {
        if (closes_cycle(cc, txn)) {
            return txn_refuse(txn, REASON_DEADLOCK);
        }
        return CC_WAIT;
    }

    txn->search.condemned = true;
    if (way_out_ns < timeout_of(cc, txn)) {
        txn_timer(cc, txn, way_out_ns, TIDB_AT_DETECTOR);
    } else {
        txn_timer(cc, txn, timeout_of(cc, txn), TIDB_LOCK_TIMEOUT);
    }
    return CC_WAIT;
}

static void pessimistic_timer(struct cc *cc, struct txn *txn, int tag) {
    switch ((enum tidb_timer)tag) {
    case TIDB_AT_DETECTOR:
        if (closes_cycle(cc, txn)) {
            txn->search.condemned = true;
            txn_timer(cc, txn, tidb_delay(cc, detector_site(cc), txn->site), TIDB_FROM_DETECTOR);
        }
        break;
    case TIDB_FROM_DETECTOR: txn_doom(cc, txn, REASON_DEADLOCK); break;
    case TIDB_LOCK_TIMEOUT: txn_doom(cc, txn, REASON_TIMEOUT); break;
    case TIDB_AT_PRIMARY:
    case TIDB_FROM_PRIMARY: tidb_timer(cc, txn, tag); break;
    }
}

static void pessimistic_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    if (waiting->locks.queued == NULL) {
        writelock_blockers(cc, waiting, out, max_count);
    } else if (max_count > 0) {
        txn_list_add(out, holder_of(lock_row(waiting->locks.queued)));
    }
}

static enum cc_status request_lock(struct cc *cc, struct txn *txn, struct row *row, enum patience patience) {
    txn->work.locks++;
    if (lock_acquire(cc, txn, row, MODE_X)) {
        return CC_OK;
    }

    if (patience == BLOCK) {
        lock_enqueue(cc, txn, row, MODE_X);
        tail_of(txn)->has_queued = true;
        return report_wait(cc, txn);
    }
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }
    txn_explain_lock(cc, txn, row, MODE_X);
    return txn_fail(txn, REASON_NOWAIT);
}

/* ---- Statements ---- */

static bool needs_timestamp(const struct cc *cc, const struct txn *txn) {
    const struct pessimistic_options *chosen = cc->options;
    if (txn->intent != SEE) {
        return true;
    }
    return chosen->snapshot == SNAPSHOT_OF_STATEMENT && txn->declared.staleness_ns == 0;
}

static int64_t pessimistic_coordinate(struct cc *cc, struct txn *txn, enum moment moment) {
    struct tidb_txn *tail = tidb_txn_of(txn);
    if (moment != MOMENT_STATEMENT) {
        return tidb_coordinate(cc, txn, moment);
    }

    if (needs_timestamp(cc, txn)) {
        return tidb_fetch(cc, txn, &tail->read_ts);
    }
    tail->read_ts = tail->start_ts;
    return 0;
}

/* With one site, only plain reads use their timestamp. A later part of the statement may be such a read. */
static enum cc_status pessimistic_statement(struct cc *cc, struct txn *txn, enum intent intent) {
    if (txn->family != NULL || txn->current.continues) {
        return CC_OK;
    }

    struct tidb_state *state = cc->state;
    bool may_read_plainly = intent == SEE || txn->current.part != NULL;
    if (may_read_plainly && needs_timestamp(cc, txn)) {
        tidb_txn_of(txn)->read_ts = ts_oracle_issue(cc, &state->oracle);
    } else if (intent != SEE) {
        cc->counts.timestamps++;
    }
    return CC_OK;
}

static bool gateway_can_serve(const struct txn *coordinator, const struct row *known) {
    if (known == NULL) {
        return false;
    }
    if (coordinator->intent != SEE) {
        return known->lock != NULL;
    }
    return known->own != NULL || known->note == TIDB_CACHED;
}

static enum route pessimistic_route(struct cc *cc, const struct txn *coordinator, const struct row *known, bool blind) {
    (void)cc;
    (void)blind;
    return gateway_can_serve(coordinator, known) ? ROUTE_BUFFERED : tidb_remote_route(coordinator);
}

static uint32_t first_try(const struct txn *txn) {
    return tail_of(txn)->retry == txn->statement ? tail_of(txn)->first_try : txn->statement;
}

static void pessimistic_unmatched(struct cc *cc, struct txn *txn, struct row *row) {
    if (row->lock != NULL && row->own == NULL && row->lock->since[MODE_X] >= first_try(txn)) {
        lock_weaken(cc, row->lock, MODE_NONE);
    }
}

static enum cc_status retry_statement(struct cc *cc, struct txn *txn, const struct row *row) {
    const struct pessimistic_options *chosen = cc->options;
    struct pessimistic_txn *tail = tail_of(txn);
    tail->first_try = first_try(txn);
    tail->retry = txn->statement + 1;
    if (tail->retry - tail->first_try > chosen->statement_retries) {
        txn_explain(cc, txn, 0, CAUSE_CHANGED, row);
        return txn_refuse(txn, REASON_WRITE_CONFLICT);
    }

    cc->counts.statement_retries++;
    return CC_AGAIN;
}

static inline bool applies_to(const struct current_statement *statement, int64_t key, const struct version *version) {
    if (statement->at_source) {
        return false;
    }
    return statement->kind == STATEMENT_INSERT || current_statement_accepts(statement, key, version);
}

/* Locks the row if the statement applies to its newest version. An insert always locks its key. After a wait, a
 * statement by key continues with the new version, which gives the same result as a retry. */
static __attribute__((noinline)) enum cc_status read_newest(struct cc *cc, struct txn *txn, struct row *row,
                                                            enum patience patience, const struct version *newest) {
    struct current_statement statement = current_statement(cc, txn);
    bool applies = applies_to(&statement, row->key, newest);
    bool still_waits = txn->locks.queued != NULL;
    if (still_waits) {
        return CC_WAIT;
    }

    bool wait_has_ended = tail_of(txn)->has_queued;
    if (wait_has_ended) {
        tail_of(txn)->has_queued = false;
        txn->search.condemned = false; /* report_wait may have hidden the wait from deadlock searches */
        if (!applies) {
            pessimistic_unmatched(cc, txn, row);
        }
        if (statement.scan || statement.source_table != NULL) {
            return retry_statement(cc, txn, row);
        }
        return CC_OK;
    }

    if (applies && row->lock == NULL) {
        return request_lock(cc, txn, row, patience);
    }

    /* With several sites, the row may have a prewritten version that the statement must see. */
    if (!applies && txn->family != NULL) {
        return tidb_resolve(cc, txn, row, holder_of(row), patience);
    }
    return CC_OK;
}

static enum cc_status pessimistic_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                       enum patience patience, struct version **seen) {
    (void)intent; /* a write reads the newest version of its source row, too */
    if (txn->intent == SEE) {
        return tidb_read(cc, txn, row, txn->family != NULL ? holder_of(row) : NULL, patience, seen);
    }

    *seen = row->own != NULL ? row->own : store_newest(cc->store, row->table, row->key, row->record);
    row->claimed = CLAIMED;
    if (txn->current.plain && !(*seen)->absent && lock_acquire_free(cc, txn, row, MODE_X)) { /* the usual case */
        txn->work.locks++;
        return CC_OK;
    }
    return read_newest(cc, txn, row, patience, *seen);
}

static enum cc_status pessimistic_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                        enum patience patience, struct version **base) {
    (void)change;
    return pessimistic_read(cc, txn, row, SEE_WRITE, patience, base);
}

/* A statement that fails releases its locks. A statement that is only retried has no abort reason, and keeps its
 * locks. ROLLBACK TO keeps them too. */
static void pessimistic_statement_end(struct cc *cc, struct txn *txn, bool failed) {
    if (failed && txn->reason != REASON_NONE) {
        bool keeps_reads = false;
        lock_rollback(cc, txn, first_try(txn), keeps_reads);
    }
}

/* ---- Commit ---- */

static enum cc_status pessimistic_prepare(struct cc *cc, struct txn *txn) {
    tidb_prewrite(cc, txn, txn_lock_count(txn));
    return CC_OK;
}

static void pessimistic_abort(struct cc *cc, struct txn *txn) {
    txn->search.condemned = false;
    lock_cancel(cc, txn);
    lock_release_all(cc, txn);
    tidb_end(cc, txn);
}

/* Scans must meet prewritten inserts, whose records have only a lock. */
static bool is_prewritten(const struct record *record) {
    const struct lock *lock = lock_granted((const struct lock_head *)(const void *)(record + 1));
    return lock != NULL && tidb_txn_of(lock->owner)->prewritten;
}

static const struct distributed distributed = {
    .product = "TiDB", TIDB_DISTRIBUTED, .coordinate = pessimistic_coordinate, .route = pessimistic_route};

const struct cc_ops cc_tidb_pessimistic = {
    .name = "tidb-pessimistic",
    .family = CC_FAMILY_DISTRIBUTED,
    .summary = "TiDB's default mode: reads use a snapshot, and writes lock the newest version",
    .levels = 1u << LEVEL_RC,
    .level = LEVEL_RC,
    .distributed = &distributed,
    .options = &table,
    .txn_size = sizeof(struct pessimistic_txn),
    .record_size = sizeof(struct lock_head),
    .version_size = TIMESTAMPED_VERSION_SIZE,
    .start = pessimistic_start,
    .stop = pessimistic_stop,
    .statement = pessimistic_statement,
    .read = pessimistic_read,
    .claim = pessimistic_claim,
    .unmatched = pessimistic_unmatched,
    .statement_end = pessimistic_statement_end,
    .silent_levels = 1u << LEVEL_RC,
    .prepare = pessimistic_prepare,
    .commit = tidb_commit,
    .release = lock_release_all,
    .abort = pessimistic_abort,
    .timer = pessimistic_timer,
    .blockers = pessimistic_blockers,
    .bounds_gap = is_prewritten,
    TIDB_OPS,
};

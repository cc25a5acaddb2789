/* sqlserver, sqlserver-ru, -rc, -rcsi, -snapshot, -rr, -ser - the isolation levels of Microsoft SQL Server.
 *
 *              plain reads                     a write finds its rows
 *   ru         no lock, uncommitted data       under U, released if the row does not match
 *   rc         S while the row is read         as ru
 *   rcsi       the statement's snapshot        as ru
 *   snapshot   the transaction's snapshot      in the snapshot; it aborts if the row has changed since
 *   rr         S to the end                    under U, held to the end
 *   ser        key-range locks to the end      under key-range locks, held to the end
 *
 * A write then takes X on each row that it changes. Queues are relaxed FIFO (sim/core/kit/lock/lock.h). A monitor finds deadlocks
 * (sim/core/kit/lock/deadlock_monitor.h). docs/lookup/sqlserver.md has all rules.
 *
 * Invariant: an uncommitted version belongs to the holder of X on its key or its table.
 * Sources: Microsoft, "Transaction locking and row versioning guide", "Deadlocks guide" and "Table hints"; Kleppmann,
 * Hermitage.
 * Differs from the engine: there are no page locks and no locks on secondary indexes. Inserts and key-range requests
 * wait only for each other's granted locks. READPAST is allowed at SERIALIZABLE. */
#include "sim/core/cc/sqlserver/sqlserver.h"

#include "sim/core/kit/txn/current_statement.h"
#include "sim/core/kit/version/snapshot.h"

enum { PRIORITY_LOW, PRIORITY_NORMAL, PRIORITY_HIGH };
static const char *const priority_choices[] = {OPTION_LABEL("low", "a low priority for readers"),
                                               OPTION_LABEL("normal", "a normal priority for readers"),
                                               OPTION_LABEL("high", "a high priority for readers"), NULL};
static const char *const detect_choices[] = {OPTION_LABEL("wait", "continuous deadlock detection"),
                                             OPTION_LABEL("period(duration)", "deadlock detection every "),
                                             OPTION_LABEL("after(duration)", "deadlock detection after "),
                                             OPTION_LABEL("monitor", "a deadlock monitor"), NULL};
static const char *const levels[] = {"read_uncommitted", "read_committed", "repeatable_read",
                                     "snapshot",         "serializable",   NULL};

#define FIELD(member) offsetof(struct sqlserver_options, member)
static const struct option options[] = {
    {.name = "detect",
     .type = OPTION_CALL,
     .offset = FIELD(detect),
     .fallback = "monitor",
     .min = 1e-6,
     .choices = detect_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help =
         "when to search for deadlocks. wait: at every wait. period: periodically. after: when a transaction has waited "
         "for this duration. monitor: every 5 s, and down to every 100 ms while deadlocks are frequent"},
    {.name = "read_only_priority",
     .type = OPTION_CHOICE,
     .offset = FIELD(read_only_priority),
     .fallback = "normal",
     .choices = priority_choices,
     .flags = OPTION_ADDED | OPTION_HAS_LABELS,
     .help = "DEADLOCK_PRIORITY of transactions that declare themselves read-only. All other transactions have "
             "normal priority"},
    {.name = "lock_timeout",
     .type = OPTION_DURATION,
     .offset = FIELD(lock_timeout_ns),
     .fallback = "unlimited",
     .flags = OPTION_ADDED | OPTION_MAY_BE_UNLIMITED,
     .help = "LOCK_TIMEOUT: a statement fails when it has waited this long for one lock"},
    {.name = "escalation",
     .type = OPTION_COUNT,
     .offset = FIELD(escalation),
     .fallback = "5000",
     .max = 1e9,
     .flags = OPTION_ADDED,
     .help =
         "number of row locks at which a statement tries to lock the whole table instead, without waiting. 0: never"},
    {.name = "escalation_retry",
     .type = OPTION_COUNT,
     .offset = FIELD(escalation_retry),
     .fallback = "1250",
     .min = 1,
     .max = 1e9,
     .flags = OPTION_ADDED,
     .help = "number of further locks after which a statement retries a failed lock escalation. No effect with "
             "escalation = 0"},
    /* Only with row versioning. */
    {.name = "version_cleanup",
     .type = OPTION_DURATION,
     .offset = FIELD(version_cleanup_ns),
     .fallback = "1min",
     .flags = OPTION_ADDED,
     .help = "how often the version store drops the versions that no transaction needs. 0: at once"},
    /* Only in the algorithm sqlserver. */
    {.name = "read_committed_snapshot",
     .type = OPTION_BOOL,
     .offset = FIELD(read_committed_snapshot),
     .fallback = "no",
     .help = "READ_COMMITTED_SNAPSHOT (RCSI): a statement at READ COMMITTED reads a snapshot instead of taking locks"},
    PRODUCT_LEVEL_OPTION(struct sqlserver_options, level, levels, "read_committed"),
};
enum { OPTIONS = sizeof options / sizeof options[0] };
static const struct option_table all_options = OPTION_TABLE(options, struct sqlserver_options);
static const struct option_table versioning_options = {options, OPTIONS - 2, sizeof(struct sqlserver_options)};
static const struct option_table locking_options = {options, OPTIONS - 3, sizeof(struct sqlserver_options)};

static int priority_of(const struct cc *cc, const struct txn *txn) {
    return txn->declared.read_only ? sqlserver_options_of(cc)->read_only_priority : PRIORITY_NORMAL;
}

static void blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    (void)cc;
    bool for_search = false;
    lock_relaxed_blockers(waiting, out, max_count, for_search);
}

static void blockers_for_search(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count) {
    (void)cc;
    bool for_search = true;
    lock_relaxed_blockers(waiting, out, max_count, for_search);
}

static void start(struct cc *cc) {
    struct sqlserver *server = sqlserver_of(cc);
    server->deadlock = (struct deadlock_options){.detect = sqlserver_options_of(cc)->detect,
                                                 .victim = VICTIM_FEWEST_WRITES,
                                                 .spare_after = OPTION_UNLIMITED,
                                                 .ties_to_requester = true,
                                                 .priority = priority_of};
    server->has_rcsi =
        cc->ops->product != NULL ? sqlserver_options_of(cc)->read_committed_snapshot : cc->store->keeps_versions;

    deadlock_monitor_start(&server->monitor, &server->deadlock);
    lock_table_start(cc);
    granules_start(cc, &server->granules);
    cc->blockers = blockers_for_search;
}

static void stop(struct cc *cc) {
    granules_stop(cc, &sqlserver_of(cc)->granules);
    lock_table_stop(cc);
}

/* ---- Statements ---- */

static bool is_indexable(const struct condition *condition) {
    return condition->operator != CONDITION_CALL && !condition->of_id && condition->modulus == 0;
}

static bool uses_rcsi(const struct cc *cc, const struct txn *txn) {
    return txn->level == LEVEL_RC && sqlserver_of(cc)->has_rcsi;
}

static enum cc_status begin_statement(struct cc *cc, struct txn *txn, enum intent intent) {
    struct sqlserver_txn *own = sqlserver_txn_of(txn);
    int64_t escalation = sqlserver_options_of(cc)->escalation;
    bool may_read_snapshot = intent == SEE;

    /* Each SQL statement counts its key locks anew. The setting 0 turns escalation off. */
    if (!txn->current.continues) {
        own->until_escalation = escalation > 0 ? escalation : INT64_MAX;
    }
    own->holds_range = txn->level == LEVEL_SER;
    own->inserts = false;
    own->uses_index = false;

    if (!txn->current.plain) {
        struct current_statement statement = current_statement(cc, txn);
        own->inserts = statement.kind == STATEMENT_INSERT;
        own->holds_range |= statement.holds_range;
        own->uses_index = statement.scan && txn->current.table->has_value_index && !own->holds_range;
        may_read_snapshot |= statement.source_table != NULL;
    }
    if (txn->current.part != NULL) {
        /* The first part takes the statement's snapshot, because a later part may read. */
        may_read_snapshot = !txn->current.continues;
    }

    /* Under RCSI, the first snapshot stays open, because the engine keeps its versions until the transaction ends. */
    bool needs_statement_snapshot = may_read_snapshot && uses_rcsi(cc, txn);
    if (txn->level == LEVEL_SI || needs_statement_snapshot) {
        snapshot_open(cc, txn);
        own->stamp = cc->store->stamp;
    }
    return CC_OK;
}

static enum lock_mode mode_to_examine(enum intent intent) { return intent >= SEE_UPDATE ? MODE_U : MODE_S; }

static void escalate_if_due(struct cc *cc, struct txn *txn, const struct table *table) {
    if (sqlserver_txn_of(txn)->until_escalation <= 0) {
        sqlserver_escalate(cc, txn, table);
    }
}

/* ---- Reads ---- */

/* If the key for which the scan has waited has left the index, the scan releases it. The next key's range covers it. */
static void release_vanished(struct cc *cc, struct txn *txn) {
    struct row *awaited = &txn->rows.items[sqlserver_txn_of(txn)->range_row];
    bool is_gone = awaited->key != INT64_MAX && !store_bounds_gap(awaited->table, awaited->key, awaited->record, NULL);
    if (is_gone && awaited->read_statement == 0 && txn->locks.queued == NULL) {
        sqlserver_unlock_key(cc, txn, awaited);
    }
}

static enum cc_status protect_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                                    enum patience patience) {
    if (!sqlserver_txn_of(txn)->holds_range) {
        return CC_OK;
    }
    if (txn->state == TXN_WAITING) {
        release_vanished(cc, txn);
    }

    uint32_t number = txn_row_number(txn, range->row);
    sqlserver_txn_of(txn)->range_row = number;
    enum cc_status status = sqlserver_lock_range(cc, txn, number, mode_to_examine(intent), patience);
    if (status == CC_OK) {
        escalate_if_due(cc, txn, range->table);
    }
    return status;
}

static struct version *newest_of(struct cc *cc, const struct row *row) {
    return store_newest(cc->store, row->table, row->key, row->record);
}

static struct version *statement_version(struct cc *cc, struct txn *txn, struct row *row) {
    uint64_t first_stamp = txn->snapshot.stamp;
    txn->snapshot.stamp = sqlserver_txn_of(txn)->stamp;
    struct version *version = snapshot_version(cc, txn, row);
    txn->snapshot.stamp = first_stamp;
    return version;
}

static inline bool index_rejects(const struct condition *condition, int64_t key, int64_t value) {
    return is_indexable(condition) && !condition_holds(condition, key, value);
}

/* Whether a scan through the index on the value misses the row. The index has entries for the committed version and
 * for the uncommitted ones. */
static bool index_misses(struct cc *cc, const struct txn *txn, const struct row *row) {
    struct current_statement statement = current_statement(cc, txn);
    const struct version *version = newest_of(cc, row);
    bool has_reached_row = row->lock != NULL || row->own != NULL || txn->state == TXN_WAITING;
    if (statement.at_source || has_reached_row) {
        return false;
    }

    for (;; version = version->older) {
        bool is_rejected = index_rejects(&statement.condition, row->key, version->value) ||
                           index_rejects(&statement.also, row->key, version->value);
        if (!is_rejected) {
            return false;
        }
        if (version->stamp != 0) {
            return true;
        }
    }
}

static enum cc_status lock_to_examine(struct cc *cc, struct txn *txn, uint32_t number, enum intent intent,
                                      enum patience patience) {
    const struct sqlserver_txn *own = sqlserver_txn_of(txn);
    if (own->inserts && intent == SEE_WRITE) {
        return sqlserver_lock_new_key(cc, txn, number, patience);
    }

    bool may_be_missing = own->holds_range && newest_of(cc, &txn->rows.items[number])->absent;
    if (may_be_missing) {
        return sqlserver_lock_key_or_range(cc, txn, number, mode_to_examine(intent), patience);
    }
    return sqlserver_lock_key(cc, txn, number, mode_to_examine(intent), patience);
}

static enum cc_status read_locked(struct cc *cc, struct txn *txn, uint32_t number, enum intent intent,
                                  enum patience patience, struct version **seen) {
    enum cc_status status = lock_to_examine(cc, txn, number, intent, patience);
    if (status != CC_OK) {
        return status;
    }

    struct row *row = &txn->rows.items[number];
    if (txn->level == LEVEL_SI) {
        *seen = snapshot_version(cc, txn, row);
    } else {
        *seen = newest_of(cc, row);
    }

    bool keeps_read_locks = txn->level == LEVEL_RR || sqlserver_txn_of(txn)->holds_range;
    if (keeps_read_locks) {
        escalate_if_due(cc, txn, row->table);
    } else if (intent == SEE) {
        sqlserver_unlock_key(cc, txn, row);
    }
    return CC_OK;
}

/* A check of a constraint reads under a lock, also under RCSI and at READ UNCOMMITTED. */
static bool wants_latest(const struct txn *txn) {
    const struct part *part = txn->current.part;
    return part != NULL && (part->latest || part->probes || part->checks);
}

/* At SNAPSHOT, the check of a foreign key locks the newest version. It is a conflict if that version matches and the
 * snapshot does not see it. */
static enum cc_status check_reference(struct cc *cc, struct txn *txn, uint32_t number, enum patience patience,
                                      struct version **seen) {
    enum cc_status status = read_locked(cc, txn, number, SEE, patience, seen);

    const struct row *row = &txn->rows.items[number];
    struct current_statement statement = current_statement(cc, txn);
    const struct version *newest = newest_of(cc, row);
    bool is_unseen = newest->stamp > txn->snapshot.stamp && current_statement_accepts(&statement, row->key, newest);
    if (status == CC_OK && is_unseen) {
        return txn_refuse(txn, REASON_WRITE_CONFLICT);
    }
    return status;
}

/* The general path of read_row: chooses between a snapshot, a dirty read and a read under a lock. */
static __attribute__((noinline)) enum cc_status read_any(struct cc *cc, struct txn *txn, struct row *row,
                                                         enum intent intent, enum patience patience,
                                                         struct version **seen) {
    const struct sqlserver_txn *own = sqlserver_txn_of(txn);
    if (txn->level == LEVEL_SI && !own->holds_range) {
        bool checks_foreign_key = txn->current.part != NULL && txn->current.part->checks && intent != SEE_WRITE;
        if (checks_foreign_key) {
            return check_reference(cc, txn, txn_row_number(txn, row), patience, seen);
        }
        *seen = snapshot_version(cc, txn, row);
        return CC_OK;
    }

    bool is_plain_read = intent == SEE && !own->holds_range && !wants_latest(txn);
    if (is_plain_read && uses_rcsi(cc, txn)) {
        *seen = statement_version(cc, txn, row);
    } else if (is_plain_read && txn->level == LEVEL_RU) {
        *seen = newest_of(cc, row);
    } else if (own->uses_index && index_misses(cc, txn, row)) {
        *seen = store_committed(cc->store, row->table, row->key, row->record);
    } else {
        return read_locked(cc, txn, txn_row_number(txn, row), intent, patience, seen);
    }
    return CC_OK;
}

static inline bool holds_ix_without_x(const struct sqlserver_sets *sets, const struct table *table) {
    return (sets->with_ix & ~sets->with_x & sqlserver_bit(table)) != 0;
}

/* The usual update, for speed: a row that exists and has no lock gets X at once. The simulated cost is the same as
 * on the slow path. */
static enum cc_status read_row(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                               enum patience patience, struct version **seen) {
    const struct sqlserver_txn *own = sqlserver_txn_of(txn);
    const struct sqlserver_sets *sets = sqlserver_sets_of(txn, row->table);
    bool is_new_plain_write = intent == SEE_WRITE && txn->current.plain && txn->state != TXN_WAITING;

    /* The new lock must not trigger an escalation, and the table must need no further lock. */
    bool is_usual = is_new_plain_write && own->until_escalation > 1 && holds_ix_without_x(sets, row->table);
    if (!is_usual) {
        return read_any(cc, txn, row, intent, patience, seen);
    }

    struct version *newest = newest_of(cc, row);
    bool has_conflict = txn->level == LEVEL_SI && newest->stamp > txn->snapshot.stamp;
    if (newest->absent || has_conflict || !lock_acquire_free(cc, txn, row, MODE_X)) {
        return read_any(cc, txn, row, intent, patience, seen);
    }

    /* Except at SNAPSHOT, the slow path takes U and then upgrades it to X. */
    if (txn->level == LEVEL_SI) {
        txn->work.locks++;
    } else {
        txn->work.locks += 2;
        cc->lock_upgrades++;
    }
    row->claimed = CLAIMED;
    *seen = newest;
    return CC_OK;
}

static void leave_unmatched(struct cc *cc, struct txn *txn, struct row *row) {
    bool is_repeatable = txn->level == LEVEL_RR && !newest_of(cc, row)->absent;
    if (!is_repeatable && !sqlserver_txn_of(txn)->holds_range) {
        sqlserver_unlock_key(cc, txn, row);
    }
}

/* ---- Writes ---- */

static enum cc_status claim_row(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                enum patience patience, struct version **base) {
    uint32_t number = txn_row_number(txn, row);
    bool inserts = change == PUT_INSERT;

    /* Only at SNAPSHOT does an insert lock its new key here. At the other levels, the read before this call has done
     * so. */
    enum cc_status status;
    if (inserts && txn->level == LEVEL_SI) {
        status = sqlserver_lock_new_key(cc, txn, number, patience);
    } else {
        status = sqlserver_lock_key(cc, txn, number, locking_mode_to_change[change], patience);
    }

    row = &txn->rows.items[number]; /* the request may have moved txn->rows */
    if (status == CC_SKIP) {
        leave_unmatched(cc, txn, row);
    }
    if (status != CC_OK) {
        return status;
    }

    *base = newest_of(cc, row);
    bool returns_duplicate = inserts && !(*base)->absent;
    if (txn->level == LEVEL_SI && (*base)->stamp > txn->snapshot.stamp && !returns_duplicate) {
        return txn_refuse(txn, REASON_WRITE_CONFLICT);
    }

    escalate_if_due(cc, txn, row->table);
    return CC_OK;
}

/* ---- The end of a transaction ---- */

/* A version that no snapshot needs slows no reader down. So the simulator frees it at once, but counts it as stored
 * until the next cleanup. */
static void release_versions(struct cc *cc, struct txn *txn) {
    struct sqlserver *server = sqlserver_of(cc);
    struct store *store = cc->store;
    if (!store->keeps_versions) {
        return;
    }

    int64_t period_ns = sqlserver_options_of(cc)->version_cleanup_ns;
    int64_t now_ns = cc->harness->now(cc->harness->world);
    if (period_ns > 0 && now_ns >= server->cleanup_due_ns) {
        store->uncleaned = 0;
        int64_t period_start_ns = now_ns - now_ns % period_ns;
        server->cleanup_due_ns = period_start_ns + period_ns;
    }

    uint64_t versions_before_close = store->extra_versions;
    snapshot_close(cc, txn);
    if (period_ns > 0) {
        store->uncleaned += versions_before_close - store->extra_versions;
    }
}

static void commit(struct cc *cc, struct txn *txn) {
    bool private_writes = false;
    txn_publish(txn, cc->store, private_writes);
    release_versions(cc, txn);
}

static void abort_txn(struct cc *cc, struct txn *txn) {
    lock_cancel(cc, txn);
    sqlserver_release(cc, txn);
    release_versions(cc, txn);
}

static const struct engine engine = {.name = "SQL Server",
                                     .dialect = SQL_SQLSERVER,
                                     .lock_table = sqlserver_lock_table,
                                     .each_lock = sqlserver_each_lock,
                                     .each_request = sqlserver_each_lock};

#define SQLSERVER_OPS(promised) .levels = 1u << (promised), .level = (promised), SQLSERVER_COMMON
#define SQLSERVER_COMMON                                                                                        \
    .paper = "Microsoft, Transaction locking and row versioning guide", .engine = &engine,                      \
    .state_size = sizeof(struct sqlserver), .txn_size = sizeof(struct sqlserver_txn),                           \
    .record_size = sizeof(struct lock_head), .start = start, .stop = stop, .begin = sqlserver_begin,            \
    .statement = begin_statement, .range = protect_range, .read = read_row, .claim = claim_row,                 \
    .unmatched = leave_unmatched, .statement_end = sqlserver_statement_end, .silent_levels = ~(1u << LEVEL_RC), \
    .rollback = sqlserver_rollback, .commit = commit, .release = sqlserver_release, .abort = abort_txn,         \
    .timer = sqlserver_timer, .blockers = blockers

/* ALLOW_SNAPSHOT_ISOLATION is on in the runs in which a transaction may ask for SNAPSHOT. */
static bool keeps_versions(const void *values, unsigned asked) {
    return ((const struct sqlserver_options *)values)->read_committed_snapshot || (asked & 1u << LEVEL_SI) != 0;
}

static const char *mode(const void *values) {
    return ((const struct sqlserver_options *)values)->read_committed_snapshot ? "READ_COMMITTED_SNAPSHOT" : NULL;
}
static const struct product product = {.keeps_versions = keeps_versions, .mode = mode};

const struct cc_ops cc_sqlserver = {
    .name = "sqlserver",
    .summary = "SQL Server at any of its levels; the default is READ COMMITTED",
    .levels = (1u << LEVEL_COUNT) - 1,
    .level = LEVEL_RC,
    .mixed = LEVEL_SER,
    .product = &product,
    .options = &all_options,
    SQLSERVER_COMMON,
};

const struct cc_ops cc_sqlserver_ru = {
    .name = "sqlserver-ru",
    .summary = "SQL Server, READ UNCOMMITTED: reads take no locks",
    .options = &locking_options,
    SQLSERVER_OPS(LEVEL_RU),
};

const struct cc_ops cc_sqlserver_rc = {
    .name = "sqlserver-rc",
    .summary = "SQL Server, READ COMMITTED: a read locks one row at a time",
    .options = &locking_options,
    SQLSERVER_OPS(LEVEL_RC),
};

const struct cc_ops cc_sqlserver_rcsi = {
    .name = "sqlserver-rcsi",
    .summary = "SQL Server, READ_COMMITTED_SNAPSHOT: each statement reads its own snapshot",
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .options = &versioning_options,
    SQLSERVER_OPS(LEVEL_RC),
};

const struct cc_ops cc_sqlserver_snapshot = {
    .name = "sqlserver-snapshot",
    .summary = "SQL Server, SNAPSHOT: one snapshot, and update conflicts abort",
    .flags = CC_KEEPS_VERSIONS | CC_KEEPS_TOMBSTONES,
    .options = &versioning_options,
    SQLSERVER_OPS(LEVEL_SI),
};

const struct cc_ops cc_sqlserver_rr = {
    .name = "sqlserver-rr",
    .summary = "SQL Server, REPEATABLE READ: row locks last until the commit",
    .options = &locking_options,
    SQLSERVER_OPS(LEVEL_RR),
};

const struct cc_ops cc_sqlserver_ser = {
    .name = "sqlserver-ser",
    .summary = "SQL Server, SERIALIZABLE: key-range locks last until the commit",
    .options = &locking_options,
    SQLSERVER_OPS(LEVEL_SER),
};

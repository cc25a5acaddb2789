/* sqlserver_keys.c - SQL Server's locks on keys and key ranges, and its waits.
 *
 * A key-range lock is a lock on the key plus a lock on the gap before it (sim/core/kit/lock/lock.h). RangeI-N is the test whether
 * another transaction has locked the gap. Together they give the engine's table of compatible modes. */
#include "sim/core/cc/sqlserver/sqlserver.h"
#include "sim/core/kit/txn/cause.h"

/* ---- Waits ---- */

/* A transaction has one timer. With detect = after, it serves the search first and the timeout next. */
enum { FOR_SEARCH, FOR_TIMEOUT };

/* Returns CC_WAIT if a blocked request may wait, and then sets its timer. MODE_NONE asks for the gap. */
static enum cc_status start_wait(struct cc *cc, struct txn *txn, const struct row *row, enum lock_mode mode,
                                 enum patience patience) {
    int64_t timeout_ns = txn_lock_timeout_ns(txn, sqlserver_options_of(cc)->lock_timeout_ns);
    if (patience == SKIP_LOCKED) {
        return CC_SKIP;
    }
    if (patience == NOWAIT || timeout_ns == 0) {
        txn_explain_lock(cc, txn, row, mode);
        return txn_fail(txn, patience == NOWAIT ? REASON_NOWAIT : REASON_TIMEOUT);
    }

    const struct option_call *detect = &sqlserver_options_of(cc)->detect;
    int64_t search_after_ns = detect->integer[0];
    if (detect->choice == DETECT_AFTER && search_after_ns < timeout_ns) {
        cc->deadlock_delay_ns = search_after_ns;
        txn_timer(cc, txn, search_after_ns, FOR_SEARCH);
    } else if (timeout_ns != OPTION_UNLIMITED) {
        txn_timer(cc, txn, timeout_ns, FOR_TIMEOUT);
    }

    sqlserver_txn_of(txn)->timed_out = false;
    txn->search.overdue = false;
    return CC_WAIT;
}

/* Decides whether the queued request keeps waiting, and withdraws it if not. */
static enum cc_status continue_wait(struct cc *cc, struct txn *txn) {
    struct sqlserver *server = sqlserver_of(cc);
    enum cc_status status = CC_WAIT;
    if (sqlserver_txn_of(txn)->timed_out) {
        status = txn_fail(txn, REASON_TIMEOUT);
    } else if (server->deadlock.detect.choice == SQLSERVER_MONITOR) {
        status = deadlock_monitor_on_wait(cc, &server->monitor, txn);
    } else if (server->deadlock.detect.choice != DETECT_AFTER || txn->search.overdue) {
        status = deadlock_on_wait(cc, &server->deadlock, txn);
    }

    if (status != CC_WAIT) {
        lock_cancel(cc, txn);
    }
    return status;
}

void sqlserver_timer(struct cc *cc, struct txn *txn, int tag) {
    struct sqlserver *server = sqlserver_of(cc);
    if (txn != NULL && tag == FOR_SEARCH) {
        int64_t timeout_ns = txn_lock_timeout_ns(txn, sqlserver_options_of(cc)->lock_timeout_ns);
        deadlock_on_timer(cc, &server->deadlock, txn);
        if (timeout_ns != OPTION_UNLIMITED) {
            txn_timer(cc, txn, timeout_ns - server->deadlock.detect.integer[0], FOR_TIMEOUT);
        }
    } else if (txn != NULL) {
        sqlserver_txn_of(txn)->timed_out = true;
        txn_wake(cc, txn);
    } else if (server->deadlock.detect.choice == SQLSERVER_MONITOR) {
        deadlock_monitor_on_timer(cc, &server->monitor);
    } else {
        deadlock_on_timer(cc, &server->deadlock, NULL);
    }
}

enum cc_status sqlserver_request(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                 enum patience patience) {
    struct row *row = &txn->rows.items[number];
    if (txn->locks.queued != NULL) {
        return continue_wait(cc, txn);
    }
    if (granule_grants(row, mode)) {
        return CC_OK;
    }

    bool is_new_key = row->lock == NULL && granule_level(row) == GRANULE_ROW;
    txn->work.locks++;
    enum cc_status status = CC_OK;
    if (!lock_acquire_relaxed(cc, txn, row, mode)) {
        status = start_wait(cc, txn, row, mode, patience);
    }
    if (is_new_key && status != CC_SKIP) {
        sqlserver_txn_of(txn)->until_escalation--;
    }
    if (status != CC_WAIT) {
        return status;
    }

    lock_enqueue_relaxed(cc, txn, row, mode);
    return continue_wait(cc, txn);
}

/* ---- Keys and ranges ---- */

static bool table_covers(struct txn *txn, uint32_t number, enum lock_mode mode) {
    const struct table *table = txn->rows.items[number].table;
    const struct sqlserver_sets *own = sqlserver_sets_of(txn, table);
    uint64_t covered = mode == MODE_S ? own->with_s : own->with_x;
    return (covered & sqlserver_bit(table)) != 0;
}

enum cc_status sqlserver_lock_key(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                  enum patience patience) {
    enum cc_status status = sqlserver_lock_intention(cc, txn, txn->rows.items[number].table, mode, patience);
    if (status != CC_OK || table_covers(txn, number, mode)) {
        return status;
    }
    return sqlserver_request(cc, txn, number, mode, patience);
}

/* READPAST locks only the gap here. The read of the row then locks or skips the key. */
enum cc_status sqlserver_lock_range(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                    enum patience patience) {
    enum cc_status status;
    if (patience == SKIP_LOCKED) {
        status = sqlserver_lock_intention(cc, txn, txn->rows.items[number].table, mode, patience);
    } else {
        status = sqlserver_lock_key(cc, txn, number, mode, patience);
    }

    if (status == CC_OK && !table_covers(txn, number, MODE_S)) {
        sqlserver_of(cc)->has_ranges = true;
        lock_gap(cc, txn, &txn->rows.items[number]);
    }
    return status;
}

/* Returns `number` if the index contains this key, and otherwise the entry of the next key or of the end marker. */
static uint32_t seek(struct cc *cc, struct txn *txn, uint32_t number) {
    struct table *table = txn->rows.items[number].table;
    int64_t key;
    const struct record *record = store_next(cc->store, table, txn->rows.items[number].key, NULL, &key);
    if (record == table->end) {
        return txn_row_number(txn, txn_row_of_end(txn, table));
    }
    return txn_row_number(txn, txn_row(txn, cc->store, table, key));
}

enum cc_status sqlserver_lock_key_or_range(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                           enum patience patience) {
    uint32_t found = seek(cc, txn, number);
    if (found == number) {
        return sqlserver_lock_key(cc, txn, number, mode, patience);
    }
    return sqlserver_lock_range(cc, txn, found, mode, patience);
}

/* Makes an insert wait for a locked gap. After a wake-up, the insert keeps its timer. It queues again, because
 * another insert may have split the gap. */
static enum cc_status wait_for_gap(struct cc *cc, struct txn *txn, struct row *bound, enum patience patience) {
    if (txn->locks.queued == NULL) {
        enum cc_status status = start_wait(cc, txn, bound, MODE_NONE, patience == NOWAIT ? NOWAIT : BLOCK);
        if (status != CC_WAIT) {
            return status;
        }
    }

    lock_cancel(cc, txn);
    lock_gap_enqueue(cc, txn, bound);
    return continue_wait(cc, txn);
}

enum cc_status sqlserver_lock_new_key(struct cc *cc, struct txn *txn, uint32_t number, enum patience patience) {
    enum cc_status status = sqlserver_lock_intention(cc, txn, txn->rows.items[number].table, MODE_X, patience);
    if (status != CC_OK) {
        return status;
    }

    const struct row *row = &txn->rows.items[number];
    struct lock_insert insert = {0};

    /* A key that is not in the index yet falls into a gap, which a key-range lock may protect. */
    if (sqlserver_of(cc)->has_ranges && !store_bounds_gap(row->table, row->key, row->record, NULL)) {
        insert = lock_insert_check(cc, txn, row->table, row->key);
    }
    if (insert.blocked_at != NULL) {
        return wait_for_gap(cc, txn, insert.blocked_at, patience);
    }

    bool waited_for_gap = txn->locks.queued != NULL && txn->locks.queued->gap;
    if (waited_for_gap) {
        lock_cancel(cc, txn);
    }
    status = sqlserver_lock_key(cc, txn, number, MODE_X, patience);
    if (status == CC_OK) {
        lock_insert_split(cc, txn, &txn->rows.items[number], insert);
    }
    return status;
}

/* ---- Early release ---- */

void sqlserver_unlock_key(struct cc *cc, struct txn *txn, struct row *row) {
    if (row->lock == NULL || row->own != NULL) {
        return;
    }

    enum lock_mode before = lock_before(row->lock, txn->statement);
    if (before != (enum lock_mode)row->lock->mode) {
        if (before == MODE_NONE) {
            sqlserver_txn_of(txn)->until_escalation++;
        }
        lock_weaken(cc, row->lock, before);
    }
}

/* Table locks stay. From REPEATABLE READ up, the reads that still count keep their locks too (cc.h, law 7). `mark` is
 * the first statement to undo. */
void sqlserver_rollback(struct cc *cc, struct txn *txn, uint32_t mark) {
    bool keeps_reads = txn->level == LEVEL_SER || txn->level == LEVEL_RR;
    bool to_savepoint = !txn->in_statement;
    bool is_part_of_sql = txn->current.part != NULL;
    bool keeps_ranges = keeps_reads && (to_savepoint || is_part_of_sql);

    for (uint32_t i = 0; i < txn->rows.count; i++) {
        struct row *row = &txn->rows.items[i];
        if (row->gap != NULL && !keeps_ranges && row->gap->since[MODE_S] >= mark) {
            lock_weaken(cc, row->gap, MODE_NONE);
        }

        if (row->lock == NULL || granule_level(row) != GRANULE_ROW) {
            continue;
        }
        bool read_counts = keeps_reads && row->read_statement != 0;
        bool keeps_s = row->gap != NULL || read_counts;
        enum lock_mode mode = lock_left(row->lock, mark, keeps_s);
        if (mode != (enum lock_mode)row->lock->mode) {
            lock_weaken(cc, row->lock, mode);
        }
    }
}

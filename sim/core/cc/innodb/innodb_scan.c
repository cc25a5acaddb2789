/* innodb_scan.c - the locks that a scan takes in InnoDB's primary index. */
#include "sim/core/cc/innodb/innodb.h"
#include "sim/core/kit/txn/cause.h"

static inline bool is_id_test(const struct condition *condition, enum condition_operator test, int64_t constant) {
    bool compares_id = condition->of_id && condition->modulus == 0;
    return compares_id && condition->constant == constant && test == condition->operator;
}

/* Whether the scan has a condition such as `id > 20`, with this operator and constant. */
static bool has_id_test(const struct current_statement *statement, enum condition_operator test, int64_t constant) {
    return is_id_test(&statement->condition, test, constant) || is_id_test(&statement->also, test, constant);
}

static bool is_on_lower_bound(const struct current_statement *statement, int64_t key) {
    if (key != statement->first) {
        return false;
    }
    return key == INT64_MIN || !has_id_test(statement, CONDITION_GT, key - 1);
}

static bool is_on_upper_bound(const struct current_statement *statement, int64_t key) {
    return key == statement->last && !has_id_test(statement, CONDITION_LT, key + 1);
}

/* `id = 5` is a lookup by key, and so is `id >= 5 & id <= 5`. */
static bool is_lookup(const struct current_statement *statement) {
    if (has_id_test(statement, CONDITION_EQ, statement->last)) {
        return true;
    }
    return is_on_lower_bound(statement, statement->last) && is_on_upper_bound(statement, statement->last);
}

/* Whether the scan locks no row beyond its range. */
static bool stops_at_bound(const struct cc *cc, const struct txn *txn) {
    if (innodb_is_mysql(cc) && innodb_locks_gaps(txn)) {
        return true;
    }
    return is_lookup(&innodb_txn(txn)->statement);
}

static bool scan_wants(const struct current_statement *statement, int64_t key, const struct version *version) {
    return key <= statement->last && current_statement_accepts(statement, key, version);
}

/* At RU and RC, an UPDATE tests a locked row before it waits for it. MariaDB does not if it also reads the table,
 * nor at RC with snapshot_isolation. At RU with that option, it tests the newest version. */
static bool is_semi_consistent(const struct cc *cc, const struct txn *txn) {
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    bool always_waits = innodb_of(cc)->checks_snapshot && innodb_owner(txn)->level == INNODB_RC;
    if (innodb_locks_gaps(txn) || always_waits || statement->kind != STATEMENT_UPDATE) {
        return false;
    }
    return innodb_is_mysql(cc) || statement->source_table != txn->current.table;
}

/* Locks a row that a scan visits. A semi-consistent UPDATE may replace *seen with the committed version instead. */
static enum cc_status lock_in_scan(struct cc *cc, struct txn *txn, const struct innodb_place *row,
                                   struct version **seen) {
    struct innodb_txn *own = innodb_txn(txn);

    /* After such a scan, the real MariaDB may choose another deadlock victim (note_uncertain_weight). */
    if (own->statement.kind == STATEMENT_UPDATE && own->statement.source_table == row->table) {
        innodb_owner(txn)->has_subquery_scan = true;
    }

    const struct current_statement *statement = &own->statement;
    if (innodb_is_committed_delete(*seen) && innodb_ignores_deleted(cc, txn)) {
        return CC_OK;
    }
    if (innodb_violates_snapshot(cc, txn, *seen)) {
        return innodb_refuse_changed(cc, txn, row);
    }

    bool locks_gaps = innodb_locks_gaps(txn);
    bool needs_gap = locks_gaps && !is_on_lower_bound(statement, row->key);
    unsigned kind = needs_gap ? INNODB_NEXT_KEY : INNODB_RECORD;
    unsigned type = innodb_mode((enum intent)txn->intent) | kind;
    enum innodb_answer answer = innodb_lock_try(cc, txn, row, type, innodb_running_writer(*seen));

    /* RU and RC release a row that does not match. The new lock is the first of `held`. */
    if (answer == INNODB_GRANTED && !locks_gaps && !scan_wants(statement, row->key, *seen)) {
        innodb_lock_release(cc, own->owner.held);
    }
    if (answer != INNODB_BLOCKED) {
        return CC_OK;
    }

    /* The row is locked. A semi-consistent read tests it without the lock, and waits only if it matches. */
    struct version *tested = innodb_of(cc)->checks_snapshot ? *seen : innodb_committed(cc, row);
    if (is_semi_consistent(cc, txn) && !scan_wants(statement, row->key, tested)) {
        *seen = tested;
        own->scan.is_over = row->key > statement->last;
        return CC_OK;
    }

    own->scan.from = row->key; /* the scan continues here after the wait */
    return innodb_wait(cc, txn, row, type, statement->patience);
}

/* Locks the records after the range, from `key` up to the first row that is not deleted. CC_SKIP: done. */
static enum cc_status lock_beyond(struct cc *cc, struct txn *txn, int64_t key) {
    struct innodb_txn *own = innodb_txn(txn);
    while (!own->scan.is_over) {
        struct innodb_place row = innodb_row_from(cc, txn->current.table, key);

        /* After a row on its upper bound, the scan locks nothing more, except the end of the index. */
        if (own->scan.met_bound && row.key != INT64_MAX) {
            break;
        }
        if (row.key == INT64_MAX || stops_at_bound(cc, txn)) {
            innodb_lock_row_gap(cc, txn, &row, innodb_mode((enum intent)txn->intent));
            break;
        }

        struct version *seen = innodb_newest(cc, &row);
        enum cc_status status = lock_in_scan(cc, txn, &row, &seen);
        if (status != CC_OK && status != CC_SKIP) {
            return status;
        }

        /* If SKIP LOCKED skips this row, the last gap of the range stays open for phantoms. */
        if (status == CC_SKIP && txn->level > LEVEL_RC) {
            cc->waivers |= WAIVER_SKIPPED_GAP;
        }
        if (status == CC_OK && !seen->absent) {
            own->scan.is_over = true;
        }
        key = row.key + 1;
    }
    return CC_SKIP;
}

/* *key arrives as the walker's next key, or as INT64_MAX at the end of the table. CC_SKIP ends the scan. */
enum cc_status innodb_scan_next_row(struct cc *cc, struct txn *txn, int64_t *key) {
    struct innodb_txn *own = innodb_txn(txn);
    enum cc_status status = innodb_resume(txn);
    if (status != CC_OK) {
        return status;
    }
    bool is_part_of_sql = txn->current.part != NULL;
    if (is_part_of_sql) {
        return innodb_part_next_row(cc, txn, key);
    }

    bool is_locking = innodb_is_locking(txn);
    if (is_locking) {
        innodb_lock_table(txn, txn->current.table, innodb_mode((enum intent)txn->intent));
    }
    if (own->scan.uses_index) {
        return innodb_value_next_row(cc, txn, key);
    }

    /* The scan misses rows that were inserted before the row that it waited for. */
    if (txn->current.finds_rows || *key < own->scan.from) {
        *key = innodb_row_from(cc, txn->current.table, own->scan.from).key;
        txn->current.finds_rows = false;
    }
    bool is_beyond = *key == INT64_MAX || *key > own->statement.last;
    if (is_locking && is_beyond) {
        return lock_beyond(cc, txn, *key);
    }
    return CC_OK;
}

enum cc_status innodb_scan_read(struct cc *cc, struct txn *txn, const struct innodb_place *row, struct version **seen) {
    struct innodb_txn *own = innodb_txn(txn);
    if (own->scan.uses_index) { /* a writer may have changed the row, and now waits for the locked entry */
        if ((*seen)->writer != txn->id) {
            *seen = innodb_committed(cc, row);
        }
        return own->scan.skips_row ? CC_SKIP : CC_OK;
    }

    enum cc_status status = lock_in_scan(cc, txn, row, seen);
    own->scan.met_bound = status == CC_OK && is_on_upper_bound(&own->statement, row->key) && stops_at_bound(cc, txn);
    own->scan.is_over = own->scan.met_bound && is_lookup(&own->statement);

    /* After a wait, the walker's own search would pass all rows again that were purged during earlier waits. */
    txn->current.finds_rows = status == CC_WAIT;
    return status;
}

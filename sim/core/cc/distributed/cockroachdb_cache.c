/* cockroachdb_cache.c - the timestamp cache, which remembers the latest read of each row and gap, and the refresh.
 *
 * Invariants
 *  1. A record with an entry for its gap bounds that gap, so the entries of two gaps never need merging.
 *  2. An absent row with an entry is in state->expiries. */
#include "sim/core/cc/distributed/cockroachdb.h"
#include "sim/core/kit/txn/current_statement.h"

static int64_t latest_read(const struct cockroachdb_record *cache) {
    return cockroachdb_later(cache->read_ts[SPAN_ROW], cache->read_ts[SPAN_GAP]);
}

/* ---- Expiry ---- */

void cockroachdb_cache_expire_later(struct cc *cc, const struct row *row) {
    struct cockroachdb_record *cache = record_tail(row->record);
    if (!cache->expires && row->key != INT64_MAX &&
        store_committed(cc->store, row->table, row->key, row->record)->absent) {
        struct cockroachdb_expiry expiry = {.table = row->table, .key = row->key, .ts = latest_read(cache)};
        vector_push(&cockroachdb_state(cc)->expiries, expiry);
        cache->expires = true;
    }
}

static void expire(struct cc *cc, struct cockroachdb_expiry expiry, int64_t floor_ts) {
    struct row row = {
        .table = expiry.table, .key = expiry.key, .record = store_record(cc->store, expiry.table, expiry.key)};
    struct cockroachdb_record *cache = record_tail(row.record);
    cache->expires = false;

    if (latest_read(cache) > floor_ts) {
        cockroachdb_cache_expire_later(cc, &row);
    } else {
        cache->read_ts[SPAN_ROW] = cache->read_ts[SPAN_GAP] = 0;
        cache->reader[SPAN_ROW] = cache->reader[SPAN_GAP] = 0;
    }
    store_release(cc->store, row.table, row.key, row.record);
}

void cockroachdb_cache_expire(struct cc *cc, int64_t floor_ts) {
    struct cockroachdb_state *state = cc->state;
    while (state->first_expiry < state->expiries.count && state->expiries.items[state->first_expiry].ts <= floor_ts) {
        expire(cc, state->expiries.items[state->first_expiry++], floor_ts);
    }

    size_t left = state->expiries.count - state->first_expiry;
    if (state->first_expiry > left) {
        memcpy(state->expiries.items, state->expiries.items + state->first_expiry,
               left * sizeof *state->expiries.items);
        state->expiries.count = left;
        state->first_expiry = 0;
    }
}

/* ---- Gaps ---- */

bool cockroachdb_bounds_gap(const struct record *record) {
    return ((const struct cockroachdb_record *)(const void *)(record + 1))->read_ts[SPAN_GAP] != 0;
}

/* The first row from `key` on that bounds a gap at the transaction's site. */
static struct row next_bound(struct cc *cc, const struct txn *txn, struct table *table, int64_t key) {
    struct row row = {.table = table};
    row.record = txn_next_record(txn, cc->store, table, key, cockroachdb_bounds_gap, &row.key);
    return row;
}

void cockroachdb_cache_split_gap(struct cc *cc, const struct txn *txn, const struct row *row) {
    struct record *bound = next_bound(cc, txn, row->table, row->key).record;
    if (bound != row->record) {
        const struct cockroachdb_record *gap = record_tail(bound);
        cockroachdb_cache_add(row->record, SPAN_ROW, gap->read_ts[SPAN_GAP], gap->reader[SPAN_GAP]);
        cockroachdb_cache_add(row->record, SPAN_GAP, gap->read_ts[SPAN_GAP], gap->reader[SPAN_GAP]);
        cockroachdb_cache_expire_later(cc, row);
    }
}

static void record_read(struct cc *cc, const struct txn *txn, const struct row *row, enum cockroachdb_span span) {
    cockroachdb_cache_add(row->record, span, cockroachdb_txn(txn)->target_ts, cockroachdb_reader(txn));
    cockroachdb_cache_expire_later(cc, row);
}

/* ---- Scans ---- */

/* Called for one row, or for the gap before it. Returns false to stop. */
typedef bool span_visit(struct cc *cc, struct txn *txn, const struct row *row, enum cockroachdb_span span);

static bool record_visit(struct cc *cc, struct txn *txn, const struct row *row, enum cockroachdb_span span) {
    record_read(cc, txn, row, span);
    return true;
}

static bool visit_scan(struct cc *cc, struct txn *txn, const struct scan *scan, span_visit *visit) {
    for (int64_t key = scan->first; key <= scan->last;) {
        struct row row = next_bound(cc, txn, scan->table, key);

        if (row.key > key) {
            visit(cc, txn, &row, SPAN_GAP);
        }
        if (row.key > scan->last || row.key == INT64_MAX) {
            break;
        }
        if (!visit(cc, txn, &row, SPAN_ROW)) {
            return false;
        }
        key = row.key + 1;
    }
    return true;
}

static struct scan *current_scan(const struct txn *txn) {
    struct scan *last = txn->scans.count > 0 ? &txn->scans.items[txn->scans.count - 1] : NULL;
    return last != NULL && last->statement == txn->statement ? last : NULL;
}

/* A plain scan first waits until no lock in its range blocks it, and then records the whole range at once. So a waiting
 * scan pushes no writer. After each wait it checks the range from its start, which may have new locks by then.
 * Source: Replica.executeBatchWithConcurrencyRetries and Replica.canDropLatchesBeforeEval in pkg/kv/kvserver. */
static enum cc_status open_scan(struct cc *cc, struct txn *txn, const struct range *range, enum patience patience) {
    struct row row = next_bound(cc, txn, range->table, range->first);
    while (row.key <= range->last && row.key != INT64_MAX) {
        enum cc_status status = cockroachdb_pass_lock(cc, txn, &row, patience);
        if (status != CC_OK) {
            return status;
        }
        row = next_bound(cc, txn, range->table, row.key + 1);
    }

    struct scan whole = {.table = range->table, .first = range->first, .last = range->last};
    visit_scan(cc, txn, &whole, record_visit);
    cockroachdb_txn(txn)->opened_scan = txn->statement;
    return CC_OK;
}

/* With LIMIT or SKIP LOCKED, the rows that a scan will read are not known at its start. */
static bool must_open_scan(struct cc *cc, const struct txn *txn, enum intent intent, enum patience patience) {
    bool is_open = cockroachdb_txn(txn)->opened_scan == txn->statement;
    if (is_open || intent != SEE || patience == SKIP_LOCKED) {
        return false;
    }
    return current_statement(cc, txn).limit == 0;
}

/* Records in the timestamp cache that a scan has read the gap before range->row. */
enum cc_status cockroachdb_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                                 enum patience patience) {
    if (must_open_scan(cc, txn, intent, patience)) {
        enum cc_status status = open_scan(cc, txn, range, patience);
        if (status != CC_OK) {
            return status;
        }
    }

    struct cockroachdb_txn *tail = txn->tail;
    bool is_first_read = tail->first_read == 0;
    if (is_first_read) {
        tail->first_read = txn->statement;
    }

    struct scan *scan = current_scan(txn);
    if (scan != NULL) {
        /* LIMIT may end the scan at this row. */
        bool covers_to_last = range->tail || range->backwards;
        scan->last = covers_to_last ? range->last : range->row->key;
    }

    bool gap_is_in_range = range->row->key > range->first;
    if (gap_is_in_range) {
        record_read(cc, txn, range->row, SPAN_GAP);
    }
    return CC_OK;
}

enum cc_status cockroachdb_skip(struct txn *txn) {
    if (current_scan(txn) != NULL) {
        txn->scans.count--;
    }
    return CC_SKIP;
}

/* ---- The refresh ---- */

/* Returns a version, or another attempt's intent, above read_ts and at or below target_ts. NULL: there is none. */
static const struct version *find_change(const struct txn *txn, const struct row *row) {
    const struct cockroachdb_txn *tail = txn->tail;
    const struct version *version = record_newest(row->record);
    bool is_foreign_intent = version != NULL && version->stamp == 0 && version->writer != txn->id;
    if (is_foreign_intent) {
        const struct txn *writer = lock_granted(lock_head_of(row->record))->owner;
        if (cockroachdb_txn(writer)->write_ts <= tail->target_ts) {
            return version;
        }
    }

    for (; version != NULL; version = version->older) {
        bool is_visible_at_target = version->stamp != 0 && timestamped_of(version) <= tail->target_ts;
        if (is_visible_at_target) {
            return timestamped_of(version) > tail->read_ts ? version : NULL;
        }
    }
    return NULL;
}

static bool is_unchanged(struct cc *cc, struct txn *txn, const struct row *row, enum cockroachdb_span span) {
    if (span != SPAN_ROW) {
        return true;
    }

    txn->work.validated++;
    const struct version *change = find_change(txn, row);
    if (change != NULL) {
        txn_explain(cc, txn, change->writer, CAUSE_REFRESH, row);
    }
    return change == NULL;
}

static inline bool visit_reads(struct cc *cc, struct txn *txn, span_visit *visit) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        bool was_read = row->read_statement != 0 || (row->note & COCKROACHDB_MISSED) != 0;
        if (was_read && !visit(cc, txn, row, SPAN_ROW)) {
            return false;
        }
    }

    for (size_t i = 0; i < txn->scans.count; i++) {
        if (!visit_scan(cc, txn, &txn->scans.items[i], visit)) {
            return false;
        }
    }
    return true;
}

enum cc_status cockroachdb_refresh(struct cc *cc, struct txn *txn) {
    struct cockroachdb_txn *tail = txn->tail;
    if (tail->read_ts < tail->target_ts && cockroachdb_has_reads(txn)) {
        cc->counts.refreshes++;
        if (!visit_reads(cc, txn, is_unchanged)) {
            return txn_refuse(txn, tail->is_too_old ? REASON_WRITE_TOO_OLD : REASON_RETRY_SERIALIZABLE);
        }
        visit_reads(cc, txn, record_visit);
    }

    tail->read_ts = tail->target_ts;
    return CC_OK;
}

#include "sim/core/kit/validate/validation.h"

#include "sim/core/kit/txn/cause.h"

struct version *validation_read(struct cc *cc, struct row *row) {
    struct version *newest = store_newest(cc->store, row->table, row->key, row->record);
    if (row->read_statement == 0) {
        row->mark = newest->stamp;
    }
    return row->own != NULL ? row->own : newest;
}

struct version *validation_base(struct cc *cc, struct row *row) {
    if (row->own != NULL) {
        return row->own;
    }
    struct version *newest = store_newest(cc->store, row->table, row->key, row->record);
    row->note |= newest->absent ? SEEN_ABSENT : SEEN_PRESENT;
    return newest;
}

enum cc_status validation_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                                enum patience patience, struct version **base) {
    (void)txn;
    (void)change;
    (void)patience;
    *base = validation_base(cc, row);
    return CC_OK;
}

static bool row_is_current(const struct txn *txn, const struct row *row, bool by_version) {
    uint64_t stamp = row->record->newest->stamp;
    if (by_version) {
        return stamp == row->mark;
    }
    return stamp <= txn->snapshot.stamp;
}

static bool has_versions(const struct record *record) { return record->newest != NULL; }

static bool presence_differs(const struct row *row) {
    const struct version *newest = row->record->newest;
    if (newest == NULL) {
        return false;
    }

    enum seen opposite = newest->absent ? SEEN_PRESENT : SEEN_ABSENT;
    return (row->note & opposite) != 0;
}

void validation_explain(const struct cc *cc, const struct txn *txn, const struct row *row) {
    txn_explain(cc, txn, /* other */ 0, presence_differs(row) ? CAUSE_PRESENCE : CAUSE_CHANGED, row);
}

static bool row_passes(const struct txn *txn, const struct row *row, bool by_version,
                       bool (*is_others)(const struct txn *, struct record *)) {
    if (row->read_statement != 0 && !row_is_current(txn, row, by_version)) {
        return false;
    }
    if (presence_differs(row)) {
        return false;
    }

    bool is_relied_on = row->read_statement != 0 || row->note != 0;
    if (!is_relied_on || is_others == NULL) {
        return true;
    }
    return !is_others(txn, row->record);
}

/* Whether the newest version of a key in the scanned range invalidates the scan. `newest` may be NULL. */
static inline bool outdates_scan(struct txn *txn, const struct scan *scan, int64_t key, const struct version *newest,
                                 bool by_version) {
    if (newest == NULL) {
        return false;
    }
    if (!by_version) {
        return newest->stamp > txn->snapshot.stamp;
    }
    if (newest->stamp <= scan->stamp) {
        return false;
    }

    /* The version was committed after the scan began, but the scan may have reached the row after that. */
    const struct row *row = txn_find_row(txn, scan->table, key);
    bool scan_has_read_it = row != NULL && row->read_statement == scan->statement && row->mark == newest->stamp;
    return !scan_has_read_it;
}

/* Whether the scanned range is unchanged. This finds phantoms, which the validation of single rows misses. */
static bool scan_is_current(struct cc *cc, struct txn *txn, const struct scan *scan, bool by_version,
                            bool (*is_locked_by_other)(const struct txn *, struct record *)) {
    int64_t key;
    struct record *record = store_next(cc->store, scan->table, scan->first, has_versions, &key);
    while (record != scan->table->end && key <= scan->last) {
        validation_count(txn, record);
        /* A record that another transaction has locked may be about to change. */
        if (is_locked_by_other != NULL && is_locked_by_other(txn, record)) {
            txn_name_conflict(cc, txn->id, scan->table, key);
            return false;
        }
        if (outdates_scan(txn, scan, key, record->newest, by_version)) {
            txn_name_conflict(cc, txn->id, scan->table, key);
            CAUSE_REPORT(cc, .kind = CAUSE_CHANGED, .txn = txn->id, .table = scan->table, .key = key,
                         .scope = SCOPE_RANGE);
            return false;
        }

        if (key == INT64_MAX) {
            break;
        }
        record = store_after(cc->store, scan->table, record, has_versions, &key);
    }
    return true;
}

bool validation_passes(struct cc *cc, struct txn *txn, bool by_version,
                       bool (*is_others)(const struct txn *, struct record *)) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        if (row->read_statement != 0) {
            txn->work.validated++;
        }
        if (!row_passes(txn, row, by_version, is_others)) {
            validation_explain(cc, txn, row);
            return false;
        }
    }
    return validation_scans_pass(cc, txn, by_version, is_others);
}

bool validation_scans_pass(struct cc *cc, struct txn *txn, bool by_version,
                           bool (*is_others)(const struct txn *, struct record *)) {
    for (size_t i = 0; i < txn->scans.count; i++) {
        if (!scan_is_current(cc, txn, &txn->scans.items[i], by_version, is_others)) {
            return false;
        }
    }
    return true;
}

enum cc_status validation_read_and_claim(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                                         enum patience patience, struct version **seen) {
    (void)txn;
    (void)intent;
    (void)patience;
    *seen = validation_read(cc, row);
    row->claimed = CLAIMED; /* validating the read also covers a write, so claim can be skipped */
    return CC_OK;
}

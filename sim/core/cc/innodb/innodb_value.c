/* innodb_value.c - turns a statement on a table with has_value_index into parts on a hidden table.
 *
 * The hidden table is an index as in SQL, so innodb_part.c and innodb_cursor.c take its locks, and innodb_purge.c removes
 * its entries. The parts run inside the statement. A search finds all its rows before the walker reads the first. Only a
 * DELETE gives the walker each row as it finds it.
 *
 * The key of an entry is a code of the value, then a spare bit, then the row's key in table.key_bits bits. Large values
 * share a code. A row whose key has more bits takes the next free entry. In `mix`, values beyond 2^30 are sorted by
 * their leading 24 bits, and equal values by their keys modulo 2^31. A schedule uses only the bits that its keys need. */
#include "sim/core/base/assertion.h"
#include "sim/core/cc/innodb/innodb.h"
#include "sim/core/kit/version/snapshot.h"

struct innodb_match {
    struct innodb_match *next;
    int64_t key;
    bool skipped; /* SKIP LOCKED has skipped the row */
};

void innodb_values_start(struct innodb *innodb) { pool_init(&innodb->matches, sizeof(struct innodb_match)); }

void innodb_values_stop(struct innodb *innodb) { pool_free(&innodb->matches); }

/* ---- The keys of entries ---- */

static int64_t key_span(const struct table *table) { return INT64_C(1) << table->key_bits; }

/* Of the 64 bits of an entry's key, one is the sign, one marks the inexact codes, and one is spare. */
static int exact_bits(const struct table *table) { return 61 - table->key_bits; }

static bool sorts_exactly(const struct table *table, int64_t value, int64_t key) {
    int64_t value_limit = INT64_C(1) << exact_bits(table);
    int64_t key_limit = key_span(table) / 2;
    bool value_fits = value >= -value_limit && value < value_limit;
    bool key_fits = key >= -key_limit && key < key_limit;
    return value_fits && key_fits;
}

/* The code of a value >= 0. A value with more than `exact` bits keeps only its length and its leading bits, like a
 * floating-point number. */
static int64_t code_of(int64_t value, int exact) {
    enum { EXPONENT_BITS = 6 };
    int64_t first_inexact = INT64_C(1) << exact;
    if (value < first_inexact) {
        return value;
    }

    int length = 64 - __builtin_clzll((uint64_t)value);
    int mantissa_bits = exact - EXPONENT_BITS;
    int64_t exponent = length - exact - 1;
    int64_t mantissa = value >> (length - mantissa_bits);
    return first_inexact + (exponent << mantissa_bits) + mantissa;
}

/* The lowest key of an entry with this value. The codes of negative values mirror the others. */
static int64_t first_entry(const struct table *table, int64_t value) {
    int exact = exact_bits(table);
    int64_t code = value >= 0 ? code_of(value, exact) : ~code_of(~value, exact);
    return code * 2 * key_span(table);
}

static int64_t home_entry(const struct table *table, int64_t value, int64_t key) {
    uint64_t span = (uint64_t)key_span(table);
    return first_entry(table, value) + (int64_t)(((uint64_t)key + span / 2) & (span - 1));
}

struct innodb_place innodb_shown_place(const struct innodb_place *place) {
    struct innodb_place shown = *place;
    if (table_is_value_index(place->table)) {
        shown.table = place->table->owner;
        int64_t span = key_span(shown.table);
        if (place->key != INT64_MAX) {
            shown.key = (place->key & (span - 1)) - span / 2;
        }
    }
    return shown;
}

/* The key at which the search for a row's entry starts. */
static int64_t start_probe(struct cc *cc, const struct table *index, int64_t value, int64_t key) {
    if (!sorts_exactly(index->owner, value, key)) {
        cc->differences |= DIFFERENCE_INDEX_ORDER;
    }
    return home_entry(index->owner, value, key);
}

/* The key of a row's live entry, which must exist. */
static int64_t live_entry(struct cc *cc, struct table *index, int64_t value, int64_t key) {
    int64_t from = start_probe(cc, index, value, key);
    for (;;) {
        struct innodb_place entry = innodb_row_from(cc, index, from);
        CHECK(entry.key != INT64_MAX);
        const struct version *newest = innodb_newest(cc, &entry);
        if (!newest->absent && newest->value == key) {
            return entry.key;
        }
        from = entry.key + 1;
    }
}

/* The key for a row's new entry: the first one that belongs to no other row. */
static int64_t new_entry(struct cc *cc, struct table *index, int64_t value, int64_t key) {
    for (int64_t at = start_probe(cc, index, value, key);; at++) {
        struct innodb_place entry = innodb_row_from(cc, index, at);
        if (entry.key != at) {
            return at;
        }

        CHECK(entry.key != INT64_MAX);
        const struct version *present = innodb_last_present(innodb_newest(cc, &entry));
        if (present == NULL || present->value == key) {
            return at;
        }
    }
}

/* Builds the hidden index at the first statement on its table. The index is not in the store's list of tables. */
static struct table *build_index(struct cc *cc, struct table *table) {
    struct table *index = mem_new(1, sizeof *index);
    table_init(cc->store, index, 0, 0);
    index->owner = table;
    index->index = STORE_TABLES_MAX + table->index;
    index->has_labels = true;

    for (int64_t key = INT64_MIN;; key++) {
        const struct record *record = store_next(cc->store, table, key, NULL, &key);
        if (record == table->end) {
            return index;
        }

        const struct version *loaded = record_newest(record);
        int64_t value = loaded != NULL ? loaded->value : table->initial_value;
        bool absent = false;
        store_set_initial(cc->store, index, new_entry(cc, index, value, key), key, absent);
    }
}

/* ---- Parts ---- */

/* Makes a part on the index current, in place of the statement. The next call makes the statement current again. */
static void swap_part(struct cc *cc, struct txn *txn, struct part *part, struct current_statement *other) {
    struct innodb_txn *own = innodb_txn(txn);
    struct current_statement statement = own->statement;
    struct table *table = txn->current.table;
    own->statement = *other;
    *other = statement;
    own->has_parts = true;
    txn->current.table = part != NULL ? innodb_table_of(cc, table)->index : table->owner;
    txn->current.part = part;
}

/* ---- Searches ---- */

/* Whether the scan has a bound on the id. A scan without bounds covers at least all keys that were loaded. */
static bool has_id_range(const struct current_statement *statement, const struct table *table) {
    int64_t last = table->rows > 0 ? table->first_key + table->rows - 1 : INT64_MAX - 1;
    return statement->first > table->first_key || statement->last < last;
}

/* Narrows low .. high to the values that the condition allows. Returns false if the index cannot answer it. */
static bool narrow_values(const struct condition *condition, int64_t *low, int64_t *high) {
    if (condition->of_id) {
        return false;
    }
    return condition_narrow(condition, low, high);
}

/* Decides whether the statement searches the index on the value, and sets the bounds of that search. */
void innodb_value_open(struct cc *cc, struct txn *txn) {
    struct table *table = txn->current.table;
    struct innodb_table *table_state = innodb_table_of(cc, table);
    if (table_state->index == NULL) {
        table_state->index = build_index(cc, table);
    }

    struct innodb_scan *scan = &innodb_txn(txn)->scan;
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    bool reads_dirty = innodb_owner(txn)->level == INNODB_RU && txn->intent == SEE;
    scan->has_deleted_entry = false;
    bool is_scan = !txn->current.plain && statement->scan;
    if (!is_scan || has_id_range(statement, table) || reads_dirty) {
        return;
    }

    int64_t low = INT64_MIN, high = INT64_MAX;
    bool condition_gives_range = narrow_values(&statement->condition, &low, &high);
    bool also_gives_range = narrow_values(&statement->also, &low, &high);
    scan->uses_index = condition_gives_range || also_gives_range;
    scan->first_entry = first_entry(table, low);
    int64_t entries_per_value = 2 * key_span(table); /* with the spare bit */
    scan->last_entry = first_entry(table, high) + entries_per_value - 1;
    innodb_txn(txn)->cursor = (struct innodb_cursor){.from = scan->first_entry, .equal = low == high};
}

/* The version of a row that the search tests. A writer may have changed the row, and now waits for the locked entry. */
static const struct version *version_of(struct cc *cc, struct txn *txn, const struct innodb_place *row) {
    if (innodb_is_locking(txn)) {
        const struct version *newest = innodb_newest(cc, row);
        return newest->writer == txn->id ? newest : innodb_committed(cc, row);
    }
    uint32_t hops = txn->work.hops;
    const struct version *version = snapshot_version(cc, txn, txn_row(txn, cc->store, row->table, row->key));
    txn->work.hops = hops; /* the walker's read pays for this walk */
    return version;
}

static void keep_row(struct cc *cc, struct innodb_scan *scan, int64_t key, bool skipped) {
    struct innodb_match *match = pool_get(&innodb_of(cc)->matches);
    *match = (struct innodb_match){.key = key, .skipped = skipped};
    if (scan->matches != NULL) {
        scan->last_match->next = match;
    } else {
        scan->matches = match;
    }
    scan->last_match = match;
}

static inline bool is_in_range(const struct current_statement *statement, int64_t key) {
    return key >= statement->first && key <= statement->last;
}

/* Handles an index entry that the snapshot cannot see. Its row may have begun to match after the snapshot. The walker
 * then reads the row's old version, so that the certifier learns that the search has missed the change. */
static void pass_unseen_entry(struct cc *cc, struct txn *txn, const struct current_statement *statement,
                              const struct innodb_place *entry) {
    struct innodb_place row;
    txn->work.hops++;
    if (!innodb_find_row(cc, entry, &row) || !is_in_range(statement, row.key)) {
        return;
    }

    bool has_changed = innodb_committed(cc, &row)->stamp > txn->snapshot.stamp;
    if (has_changed && !current_statement_accepts(statement, row.key, version_of(cc, txn, &row))) {
        bool skipped = false;
        keep_row(cc, &innodb_txn(txn)->scan, row.key, skipped);
    }
}

static inline const struct version *see_entry(struct cc *cc, struct txn *txn, const struct innodb_place *entry) {
    if (innodb_is_locking(txn)) {
        return innodb_newest(cc, entry);
    }

    struct row unpinned = {.table = entry->table, .key = entry->key, .record = innodb_record_of(entry)};
    return innodb_cursor_see(cc, txn, &unpinned);
}

/* Keeps the row of an entry for the walker if it matches `statement`, and otherwise releases its fresh locks. */
static void test_entry(struct cc *cc, struct txn *txn, const struct current_statement *statement,
                       const struct innodb_place *entry) {
    struct innodb_txn *own = innodb_txn(txn);
    struct innodb_scan *scan = &own->scan;
    const struct version *seen = see_entry(cc, txn, entry);
    bool skipped = own->cursor.is_skipped;

    struct innodb_place row;
    bool is_unseen = seen->absent && !skipped;
    if (is_unseen || !innodb_find_row(cc, entry, &row)) {
        if (!innodb_is_locking(txn)) {
            pass_unseen_entry(cc, txn, statement, entry);
        }
        return;
    }

    bool is_wanted = is_in_range(statement, row.key);
    if (is_wanted && !skipped) {
        is_wanted = current_statement_accepts(statement, row.key, version_of(cc, txn, &row));
    }
    if (!is_wanted) {
        /* The answer names the locks that the search has just taken for this entry. */
        txn->current.part->releases = (uint8_t)txn->current.part->answer;
        innodb_cursor_release(cc, txn, entry);
        return;
    }

    keep_row(cc, scan, row.key, skipped);
    if (!skipped) {
        scan->match_count++;
        if (scan->match_count == statement->limit) {
            own->cursor.is_over = true;
        }
    }
}

static int64_t take_match(struct cc *cc, struct innodb_scan *scan) {
    struct innodb_match match = *scan->matches;
    pool_put(&innodb_of(cc)->matches, scan->matches);
    scan->matches = match.next;
    scan->skips_row = match.skipped;
    return match.key;
}

void innodb_value_forget(struct cc *cc, struct txn *txn) {
    while (innodb_txn(txn)->scan.matches != NULL) {
        take_match(cc, &innodb_txn(txn)->scan);
    }
}

/* Runs the current part on the index, and keeps the rows that match `statement`. A DELETE pauses at each match. */
static enum cc_status collect_matches(struct cc *cc, struct txn *txn, const struct current_statement *statement) {
    struct innodb_txn *own = innodb_txn(txn);
    struct innodb_cursor *cursor = &own->cursor;
    while (!cursor->is_over) {
        if (statement->kind == STATEMENT_DELETE && own->scan.matches != NULL) {
            break;
        }

        int64_t at = cursor->from;
        enum cc_status status = innodb_part_next_row(cc, txn, &at);
        if (status == CC_SKIP) {
            cursor->is_over = true;
            break;
        }
        if (status != CC_OK) {
            return status;
        }

        struct innodb_place entry = innodb_row_from(cc, txn->current.table, at);
        if (entry.key > own->scan.last_entry) {
            cursor->is_over = true;
            break;
        }
        cursor->from = entry.key + 1;
        test_entry(cc, txn, statement, &entry);
    }
    return CC_OK;
}

enum cc_status innodb_value_next_row(struct cc *cc, struct txn *txn, int64_t *key) {
    struct innodb_txn *own = innodb_txn(txn);
    /* A shared read finds all its columns in the index. */
    struct part part = {.needs_row = innodb_mode((enum intent)txn->intent) == INNODB_X};
    struct current_statement other = {.scan = true,
                                      .first = own->scan.first_entry,
                                      .last = own->scan.last_entry,
                                      .patience = own->statement.patience};

    /* The first swap makes the index scan the current statement, and leaves the user's statement in `other`. The second
     * swap reverses that. */
    swap_part(cc, txn, &part, &other);
    const struct current_statement *user_statement = &other;
    enum cc_status status = collect_matches(cc, txn, user_statement);
    swap_part(cc, txn, NULL, &other);
    if (status != CC_OK) {
        return status;
    }

    if (own->scan.matches == NULL) {
        return CC_SKIP;
    }
    *key = take_match(cc, &own->scan);
    return CC_OK;
}

/* ---- Changes ---- */

enum entry_change { ENTRY_INSERT, ENTRY_DELETE };

/* Inserts or deletes the entry for (value, key) in the index on the value. */
static enum cc_status change_entry(struct cc *cc, struct txn *txn, int64_t value, int64_t key,
                                   enum entry_change change) {
    bool deletes = change == ENTRY_DELETE;
    struct part part = {0};
    struct current_statement other = {.kind = deletes ? STATEMENT_DELETE : STATEMENT_INSERT};

    /* From here on, the current statement is this change, and the current table is the index. */
    swap_part(cc, txn, &part, &other);

    struct table *index = txn->current.table;
    int64_t entry_key;
    if (deletes) {
        entry_key = live_entry(cc, index, value, key);
    } else {
        entry_key = new_entry(cc, index, value, key);
    }
    struct row *entry = txn_row(txn, cc->store, index, entry_key);
    struct version *newest = store_newest(cc->store, index, entry->key, entry->record);

    /* The read takes the locks for the change. */
    enum cc_status status = innodb_part_read(cc, txn, entry, &newest);
    if (status == CC_OK) {
        txn_write(txn, cc->store, entry, newest, /* value */ key, deletes);
    }
    swap_part(cc, txn, NULL, &other); /* back to the user's statement */
    return status;
}

enum cc_status innodb_value_update(struct cc *cc, struct txn *txn, struct row *row) {
    struct innodb_scan *scan = &innodb_txn(txn)->scan;
    const struct version *after = row->own;
    const struct version *before = after->older;
    int64_t key = row->key; /* copy the key: accessing an index entry may move txn->rows */

    enum cc_status status = CC_OK;
    if (!before->absent && !scan->has_deleted_entry) {
        status = change_entry(cc, txn, before->value, key, ENTRY_DELETE);
    }
    if (status == CC_OK && !after->absent) {
        status = change_entry(cc, txn, after->value, key, ENTRY_INSERT);
        scan->has_deleted_entry = status == CC_WAIT;
    }
    return status;
}

/* innodb_cursor.c - the locks of a part that searches an index (sim/core/store/part.h).
 *
 * The search locks each record that it passes. After an entry of a secondary index it also locks the entry's row. The
 * walker gets the records within the bounds, and the search handles the records beyond them alone.
 *
 * A lock is *fresh* if the search took it at its present record without a wait. RU and RC release only fresh locks. */
#include "sim/core/cc/innodb/innodb.h"
#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/version/snapshot.h"

static struct innodb_cursor *cursor_of(const struct txn *txn) { return &innodb_txn(txn)->cursor; }
static unsigned mode_of(const struct txn *txn) { return innodb_mode((enum intent)txn->intent); }

void innodb_cursor_open(struct cc *cc, struct txn *txn) {
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    const struct part *part = txn->current.part;
    bool is_clustered = txn->current.table->owner == NULL, backwards = statement->scan && part->backwards;
    bool stops_early = innodb_is_mysql(cc) && is_clustered && innodb_locks_gaps(txn) && !backwards && !part->looks_up;
    bool equal = part->equal || !statement->scan;
    *cursor_of(txn) = (struct innodb_cursor){.from = backwards ? statement->last : statement->first,
                                             .backwards = backwards,
                                             .equal = equal,
                                             .unique = part->unique || !statement->scan,
                                             .stops_early = stops_early,
                                             .at_bound = stops_early && !equal && part->continues && part->on_last &&
                                                         statement->first > statement->last,
                                             .has_visited = part->continues,
                                             .insists = part->insists};
}

/* ---- Entries and their rows ---- */

/* The value of an index entry is the key of its row. A deleted entry has no value, so an older version of it is
 * used. */
bool innodb_find_row(struct cc *cc, const struct innodb_place *entry, struct innodb_place *row) {
    const struct version *version = innodb_last_present(innodb_newest(cc, entry));
    if (version == NULL) {
        return false;
    }
    *row = innodb_row_from(cc, entry->table->owner, version->value);
    return row->key == version->value;
}

static bool wrote_row_of(struct cc *cc, const struct txn *txn, const struct innodb_place *place) {
    struct innodb_place row;
    return place->table->owner != NULL && txn->writes.count > 0 && innodb_find_row(cc, place, &row) &&
           innodb_newest(cc, &row)->writer == txn->id;
}

/* Whether MariaDB treats the index entry as locked by this transaction. It does if the transaction wrote the entry's
 * row and the index has uncommitted changes. */
static bool owns_entry(struct cc *cc, const struct txn *txn, const struct innodb_place *place) {
    return !innodb_is_mysql(cc) && place->table->owner != NULL &&
           innodb_table_of(cc, place->table)->changed_entries > 0 && wrote_row_of(cc, txn, place);
}

/* A transaction that wrote a row sees its newest version, so it must also see the newest entries of that row. */
struct version *innodb_cursor_see(struct cc *cc, struct txn *txn, struct row *row) {
    struct innodb_place place = innodb_place_of(row->table, row->key, row->record);
    if (txn->current.part->latest) {
        return row->own != NULL ? row->own : innodb_committed(cc, &place);
    }
    bool sees_newest = innodb_owner(txn)->level == INNODB_RU || wrote_row_of(cc, txn, &place);
    return sees_newest ? innodb_newest(cc, &place) : snapshot_version(cc, txn, row);
}

/* ---- Locks on one record ---- */

static enum innodb_answer try_record(struct cc *cc, struct txn *txn, const struct innodb_place *place, unsigned type) {
    if ((type & INNODB_GAP) == 0 && owns_entry(cc, txn, place)) {
        return INNODB_HELD;
    }
    enum innodb_answer answer = innodb_lock_try(cc, txn, place, type, innodb_running_writer(innodb_newest(cc, place)));
    if (answer == INNODB_GRANTED) {
        cursor_of(txn)->fresh |= place->table->owner != NULL ? PART_FRESH_ENTRY : PART_FRESH_ROW;
    }
    return answer;
}

static enum cc_status wait_for_record(struct cc *cc, struct txn *txn, const struct innodb_place *place, unsigned type) {
    enum cc_status status = innodb_wait(cc, txn, place, type, innodb_txn(txn)->statement.patience);
    cursor_of(txn)->has_waited |= status == CC_WAIT;
    return status;
}

static enum cc_status check_snapshot(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    if (!innodb_violates_snapshot(cc, txn, innodb_newest(cc, place))) {
        return CC_OK;
    }
    if (place->table->owner != NULL) {
        /* InnoDB does not check index entries, so the search can see changes after its snapshot. */
        cc->waivers |= WAIVER_INDEX_ENTRY;
        return CC_OK;
    }
    return innodb_refuse_changed(cc, txn, place);
}

static enum cc_status lock_record(struct cc *cc, struct txn *txn, const struct innodb_place *place, unsigned type) {
    enum cc_status status = check_snapshot(cc, txn, place);
    bool is_blocked = status == CC_OK && try_record(cc, txn, place, type) == INNODB_BLOCKED;
    return is_blocked ? wait_for_record(cc, txn, place, type) : status;
}

/* Releases the locks that the search has just taken without a wait. MariaDB keeps them in a search of a secondary
 * index. */
static void release_fresh(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    struct innodb_cursor *cursor = cursor_of(txn);
    bool is_entry = place->table->owner != NULL;
    if (innodb_locks_gaps(txn) || (is_entry && !innodb_is_mysql(cc))) {
        return;
    }
    struct innodb_place row = *place;
    if ((cursor->fresh & PART_FRESH_ENTRY) != 0) {
        innodb_lock_release_type(cc, txn, place->head, mode_of(txn) | INNODB_RECORD);
    }
    if ((cursor->fresh & PART_FRESH_ROW) != 0 && (!is_entry || innodb_find_row(cc, place, &row))) {
        innodb_lock_release_type(cc, txn, row.head, mode_of(txn) | INNODB_RECORD);
    }
    cursor->fresh = 0;
}

void innodb_cursor_release(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    cursor_of(txn)->fresh = txn->current.part->releases;
    release_fresh(cc, txn, place);
}

/* ---- One record of the search ---- */

static unsigned type_at(const struct cc *cc, const struct txn *txn, const struct innodb_place *place, bool is_marked) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    const struct part *part = txn->current.part;
    bool is_on_bound = place->table->owner == NULL && !cursor->backwards && place->key == statement->first &&
                       (cursor->unique || (part->on_first && !part->continues));
    bool is_alone = part->checks ? !is_marked : is_on_bound || (cursor->unique && !is_marked && innodb_is_mysql(cc));
    return mode_of(txn) | (is_alone || !innodb_locks_gaps(txn) ? INNODB_RECORD : INNODB_NEXT_KEY);
}

static bool is_semi_consistent(const struct cc *cc, const struct txn *txn) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    return txn->current.part->tests_first && txn->current.table->owner == NULL && !cursor->unique && !cursor->insists &&
           !innodb_locks_gaps(txn) && !innodb_of(cc)->checks_snapshot;
}

/* A semi-consistent read waits for a locked row only if its committed version matches. */
static enum cc_status lock_or_peek(struct cc *cc, struct txn *txn, const struct innodb_place *row, unsigned type,
                                   bool is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    if (try_record(cc, txn, row, type) != INNODB_BLOCKED) {
        return CC_OK;
    }
    const struct version *committed = innodb_committed(cc, row);
    cursor->is_old = is_beyond || txn->current.part->takes_old ||
                     !current_statement_accepts(&innodb_txn(txn)->statement, row->key, committed);
    cursor->is_over = is_beyond && !committed->absent;
    return cursor->is_old ? CC_OK : wait_for_record(cc, txn, row, type);
}

/* Takes the locks at one record, and releases them if it does not match. CC_SKIP: SKIP LOCKED leaves it out. */
static enum cc_status visit(struct cc *cc, struct txn *txn, const struct innodb_place *place, bool is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    const struct part *part = txn->current.part;
    const struct version *newest = innodb_newest(cc, place);
    unsigned type = type_at(cc, txn, place, newest->absent);
    if (part->checks) {
        return lock_record(cc, txn, place, type);
    }
    enum cc_status status = CC_OK;
    if (!newest->absent || newest->stamp == 0 || !innodb_ignores_deleted(cc, txn) || wrote_row_of(cc, txn, place)) {
        status = is_semi_consistent(cc, txn) ? lock_or_peek(cc, txn, place, type, is_beyond)
                                             : lock_record(cc, txn, place, type);
    }
    if (status != CC_OK || cursor->is_old) {
        return status;
    }
    struct innodb_place row;
    bool is_live = !newest->absent,
         spares_row = part->tests_entry &&
                      (is_beyond || !current_statement_accepts(&innodb_txn(txn)->statement, place->key, newest));
    if (is_live && part->needs_row && !spares_row && innodb_find_row(cc, place, &row)) {
        status = lock_record(cc, txn, &row, mode_of(txn) | INNODB_RECORD);
        if (status != CC_OK) {
            return status;
        }
    }
    cursor->at_bound =
        cursor->stops_early && !cursor->equal && part->on_last && place->key == innodb_txn(txn)->statement.last;
    cursor->is_over = is_live ? is_beyond || cursor->unique : cursor->unique && place->table->owner == NULL;
    cursor->has_visited |= is_live;
    if (is_live && is_beyond ? spares_row || !cursor->backwards
                             : !current_statement_accepts(&innodb_txn(txn)->statement, place->key, newest)) {
        release_fresh(cc, txn, place);
    }
    return CC_OK;
}

/* ---- The search ---- */

/* Finds the next record. Returns false if there is none, after it has locked the gap at which the search ends. */
static bool advance(struct cc *cc, struct txn *txn, struct innodb_place *place, bool *is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    struct table *table = txn->current.table;
    int64_t key;
    struct record *record = cursor->backwards ? store_previous(table, cursor->from, innodb_awaits_purge, &key)
                                              : store_next(cc->store, table, cursor->from, innodb_awaits_purge, &key);
    place->head = record_tail(record); /* field by field: a wide load right after narrow stores stalls */
    place->table = table;
    place->key = key;
    place->is_counter = false;
    if (place->key == INT64_MAX) {
        if (!cursor->backwards) {
            innodb_lock_row_gap(cc, txn, place, mode_of(txn));
        }
        return false;
    }
    *is_beyond = place->key < statement->first || place->key > statement->last;
    bool compares_key = !cursor->backwards || (!cursor->has_visited && txn->current.part->looks_up);
    if (*is_beyond && (cursor->stops_early || (cursor->equal && compares_key))) {
        if (!cursor->at_bound) {
            innodb_lock_row_gap(cc, txn, place, mode_of(txn));
        }
        return false;
    }
    if (place->key != cursor->from) { /* the record that the search waited for may be gone */
        cursor->fresh = 0;
        cursor->insists = false;
    }
    cursor->from = place->key;
    return true;
}

/* MySQL waits for the entry of a unique value without locking the gap before it. Meanwhile, the value can get a new entry
 * in that gap, which the search has passed. */
static bool has_missed_entry(struct cc *cc, const struct txn *txn) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    if (!cursor->has_waited || !cursor->unique || !innodb_is_mysql(cc)) {
        return false;
    }
    struct innodb_place entry = innodb_row_from(cc, txn->current.table, innodb_txn(txn)->statement.first);
    for (; entry.key < cursor->from; entry = innodb_row_from(cc, entry.table, entry.key + 1)) {
        if (!innodb_newest(cc, &entry)->absent) {
            return true;
        }
    }
    return false;
}

static void start_search(struct cc *cc, struct txn *txn) {
    struct innodb_cursor *cursor = cursor_of(txn);
    struct part *part = txn->current.part;
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    innodb_lock_table(txn, txn->current.table, mode_of(txn));
    if (cursor->backwards && !part->continues && !cursor->has_started) {
        struct innodb_place above =
            innodb_row_from(cc, txn->current.table, statement->last + (statement->last < INT64_MAX));
        innodb_lock_row_gap(cc, txn, &above, mode_of(txn));
    }
    cursor->has_started = true;
    part->answer = 0;
    if (part->checks && cursor->has_waited) { /* the check starts again */
        cursor->has_waited = false;
        cursor->from = statement->first;
        cursor->is_over = part->continues;
        part->answer = part->continues ? PART_AGAIN : 0;
    }
}

enum cc_status innodb_cursor_next(struct cc *cc, struct txn *txn, int64_t *key) {
    struct innodb_cursor *cursor = cursor_of(txn);
    struct innodb_place place;
    bool is_beyond = false;
    start_search(cc, txn);
    if (txn->level > LEVEL_RC && !cursor->is_over && has_missed_entry(cc, txn)) {
        cc->waivers |= WAIVER_MOVED_ENTRY;
    }
    while (!cursor->is_over && advance(cc, txn, &place, &is_beyond)) {
        cursor->is_old = false;
        enum cc_status status = visit(cc, txn, &place, is_beyond);
        if (status != CC_OK && status != CC_SKIP) {
            return status;
        }
        unsigned answer = cursor->is_old ? PART_OLD : cursor->fresh;
        cursor->is_skipped = status == CC_SKIP;
        cursor->fresh = 0;
        cursor->insists = false;
        cursor->from += cursor->backwards ? -(cursor->from > INT64_MIN) : 1;
        cursor->is_over |= place.key == INT64_MIN && cursor->backwards;
        if (!is_beyond) {
            txn->current.part->answer = answer;
            *key = place.key;
            return CC_OK;
        }
        /* If SKIP LOCKED skips this record, the last gap of the range stays open for phantoms. */
        if (status == CC_SKIP && txn->level > LEVEL_RC) {
            cc->waivers |= WAIVER_SKIPPED_GAP;
        }
    }
    return CC_SKIP;
}

enum cc_status innodb_cursor_read(struct cc *cc, struct txn *txn, const struct innodb_place *place,
                                  struct version **seen) {
    struct innodb_cursor *cursor = cursor_of(txn);
    if (!innodb_txn(txn)->statement.scan) {
        int64_t key;
        enum cc_status status = innodb_cursor_next(cc, txn, &key);
        if (status == CC_OK && (cursor->is_skipped || (*seen)->absent)) { /* the search may go on to the next gap */
            status = innodb_cursor_next(cc, txn, &key);
        }
        if (status != CC_OK && status != CC_SKIP) {
            return status;
        }
    }
    *seen = cursor->is_old ? innodb_committed(cc, place) : *seen;
    return cursor->is_skipped ? CC_SKIP : CC_OK;
}

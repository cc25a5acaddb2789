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
    bool is_clustered = txn->current.table->owner == NULL;
    bool backwards = statement->scan && part->backwards;
    bool is_equality_search = part->equal || !statement->scan;

    bool is_forward_range = !backwards && !part->looks_up;

    /* In a forward range scan of the clustered index, MySQL does not lock the record beyond the range. */
    bool stops_early = innodb_is_mysql(cc) && is_clustered && innodb_locks_gaps(txn) && is_forward_range;

    /* The previous part has ended on the upper bound, so the rest of the range is empty. */
    bool continues_past_bound = part->continues && part->on_last && statement->first > statement->last;

    *cursor_of(txn) = (struct innodb_cursor){.from = backwards ? statement->last : statement->first,
                                             .backwards = backwards,
                                             .equal = is_equality_search,
                                             .unique = part->unique || !statement->scan,
                                             .stops_early = stops_early,
                                             .at_bound = stops_early && !is_equality_search && continues_past_bound,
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
    if (place->table->owner == NULL || txn->writes.count == 0) {
        return false;
    }

    struct innodb_place row;
    return innodb_find_row(cc, place, &row) && innodb_newest(cc, &row)->writer == txn->id;
}

/* Whether MariaDB treats the index entry as locked by this transaction. It does if the transaction wrote the entry's
 * row and the index has uncommitted changes. */
static bool owns_entry(struct cc *cc, const struct txn *txn, const struct innodb_place *place) {
    if (innodb_is_mysql(cc) || place->table->owner == NULL) {
        return false;
    }
    return innodb_table_of(cc, place->table)->changed_entries > 0 && wrote_row_of(cc, txn, place);
}

/* A transaction that wrote a row sees its newest version, so it must also see the newest entries of that row. */
struct version *innodb_cursor_see(struct cc *cc, struct txn *txn, struct row *row) {
    struct innodb_place place = innodb_place_of(row->table, row->key, row->record);
    if (txn->current.part->latest) {
        return row->own != NULL ? row->own : innodb_committed(cc, &place);
    }
    if (innodb_owner(txn)->level == INNODB_RU || wrote_row_of(cc, txn, &place)) {
        return innodb_newest(cc, &place);
    }
    return snapshot_version(cc, txn, row);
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
    if (status == CC_WAIT) {
        cursor_of(txn)->has_waited = true;
    }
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
    if (status != CC_OK) {
        return status;
    }
    if (try_record(cc, txn, place, type) == INNODB_BLOCKED) {
        return wait_for_record(cc, txn, place, type);
    }
    return CC_OK;
}

/* Releases the locks that the search has just taken without a wait. MariaDB keeps them in a search of a secondary
 * index. */
static void release_fresh(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    struct innodb_cursor *cursor = cursor_of(txn);
    bool is_entry = place->table->owner != NULL;
    bool is_mariadb_entry = is_entry && !innodb_is_mysql(cc);
    if (innodb_locks_gaps(txn) || is_mariadb_entry) {
        return;
    }

    unsigned type = mode_of(txn) | INNODB_RECORD;
    if ((cursor->fresh & PART_FRESH_ENTRY) != 0) {
        innodb_lock_release_type(cc, txn, place->head, type);
    }
    if ((cursor->fresh & PART_FRESH_ROW) != 0) {
        struct innodb_place row;
        if (!is_entry) {
            innodb_lock_release_type(cc, txn, place->head, type);
        } else if (innodb_find_row(cc, place, &row)) {
            innodb_lock_release_type(cc, txn, row.head, type);
        }
    }
    cursor->fresh = 0;
}

void innodb_cursor_release(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    cursor_of(txn)->fresh = txn->current.part->releases;
    release_fresh(cc, txn, place);
}

/* ---- One record of the search ---- */

/* Whether the search locks the gap before a record too. `is_live`: the record is not marked as deleted. */
static inline bool needs_gap(const struct cc *cc, const struct txn *txn, const struct innodb_place *place,
                             bool is_live) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    const struct part *part = txn->current.part;
    if (!innodb_locks_gaps(txn)) {
        return false;
    }

    /* The check of a constraint needs the gap only at a deleted record. */
    if (part->checks) {
        return !is_live;
    }

    /* MySQL locks only the record if a unique search finds its row. */
    if (cursor->unique && is_live && innodb_is_mysql(cc)) {
        return false;
    }

    /* If a search of the clustered index starts exactly on a row, the gap before that row is outside its range. */
    bool is_clustered = place->table->owner == NULL;
    bool is_first_row = is_clustered && !cursor->backwards && place->key == innodb_txn(txn)->statement.first;
    if (!is_first_row) {
        return true;
    }
    bool starts_on_bound = part->on_first && !part->continues;
    return !cursor->unique && !starts_on_bound;
}

static inline bool matches(const struct txn *txn, const struct innodb_place *place, const struct version *version) {
    return current_statement_accepts(&innodb_txn(txn)->statement, place->key, version);
}

static bool is_semi_consistent(const struct cc *cc, const struct txn *txn) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    if (!txn->current.part->tests_first || innodb_locks_gaps(txn) || innodb_of(cc)->checks_snapshot) {
        return false;
    }
    return txn->current.table->owner == NULL && !cursor->unique && !cursor->insists;
}

/* A semi-consistent read waits for a locked row only if its committed version matches. */
static enum cc_status lock_or_peek(struct cc *cc, struct txn *txn, const struct innodb_place *row, unsigned type,
                                   bool is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    if (try_record(cc, txn, row, type) != INNODB_BLOCKED) {
        return CC_OK;
    }

    const struct version *committed = innodb_committed(cc, row);
    cursor->is_old = is_beyond || txn->current.part->takes_old || !matches(txn, row, committed);
    cursor->is_over = is_beyond && !committed->absent;
    if (cursor->is_old) {
        return CC_OK;
    }
    return wait_for_record(cc, txn, row, type);
}

/* Locks a record that the search visits, unless the level lets it pass the record without a lock. */
static inline enum cc_status lock_visited(struct cc *cc, struct txn *txn, const struct innodb_place *place,
                                          const struct version *newest, unsigned type, bool is_beyond) {
    if (innodb_is_committed_delete(newest) && innodb_ignores_deleted(cc, txn) && !wrote_row_of(cc, txn, place)) {
        return CC_OK;
    }
    if (is_semi_consistent(cc, txn)) {
        return lock_or_peek(cc, txn, place, type, is_beyond);
    }
    return lock_record(cc, txn, place, type);
}

static inline enum cc_status lock_row_of(struct cc *cc, struct txn *txn, const struct innodb_place *entry) {
    struct innodb_place row;
    if (!innodb_find_row(cc, entry, &row)) {
        return CC_OK;
    }
    return lock_record(cc, txn, &row, mode_of(txn) | INNODB_RECORD);
}

/* Notes whether the search ends at the record that it has just locked. */
static inline void note_visit(struct txn *txn, const struct innodb_place *place, bool is_live, bool is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    bool is_on_upper_bound = txn->current.part->on_last && place->key == innodb_txn(txn)->statement.last;
    cursor->at_bound = cursor->stops_early && !cursor->equal && is_on_upper_bound;

    if (is_live) {
        cursor->is_over = is_beyond || cursor->unique;
        cursor->has_visited = true;
    } else {
        /* In a secondary index, a live entry with the same value may follow a deleted one. */
        cursor->is_over = cursor->unique && place->table->owner == NULL;
    }
}

/* Takes the locks at one record, and releases them if it does not match. CC_SKIP: SKIP LOCKED leaves it out.
 * `is_beyond`: the record lies outside the searched range. */
static enum cc_status visit(struct cc *cc, struct txn *txn, const struct innodb_place *place, bool is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    const struct part *part = txn->current.part;
    const struct version *newest = innodb_newest(cc, place);
    bool is_live = !newest->absent;
    unsigned kind = needs_gap(cc, txn, place, is_live) ? INNODB_NEXT_KEY : INNODB_RECORD;
    unsigned type = mode_of(txn) | kind;

    /* The check of a constraint keeps its lock, whether the record matches or not. */
    if (part->checks) {
        return lock_record(cc, txn, place, type);
    }

    enum cc_status status = lock_visited(cc, txn, place, newest, type, is_beyond);

    /* With is_old, a semi-consistent read has passed the record without a lock. */
    if (status != CC_OK || cursor->is_old) {
        return status;
    }

    /* A search of a secondary index may test the entry first, and then does not lock the row of a rejected entry. */
    bool entry_is_rejected = false;
    if (part->tests_entry) {
        entry_is_rejected = is_beyond || !matches(txn, place, newest);
    }
    if (is_live && part->needs_row && !entry_is_rejected) {
        status = lock_row_of(cc, txn, place);
        if (status != CC_OK) {
            return status;
        }
    }
    note_visit(txn, place, is_live, is_beyond);

    bool keeps_locks;
    if (is_live && is_beyond) {
        /* A backward search keeps the record that ends it locked, even where release_fresh would unlock it. */
        keeps_locks = cursor->backwards && !entry_is_rejected;
    } else {
        keeps_locks = matches(txn, place, newest);
    }
    if (!keeps_locks) {
        release_fresh(cc, txn, place);
    }
    return CC_OK;
}

/* ---- The search ---- */

/* Sets *place to the next record in the direction of the search. Its key is INT64_MAX if there is none. */
static inline void find_record(struct cc *cc, const struct txn *txn, struct innodb_place *place) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    struct table *table = txn->current.table;
    int64_t key;
    struct record *record;
    if (cursor->backwards) {
        record = store_previous(table, cursor->from, innodb_awaits_purge, &key);
    } else {
        record = store_next(cc->store, table, cursor->from, innodb_awaits_purge, &key);
    }

    /* Field by field: a wide load right after narrow stores stalls. */
    place->head = record_tail(record);
    place->table = table;
    place->key = key;
    place->is_counter = false;
}

/* Whether the search notices that a record is beyond its bounds before it locks that record. */
static inline bool tests_bounds_first(const struct txn *txn) {
    const struct innodb_cursor *cursor = cursor_of(txn);
    if (cursor->stops_early) {
        return true;
    }
    if (cursor->backwards) {
        return cursor->equal && !cursor->has_visited && txn->current.part->looks_up;
    }
    return cursor->equal;
}

/* Finds the next record. Returns false if there is none, after it has locked the gap at which the search ends. */
static bool advance(struct cc *cc, struct txn *txn, struct innodb_place *place, bool *is_beyond) {
    struct innodb_cursor *cursor = cursor_of(txn);
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    find_record(cc, txn, place);
    bool is_end_of_index = place->key == INT64_MAX;
    if (is_end_of_index) {
        if (!cursor->backwards) {
            innodb_lock_row_gap(cc, txn, place, mode_of(txn));
        }
        return false;
    }

    *is_beyond = place->key < statement->first || place->key > statement->last;
    if (*is_beyond && tests_bounds_first(txn)) {
        /* After a record on the upper bound, this gap is outside the range. */
        if (!cursor->at_bound) {
            innodb_lock_row_gap(cc, txn, place, mode_of(txn));
        }
        return false;
    }

    /* `fresh` and `insists` describe the record at `from`, which may have vanished during a wait. */
    if (place->key != cursor->from) {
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

    /* A backward search begins by locking the gap above its range. */
    if (cursor->backwards && !part->continues && !cursor->has_started) {
        int64_t after_last = statement->last < INT64_MAX ? statement->last + 1 : INT64_MAX;
        struct innodb_place above = innodb_row_from(cc, txn->current.table, after_last);
        innodb_lock_row_gap(cc, txn, &above, mode_of(txn));
    }
    cursor->has_started = true;
    part->answer = 0;

    /* After a wait, a check starts again. A continued part cannot do that itself, and asks the statement to do so. */
    if (part->checks && cursor->has_waited) {
        cursor->has_waited = false;
        cursor->from = statement->first;
        cursor->is_over = part->continues;
        if (part->continues) {
            part->answer = PART_AGAIN;
        }
    }
}

/* Moves the cursor past the record at `from`. */
static inline void leave_record(struct innodb_cursor *cursor) {
    cursor->fresh = 0;
    cursor->insists = false;

    if (!cursor->backwards) {
        cursor->from++;
    } else if (cursor->from > INT64_MIN) {
        cursor->from--;
    } else {
        cursor->is_over = true;
    }
}

/* Locks the next record of the range, and sets *key to it. Returns CC_SKIP at the end of the search. */
enum cc_status innodb_cursor_next(struct cc *cc, struct txn *txn, int64_t *key) {
    struct innodb_cursor *cursor = cursor_of(txn);
    struct innodb_place place;
    bool is_beyond = false;
    start_search(cc, txn);

    /* The real engine misses the entry too, so the promised level is waived. */
    if (txn->level > LEVEL_RC && !cursor->is_over && has_missed_entry(cc, txn)) {
        cc->waivers |= WAIVER_MOVED_ENTRY;
    }

    while (!cursor->is_over && advance(cc, txn, &place, &is_beyond)) {
        cursor->is_old = false;
        enum cc_status status = visit(cc, txn, &place, is_beyond);
        if (status != CC_OK && status != CC_SKIP) {
            return status;
        }

        /* The answer tells the statement that it got an old version without a lock, or else which locks are new
         * (`fresh`). It is taken before leave_record clears `fresh`. */
        unsigned answer = cursor->is_old ? PART_OLD : cursor->fresh;
        cursor->is_skipped = status == CC_SKIP;
        leave_record(cursor);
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

    /* A scan has locked the record already. A lookup by key runs its whole search here. */
    if (!innodb_txn(txn)->statement.scan) {
        int64_t key;
        enum cc_status status = innodb_cursor_next(cc, txn, &key);

        /* After a skipped or deleted record, the search takes one more step, which may lock the gap behind it. */
        bool may_reach_next_gap = status == CC_OK && (cursor->is_skipped || (*seen)->absent);
        if (may_reach_next_gap) {
            status = innodb_cursor_next(cc, txn, &key);
        }
        if (status != CC_OK && status != CC_SKIP) {
            return status;
        }
    }

    /* A semi-consistent read has passed the record without a lock. */
    if (cursor->is_old) {
        *seen = innodb_committed(cc, place);
    }
    return cursor->is_skipped ? CC_SKIP : CC_OK;
}

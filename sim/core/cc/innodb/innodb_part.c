/* innodb_part.c - the locks of the parts of an SQL statement (sim/core/store/part.h). innodb_cursor.c has the searches.
 *
 * A secondary index is a table of the store. So its entries have implicit locks, wait for purge and pass their locks on
 * like rows. They take the table locks of their owner, and add no undo record to a transaction's weight. */
#include <stdlib.h>
#include <sys/param.h>

#include "sim/core/cc/innodb/innodb.h"
#include "sim/core/kit/version/snapshot.h"

/* A write that changed the size of a row. */
struct innodb_resize {
    struct innodb_resize *next;
    struct innodb_head *head;
    uint32_t statement;
};

static bool is_locking(const struct txn *txn) {
    const struct part *part = txn->current.part;
    if (txn->intent != SEE) {
        return true;
    }
    return innodb_is_locking(txn) && !part->consistent && !part->latest;
}

/* Whether the part only takes or releases a lock, and reads no row. */
static bool is_command(const struct part *part) { return part->releases != 0 || part->numbers != PART_NO_NUMBERS; }

void innodb_parts_start(struct innodb *innodb) { pool_init(&innodb->resizes, sizeof(struct innodb_resize)); }

void innodb_part_start(struct cc *cc, struct txn *txn) {
    struct innodb_txn *own = innodb_txn(txn);
    struct part *part = txn->current.part;
    own->has_parts = true;
    cc->harness->describe(txn, &own->statement); /* in place, because a copy of the new fields stalls */
    txn->current.finds_rows = is_locking(txn);
    own->owner.checks |= part->checks;
    own->owner.upserts |= part->replaces;
    innodb_cursor_open(cc, txn);

    if (part->built_at != NULL && txn->snapshot.stamp != 0 && txn->snapshot.stamp < *part->built_at) {
        part->answer = PART_TOO_NEW;
    } else if (!is_locking(txn) && !part->latest && own->owner.level != INNODB_RU) {
        snapshot_open(cc, txn);
    }
}

/* ---- MariaDB's auto-increment lock ---- */

/* Takes MariaDB's auto-increment lock. It is modelled as a lock on a special record, so the deadlock search sees its
 * waits. */
static enum cc_status lock_counter(struct cc *cc, struct txn *txn) {
    struct table *table = txn->current.table;
    struct innodb_place place = {
        .head = &innodb_table_of(cc, table)->counter, .table = table, .key = INT64_MIN, .is_counter = true};
    if (innodb_is_mysql(cc)) {
        return CC_OK;
    }
    if (txn->current.part->numbers == PART_KNOWN_NUMBERS && place.head->granted == NULL) {
        return CC_OK;
    }

    innodb_txn(txn)->counter = place.head;
    uint64_t no_writer = 0;
    return innodb_lock_or_wait(cc, txn, &place, INNODB_X | INNODB_RECORD, no_writer, BLOCK);
}

void innodb_parts_end(struct cc *cc, struct txn *txn) {
    struct innodb_txn *own = innodb_txn(txn);
    own->owner.checks = own->owner.upserts = false;
    if (own->counter != NULL && own->counter->granted != NULL && own->counter->granted->owner == txn) {
        innodb_lock_release_struct(cc, own->counter->granted);
        innodb_check_suspects(cc);
    }
    own->counter = NULL;
}

/* ---- Inserts ---- */

static enum cc_status lock_for_check(struct cc *cc, struct txn *txn, const struct innodb_place *place, unsigned kind) {
    struct innodb_owner *owner = innodb_owner(txn);
    owner->checks = true;

    uint64_t writer = 0;
    if (place->key == INT64_MAX) {
        kind = INNODB_GAP; /* the end of an index has no record */
    } else {
        writer = innodb_running_writer(innodb_newest(cc, place));
    }

    unsigned mode = owner->upserts ? INNODB_X : INNODB_S;
    return innodb_lock_or_wait(cc, txn, place, mode | kind, writer, BLOCK);
}

/* Locks the entries with the same value in a unique index, and the entry behind them. CC_SKIP: one of them is live. */
static enum cc_status check_twins(struct cc *cc, struct txn *txn, struct table *index) {
    const struct part *part = txn->current.part;
    struct innodb_place entry = innodb_row_from(cc, index, part->first_twin);

    /* The entries with this value have the keys first_twin .. last_twin. INT64_MAX is the end of the index. */
    bool value_has_no_entry = entry.key > part->last_twin || entry.key == INT64_MAX;
    if (value_has_no_entry) {
        return CC_OK;
    }

    while (entry.key <= part->last_twin && entry.key != INT64_MAX) {
        enum cc_status status = lock_for_check(cc, txn, &entry, INNODB_NEXT_KEY);
        if (status != CC_OK) {
            return status;
        }
        if (!innodb_newest(cc, &entry)->absent) {
            return CC_SKIP;
        }
        entry = innodb_row_from(cc, index, entry.key + 1);
    }

    bool only_gap = innodb_is_mysql(cc) && !innodb_owner(txn)->upserts;
    return lock_for_check(cc, txn, &entry, only_gap ? INNODB_GAP : INNODB_NEXT_KEY);
}

/* After CC_OK the walker finds a duplicate or inserts the record, in the same instant. A wait repeats all of this. */
static enum cc_status lock_for_insert(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    const struct version *newest = innodb_newest(cc, place);
    bool has_record = innodb_has_record(place->head, newest);
    enum cc_status status = CC_OK;
    bool is_clustered = place->table->owner == NULL;
    if (is_clustered && has_record) {
        /* The key may be a duplicate. The test for that locks the existing record. */
        innodb_owner(txn)->checks = true;
        status = innodb_lock_row(cc, txn, place, innodb_owner(txn)->upserts ? INNODB_X : INNODB_S, BLOCK);
    } else if (txn->current.part->has_twins) {
        status = check_twins(cc, txn, place->table);
    }
    if (status != CC_OK) {
        return status;
    }

    bool is_duplicate = !newest->absent;
    bool reuses_own_record = newest->writer == txn->id;
    if (is_duplicate || reuses_own_record) {
        return CC_OK;
    }
    if (has_record) {
        return innodb_wait_to_change(cc, txn, place, INNODB_RECORD);
    }
    return innodb_enter_gap(cc, txn, place);
}

/* ---- Updates and deletions ---- */

/* When a row changes its size, InnoDB moves it away and back. Each of these moves gives every waiter of the row a
 * new lock struct. */
static void move_row(const struct innodb_head *head) {
    if (head->waiters == NULL) {
        return;
    }
    const struct innodb_lock *lists[] = {head->waiters->requests, head->waiters->inserts};
    for (size_t i = 0; i < 2; i++) {
        for (const struct innodb_lock *request = lists[i]; request != NULL; request = request->next) {
            innodb_owner(request->owner)->struct_count += 2;
        }
    }
}

/* An insert may reuse a deleted record, which still has the size of its last row. */
static bool resizes(struct cc *cc, const struct txn *txn, const struct innodb_place *row) {
    const struct row_test *test = txn->current.part->resizes;
    if (test == NULL) {
        return false;
    }

    const struct version *before = innodb_last_present(innodb_newest(cc, row));
    return before != NULL && test->holds(test, before->value, row->key, innodb_txn(txn)->statement.operand);
}

static void note_write(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    struct innodb_txn *own = innodb_txn(txn);
    if (place->table->owner != NULL) {
        innodb_table_of(cc, place->table)->changed_entries++;
    }

    if (resizes(cc, txn, place)) {
        struct innodb_resize *resize = pool_get(&innodb_of(cc)->resizes);
        *resize = (struct innodb_resize){.next = own->resizes, .head = place->head, .statement = txn->statement};
        own->resizes = resize;
        move_row(place->head);
    }
}

/* Reverses note_write for the writes from statement `mark` on, before they are committed or undone. */
void innodb_parts_forget(struct cc *cc, struct txn *txn, uint32_t mark, bool undoes) {
    struct innodb_txn *own = innodb_txn(txn);
    while (own->resizes != NULL && own->resizes->statement >= mark) {
        struct innodb_resize *resize = own->resizes;
        own->resizes = resize->next;
        if (undoes) {
            move_row(resize->head); /* the row gets its old size back */
        }
        pool_put(&innodb_of(cc)->resizes, resize);
    }

    for (size_t i = txn->writes.count; i > 0; i--) {
        const struct write *write = &txn->writes.items[i - 1];
        if (write->statement < mark) {
            break;
        }
        const struct table *table = txn->rows.items[write->row].table;
        bool is_index = table->owner != NULL;
        if (is_index) {
            innodb_table_of(cc, table)->changed_entries--;
        }
    }
}

/* ---- The end of a transaction ---- */

/* A lock whose record has waiters. */
struct innodb_release {
    struct innodb_lock *lock;
    uint64_t rank; /* the lock's place in the order of release within its lock struct */
};

static uint64_t first_arrival(const struct innodb_waiters *waiters) {
    uint64_t request = waiters->requests != NULL ? waiters->requests->order : UINT64_MAX;
    uint64_t insert = waiters->inserts != NULL ? waiters->inserts->order : UINT64_MAX;
    return MIN(request, insert);
}

/* `age` is lower for the locks that the transaction took earlier. */
static inline uint64_t release_rank(const struct cc *cc, const struct innodb_lock *lock, uint64_t age) {
    if (!innodb_is_mysql(cc)) {
        return first_arrival(lock->place.head->waiters);
    }
    return lock->place.key == INT64_MAX ? 0 : age;
}

static int by_struct_and_rank(const void *left, const void *right) {
    const struct innodb_release *a = left, *b = right;
    if (a->lock->order != b->lock->order) {
        return a->lock->order > b->lock->order ? -1 : 1;
    }
    if (a->rank != b->rank) {
        return a->rank < b->rank ? -1 : 1;
    }
    return 0;
}

/* Woken statements go on to further locks, so the order of the wake-ups matters. InnoDB releases the newest struct
 * first. Within a struct, MySQL begins at the end of the index, and MariaDB takes the waiters in order of arrival. */
void innodb_parts_release(struct cc *cc, struct txn *txn) {
    struct innodb *innodb = innodb_of(cc);
    uint64_t age = UINT64_MAX;
    innodb->releases.count = 0;
    for (struct innodb_lock *lock = innodb_owner(txn)->held; lock != NULL; lock = lock->held_next, age--) {
        if (lock->place.head->waiters != NULL) {
            struct innodb_release release = {.lock = lock, .rank = release_rank(cc, lock, age)};
            vector_push(&innodb->releases, release);
        }
    }

    if (innodb->releases.count > 1) {
        qsort(innodb->releases.items, innodb->releases.count, sizeof *innodb->releases.items, by_struct_and_rank);
    }
    for (size_t i = 0; i < innodb->releases.count; i++) {
        innodb_lock_release(cc, innodb->releases.items[i].lock);
    }
}

/* ---- The walker's calls ---- */

enum cc_status innodb_part_next_row(struct cc *cc, struct txn *txn, int64_t *key) {
    if (txn->current.part->answer == PART_TOO_NEW) {
        return CC_SKIP;
    }
    if (!is_locking(txn)) {
        return CC_OK;
    }
    return innodb_cursor_next(cc, txn, key);
}

static enum cc_status run_command(struct cc *cc, struct txn *txn, const struct innodb_place *place) {
    if (txn->current.part->releases != 0) {
        innodb_cursor_release(cc, txn, place);
        innodb_check_suspects(cc);
        return CC_SKIP;
    }
    enum cc_status status = lock_counter(cc, txn);
    return status == CC_OK ? CC_SKIP : status;
}

static inline enum cc_status lock_for_part(struct cc *cc, struct txn *txn, const struct innodb_place *place,
                                           struct version **seen) {
    const struct current_statement *statement = &innodb_txn(txn)->statement;
    if (statement->kind == STATEMENT_INSERT) {
        innodb_lock_table(txn, place->table, INNODB_X);
        return lock_for_insert(cc, txn, place);
    }

    bool deletes_entry = statement->kind == STATEMENT_DELETE && place->table->owner != NULL;
    if (deletes_entry) {
        if ((*seen)->writer == txn->id) {
            return CC_OK;
        }
        return innodb_wait_to_change(cc, txn, place, INNODB_RECORD);
    }

    return innodb_cursor_read(cc, txn, place, seen);
}

static inline bool will_write(const struct current_statement *statement, const struct version *seen) {
    if (statement->kind == STATEMENT_INSERT) {
        return seen->absent;
    }
    return statement->kind != STATEMENT_SELECT && !seen->absent;
}

enum cc_status innodb_part_read(struct cc *cc, struct txn *txn, struct row *row, struct version **seen) {
    struct innodb_place place = innodb_place_of(row->table, row->key, row->record);

    /* If this call repeats one that waited, the wait may still last or have timed out. */
    enum cc_status status = innodb_resume(txn);
    if (status != CC_OK) {
        return status;
    }
    bool index_is_newer_than_snapshot = txn->current.part->answer == PART_TOO_NEW;
    if (index_is_newer_than_snapshot) {
        return CC_SKIP;
    }
    if (is_command(txn->current.part)) {
        return run_command(cc, txn, &place);
    }

    if (!is_locking(txn)) {
        *seen = innodb_cursor_see(cc, txn, row);
        return CC_OK;
    }

    status = lock_for_part(cc, txn, &place, seen);
    if (status == CC_OK && will_write(&innodb_txn(txn)->statement, *seen)) {
        note_write(cc, txn, &place);
    }

    /* A locking read has done all that a claim would do, so the walker skips that call. */
    bool is_claimed = status == CC_OK && txn->intent != SEE;
    row->claimed = is_claimed ? CLAIMED : CLAIMED_NOT;
    return status;
}

#include "sim/core/kit/locking/granule.h"

#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/store/key_order.h"

/* Temporary flags in a granule's row->note during a rollback. NEEDS_*: the intention that the remaining locks inside
 * the granule need. WAS_*: a row inside, without a lock of its own, was read or was a duplicate key. */
enum { NEEDS_IS = 4, NEEDS_IX = 8, WAS_READ = 16, WAS_KEPT = 32, SCRATCH = NEEDS_IS | NEEDS_IX | WAS_READ | WAS_KEPT };
enum { DENSE_TABLES = 64 }; /* the later tables get their records on demand */

void granules_start(struct cc *cc, struct granules *granules) {
    table_init(cc->store, &granules->database, 0, 1);
    table_init(cc->store, &granules->tables, 0, DENSE_TABLES);
}

void granules_stop(const struct cc *cc, struct granules *granules) {
    table_free(&granules->database);
    table_free(&granules->tables);
    for (int i = 0; i < cc->store->table_count; i++) {
        if (granules->pages[i] != NULL) {
            table_free(granules->pages[i]);
            mem_free(granules->pages[i]);
        }
    }
}

/* ---- The hierarchy ---- */

/* Rounds down, also for a negative key. */
int64_t granule_page(const struct cc *cc, int64_t key) {
    int64_t page = key / cc->rows_per_page;
    return page * cc->rows_per_page > key ? page - 1 : page;
}

static inline struct table *pages_of(struct cc *cc, struct granules *granules, const struct table *table) {
    struct table *pages = granules->pages[table->index];
    if (pages != NULL) {
        return pages;
    }

    int64_t first_page = granule_page(cc, table->first_key);
    int64_t page_count = 0;
    if (table->rows > 0) {
        int64_t last_page = granule_page(cc, table->first_key + table->rows - 1);
        page_count = last_page - first_page + 1;
    }

    pages = mem_new(1, sizeof *pages);
    table_init(cc->store, pages, first_page, page_count);
    pages->index = table->index;
    granules->pages[table->index] = pages;
    return pages;
}

ALWAYS_INLINE uint32_t entry_of(struct cc *cc, struct txn *txn, struct table *granules, int64_t key,
                                enum granule level) {
    struct row *row = txn_row(txn, cc->store, granules, key);
    if (row->note == GRANULE_ROW) {
        row->note = (uint8_t)level;
        txn->locks.granule_count++;
    }
    return txn_row_number(txn, row);
}

uint32_t granule_of_table(struct cc *cc, struct granules *granules, struct txn *txn, const struct table *table) {
    return entry_of(cc, txn, &granules->tables, table->index, GRANULE_TABLE);
}

uint32_t granule_meet_above(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t number) {
    const struct row *row = &txn->rows.items[number];
    uint32_t above;
    if (granule_level(row) == GRANULE_ROW) {
        above = entry_of(cc, txn, pages_of(cc, granules, row->table), granule_page(cc, row->key), GRANULE_PAGE);
    } else if (granule_level(row) == GRANULE_PAGE) {
        above = granule_of_table(cc, granules, txn, row->table);
    } else {
        CHECK(granule_level(row) == GRANULE_TABLE);
        above = entry_of(cc, txn, &granules->database, 0, GRANULE_DATABASE);
    }

    txn->rows.items[number].mark = (uint64_t)above + 1;
    return above;
}

/* The record that holds the locks of the database, the table or the key's page. NULL if the page has none. */
const struct record *granule_record(struct cc *cc, struct granules *granules, const struct table *table, int64_t key,
                                    enum granule level, int64_t *page) {
    struct table *pages = granules->pages[table->index];
    *page = granule_page(cc, key);
    if (level == GRANULE_DATABASE) {
        return store_record(cc->store, &granules->database, 0);
    }
    if (level == GRANULE_TABLE) {
        return store_record(cc->store, &granules->tables, table->index);
    }

    if (pages == NULL) {
        return NULL;
    }
    if (table_is_dense(pages, *page)) {
        return store_record(cc->store, pages, *page);
    }
    struct key_node *node = key_order_find(pages->sparse, *page);
    return node != NULL ? key_node_record(node) : NULL;
}

/* ---- Locking, from the database down ---- */

/* Locks the granule of level `goal` around txn->rows[number] in `mode`, after intention locks on the granules above.
 * Stops early at a lock that covers `mode` already. */
enum cc_status granule_lock(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t number,
                            enum granule goal, enum lock_mode mode, enum patience patience) {
    if (granule_grants(&txn->rows.items[number], mode)) {
        return CC_OK;
    }

    /* The index in txn->rows of the entry, and of each granule that encloses it. */
    uint32_t path[GRANULE_COUNT];
    enum granule lowest = granule_level(&txn->rows.items[number]);
    path[lowest] = number;
    for (enum granule level = lowest; level < GRANULE_DATABASE; level++) {
        path[level + 1] = granule_above(cc, granules, txn, path[level]);
    }

    /* Locks from the database downwards. */
    for (enum granule level = GRANULE_DATABASE;; level--) {
        struct row *row = &txn->rows.items[path[level]];
        if (granule_grants(row, mode)) {
            return CC_OK;
        }

        enum lock_mode wanted = level == goal ? mode : lock_intention(mode);
        if (!granule_grants(row, wanted)) {
            enum cc_status status = locking_take(cc, txn, row, wanted, patience);
            if (status == CC_WAIT && level != GRANULE_ROW) {
                txn_name_wait(txn, AWAITS_TABLE, &txn->rows.items[path[level]]);
            }
            if (status != CC_OK) {
                return status;
            }
        }
        if (level == goal || level == lowest) {
            return CC_OK;
        }
    }
}

/* ---- Escalation ---- */

static bool is_inside(const struct lock *lock, const struct row *table) {
    const struct row *row = lock_row(lock);
    return granule_level(row) < GRANULE_TABLE && row->table->index == table->key;
}

/* The earlier of two statements. 0 stands for no statement. */
static uint32_t earlier_statement(uint32_t a, uint32_t b) {
    if (a == 0) {
        return b;
    }
    if (b == 0) {
        return a;
    }
    return MIN(a, b);
}

/* Returns the mode that covers all locks of `txn` inside the table. Notes the first statement of each mode in `since`. */
static enum lock_mode summarize_inside(const struct txn *txn, const struct row *table, uint32_t since[LOCK_DIRECT]) {
    enum lock_mode covering = MODE_NONE;
    for (const struct lock *lock = txn->locks.held; lock != NULL; lock = lock->held_next) {
        if (!is_inside(lock, table)) {
            continue;
        }

        for (enum lock_mode mode = MODE_S; mode <= MODE_X; mode++) {
            if (lock->since[mode] != 0) {
                since[mode] = earlier_statement(since[mode], lock->since[mode]);
                covering = lock_join(covering, mode);
            }
        }
    }
    return covering;
}

/* The strongest of the modes S, U and X that the lock has reached, or MODE_NONE. */
static enum lock_mode mode_without_intention(const struct lock *lock) { return lock_before(lock, UINT32_MAX); }

/* Replaces the locks inside a table by one lock on the table, which is txn->rows[number]. Returns false if that lock
 * would have to wait. */
bool granule_escalate(struct cc *cc, struct txn *txn, uint32_t number) {
    struct row *table = &txn->rows.items[number];
    uint32_t since[LOCK_DIRECT] = {0};
    enum lock_mode covering = summarize_inside(txn, table, since);
    txn->work.locks++;
    if (!lock_acquire(cc, txn, table, covering)) {
        return false;
    }

    for (struct lock *next, *lock = txn->locks.held; lock != NULL; lock = next) {
        next = lock->held_next;
        if (is_inside(lock, table)) {
            lock_weaken(cc, lock, MODE_NONE);
        }
    }

    /* For rollbacks, the table's lock dates from the statements that took the locks inside. */
    struct lock *coarse = table->lock;
    for (enum lock_mode mode = MODE_S; mode <= MODE_X; mode++) {
        coarse->since[mode] = earlier_statement(coarse->since[mode], since[mode]);
    }

    /* No lock is left inside, so the table needs no intention. */
    enum lock_mode direct = mode_without_intention(coarse);
    if (direct != (enum lock_mode)coarse->mode) {
        lock_weaken(cc, coarse, direct);
    }
    return true;
}

/* ---- Rollback ----
 * One pass visits the locks, newest first. A granule's lock comes after all locks inside the granule (invariant 2),
 * so the intention that it must keep is known by then. */

/* For each row that was read without a lock of its own, flags the granules that contain the row. */
static void note_reads(struct txn *txn) {
    for (size_t i = 0; i < txn->rows.count; i++) {
        const struct row *row = &txn->rows.items[i];
        /* row->mark is 1 + the index of the enclosing granule, or 0. */
        bool is_in_no_granule = row->mark == 0;
        if (granule_level(row) != GRANULE_ROW || row->lock != NULL || is_in_no_granule) {
            continue;
        }

        unsigned notes = 0;
        if (row->read_statement != 0) {
            notes |= WAS_READ;
        }
        if (row->kept) {
            notes |= WAS_KEPT;
        }

        /* Climbs through the enclosing granules. */
        while (row->mark != 0) {
            struct row *above = &txn->rows.items[row->mark - 1];
            above->note |= (uint8_t)notes;
            row = above;
        }
    }
}

/* Notes in the enclosing granule which intention the lock needs there. */
static void note_intention(struct cc *cc, struct granules *granules, struct txn *txn, const struct lock *lock) {
    uint32_t number = lock->row;
    if (granule_level(&txn->rows.items[number]) == GRANULE_DATABASE) {
        return;
    }

    if (lock->gap) {
        uint32_t table = granule_of_table(cc, granules, txn, txn->rows.items[number].table);
        txn->rows.items[table].note |= NEEDS_IS;
        return;
    }

    uint32_t above = granule_above(cc, granules, txn, number);
    bool writes = lock_intention((enum lock_mode)lock->mode) == MODE_IX;
    txn->rows.items[above].note |= writes ? NEEDS_IX : NEEDS_IS;
}

/* The mode, without intentions, that the lock keeps after a rollback to statement `mark`. */
static enum lock_mode mode_after_rollback(struct lock *lock, uint32_t mark) {
    const struct row *row = lock_row(lock);
    if (lock->gap) {
        return MODE_S;
    }

    bool was_read = row->read_statement != 0 || (row->note & WAS_READ) != 0 || lock->mode == MODE_S;
    bool protects_read = was_read && lock_covers((enum lock_mode)lock->mode, MODE_S);
    return lock_left(lock, mark, protects_read);
}

/* The mode, without intentions, that the lock keeps after statement `mark` has failed. */
static enum lock_mode mode_after_failure(struct lock *lock, uint32_t mark) {
    const struct row *row = lock_row(lock);
    bool kept = row->kept || (row->note & WAS_KEPT) != 0;
    bool stays = lock_before(lock, mark) != MODE_NONE || kept;
    return stays ? mode_without_intention(lock) : MODE_NONE;
}

static enum lock_mode needed_intention(const struct row *row) {
    if (granule_level(row) == GRANULE_ROW) {
        return MODE_NONE;
    }
    if ((row->note & NEEDS_IX) != 0) {
        return MODE_IX;
    }
    return (row->note & NEEDS_IS) != 0 ? MODE_IS : MODE_NONE;
}

/* Weakens each lock to the mode that `kept_mode` returns, plus the intention that the remaining locks inside need.
 * `mark` is a statement's number, and is only passed on to `kept_mode`. */
static void weaken_locks(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t mark,
                         enum lock_mode (*kept_mode)(struct lock *lock, uint32_t mark)) {
    note_reads(txn);

    struct lock *next;
    for (struct lock *lock = txn->locks.held; lock != NULL; lock = next) {
        next = lock->held_next;
        enum lock_mode mode = lock_join(kept_mode(lock, mark), needed_intention(lock_row(lock)));
        if (mode != (enum lock_mode)lock->mode) {
            lock_weaken(cc, lock, mode);
        }
        if (mode != MODE_NONE) { /* otherwise the lock has been freed */
            note_intention(cc, granules, txn, lock);
        }
    }

    /* Clears the temporary flags that note_reads and note_intention have set. */
    for (size_t i = 0; i < txn->rows.count; i++) {
        txn->rows.items[i].note &= (uint8_t)~(unsigned)SCRATCH;
    }
}

void granules_rollback(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t mark) {
    weaken_locks(cc, granules, txn, mark, mode_after_rollback);
}

void granules_forget(struct cc *cc, struct granules *granules, struct txn *txn, uint32_t statement) {
    weaken_locks(cc, granules, txn, statement, mode_after_failure);
}

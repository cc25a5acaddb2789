/* postgres_heap.c - the physical order of rows, and the cost of old versions.
 *
 * The horizon is the oldest snapshot, or the first row lock of a running transaction if that is older. A lookup passes
 * all versions of its row since the horizon; the store counts them. The store frees older versions at once, but the
 * row's next visitor pays for passing them one last time. This stands for pruning.
 *
 * Pruning leaves the index entries of deleted rows, of inserts that were rolled back, and of updates that changed an
 * indexed value. Scans pass these dead entries until a VACUUM. Only their number and their range of keys are kept.
 * The distance between two labels means nothing, so an index with labels keeps a sample of the keys in a timed run. */
#include <sys/param.h>

#include "sim/core/cc/postgres/postgres_private.h"
#include "sim/core/kit/txn/current_statement.h"
#include "sim/core/kit/version/snapshot.h"
#include "sim/core/kit/version/versions.h"
#include "sim/core/store/key_order.h"
#include "sim/core/store/version_index.h"

enum { PAGE_ROWS = 226, SAMPLE_MAX = 32 };
enum { VACUUM_THRESHOLD = 50, VACUUM_DIVISOR = 5 }; /* autovacuum starts above 50 dead rows + 20% of the table */

struct postgres_page {
    struct page_row {
        uint64_t place;
        int64_t key;
    } rows[PAGE_ROWS];
    int count, visited;
    int64_t next_key;   /* the first key of the next page */
    const void *scan;   /* identifies the scan, as part.scan does */
    int64_t scanned_to; /* the transaction's scanned_to, saved while the scan is paused */
    struct postgres_page *next_paused;
};

/* An index entry that becomes dead when the oldest snapshot (the horizon) reaches `stamp`. */
struct postgres_remains {
    struct postgres_remains *next;
    struct table *table;
    int64_t key;
    uint64_t stamp;
};

void postgres_heap_start(struct cc *cc) {
    store_become_heap(cc->store);
    pool_init(&postgres_of(cc)->pages, sizeof(struct postgres_page));
    pool_init(&postgres_of(cc)->remains, sizeof(struct postgres_remains));
}

void postgres_heap_stop(struct cc *cc) {
    pool_free(&postgres_of(cc)->pages);
    pool_free(&postgres_of(cc)->remains);

    for (int i = 0; i < cc->store->table_count; i++) {
        struct postgres_table *table = postgres_of(cc)->tables[i];
        if (table != NULL) {
            vector_free(&table->dead.sample);
            mem_free(table);
        }
    }
}

/* ---- Dead entries and VACUUM ---- */

static bool is_sampled(const struct table *table) { return table->has_labels && table->has_handles; }

/* The keys of a sample and both ends of its range pin their records, so that their labels are not collected. */
static void unpin(struct store *store, struct table *table, int64_t key) {
    store_release(store, table, key, key_node_record(key_order_find(table->sparse, key)));
}

static void add_to_sample(struct store *store, struct table *table, struct postgres_dead *dead, int64_t key) {
    int64_t stride = INT64_C(1) << dead->thinned;
    if (dead->count % stride != 0) {
        return;
    }

    if (dead->sample.count == SAMPLE_MAX) {
        for (size_t i = 0; i < SAMPLE_MAX; i += 2) {
            unpin(store, table, dead->sample.items[i + 1]);
            dead->sample.items[i / 2] = dead->sample.items[i];
        }
        dead->sample.count /= 2;
        dead->thinned++;
    }

    store_record(store, table, key);
    vector_push(&dead->sample, key);
}

static void move_end(struct store *store, struct table *table, int64_t *end, int64_t key, bool is_first) {
    if (is_sampled(table)) {
        store_record(store, table, key);
        if (!is_first) {
            unpin(store, table, *end);
        }
    }
    *end = key;
}

static void clear_dead(struct store *store, struct table *table, struct postgres_dead *dead) {
    if (is_sampled(table)) {
        unpin(store, table, dead->low);
        unpin(store, table, dead->high);
    }

    while (dead->sample.count > 0) {
        unpin(store, table, dead->sample.items[--dead->sample.count]);
    }
    store->uncleaned -= (uint64_t)dead->count;
    dead->count = 0;
    dead->thinned = 0;
}

/* Checks the tables if a new period has begun. It runs before each use of the dead entries, so it needs no timer. */
static void autovacuum(struct cc *cc) {
    const struct option_call *vacuum = &((const struct postgres_options *)cc->options)->vacuum;
    struct postgres *state = postgres_of(cc);
    if (vacuum->choice != VACUUM_EVERY) {
        return;
    }
    int64_t period_ns = vacuum->integer[0];
    int64_t now_ns = cc->harness->now(cc->harness->world);
    if (now_ns - state->vacuum_round * period_ns < period_ns) { /* a division would slow each scanned row by a tenth */
        return;
    }

    for (int i = 0; i < cc->store->table_count; i++) {
        struct table *table = &cc->store->tables[i];
        struct postgres_dead *dead = &postgres_table_of(cc, table)->dead;
        if (dead->count > VACUUM_THRESHOLD + table->committed_rows / VACUUM_DIVISOR) {
            clear_dead(cc->store, table, dead);
            cc->vacuums++;
        }
    }
    state->vacuum_round = now_ns / period_ns;
}

static struct postgres_dead *dead_of(struct cc *cc, const struct table *table) {
    autovacuum(cc);
    return &postgres_table_of(cc, table)->dead;
}

static void add_dead(struct cc *cc, struct table *table, int64_t key) {
    struct postgres_dead *dead = dead_of(cc, table);
    if (is_sampled(table)) {
        add_to_sample(cc->store, table, dead, key);
    }

    if (dead->count == 0 || key < dead->low) {
        move_end(cc->store, table, &dead->low, key, dead->count == 0);
    }
    if (dead->count == 0 || key > dead->high) {
        move_end(cc->store, table, &dead->high, key, dead->count == 0);
    }

    dead->count++;
    cc->store->uncleaned++;
}

/* Estimates the number of dead entries with a key below `key`. */
static int64_t dead_below(const struct postgres_dead *dead, int64_t key) {
    if (key <= dead->low) {
        return 0;
    }
    if (key > dead->high) {
        return dead->count;
    }

    if (dead->sample.count > 0) {
        int64_t below = 0;
        for (size_t i = 0; i < dead->sample.count; i++) {
            if (dead->sample.items[i] < key) {
                below++;
            }
        }
        return dead->count * below / (int64_t)dead->sample.count;
    }

    /* Without a sample, the entries count as evenly spread over low .. high. The differences are unsigned, because
     * they may exceed INT64_MAX. */
    double keys_below = (double)((uint64_t)key - (uint64_t)dead->low);
    double keys_in_range = (double)((uint64_t)dead->high - (uint64_t)dead->low) + 1;
    return (int64_t)((double)dead->count * keys_below / keys_in_range);
}

/* Whether the write needed a new index entry or made one obsolete. Other updates are heap-only (HOT). */
static bool touches_index(const struct table *table, const struct version *version) {
    if (version->absent || version->older->absent) {
        return true;
    }
    return table->has_value_index && version->value != version->older->value;
}

static void add_remains(struct cc *cc, const struct row *row) {
    struct postgres *state = postgres_of(cc);
    struct postgres_remains *remains = pool_get(&state->remains);
    *remains = (struct postgres_remains){.table = row->table, .key = row->key, .stamp = cc->store->stamp};

    if (state->first_remains != NULL) {
        state->last_remains->next = remains;
    } else {
        state->first_remains = remains;
    }
    state->last_remains = remains;
}

ALWAYS_INLINE void commit_version(struct cc *cc, const struct row *row, struct postgres_version written) {
    *postgres_version_of(row->own) = written;
    postgres_record_of(row->record)->unpruned = row->own->absent ? 0 : store_bloat(cc->store, row->record, row->own);
    if (!row->own->older->absent && touches_index(row->table, row->own)) {
        add_remains(cc, row);
    }
}

void postgres_heap_commit(struct cc *cc, struct txn *txn) {
    const struct postgres_txn *own = postgres_txn_of(txn);
    for (const struct postgres_holder *at = own->holders; at != NULL; at = at->next_of_owner) {
        if (at->written.place == 0) {
            continue;
        }

        const struct row *row = &txn->rows.items[at->row];
        struct postgres_version *version = postgres_version_of(row->own);
        if (version->place == 0) {
            commit_version(cc, row, at->written);
        } else { /* an earlier write of the same row */
            version->exclusive |= at->written.exclusive;
            version->inserted |= at->written.inserted;
        }
    }
}

void postgres_heap_undo(struct cc *cc, struct txn *txn, uint32_t mark) {
    for (uint32_t i = txn->writes.count; i > 0 && txn->writes.items[i - 1].statement >= mark; i--) {
        const struct write *write = &txn->writes.items[i - 1];
        const struct row *row = &txn->rows.items[write->row];
        if (!write->version->absent && touches_index(row->table, write->version)) {
            add_dead(cc, row->table, row->key);
        }
    }
}

/* ---- The horizon and pruning ---- */

void postgres_heap_hold(struct cc *cc, struct txn *txn) {
    struct postgres *state = postgres_of(cc);
    struct postgres_txn *own = postgres_txn_of(txn);
    /* Above READ COMMITTED, the snapshot is older and keeps these versions already. */
    if (txn->level != LEVEL_RC || own->horizon != 0) {
        return;
    }

    own->horizon = cc->store->stamp;
    own->previous_writer = state->last_writer;
    if (state->last_writer != NULL) {
        postgres_txn_of(state->last_writer)->next_writer = txn;
    } else {
        state->first_writer = txn;
    }
    state->last_writer = txn;
}

static __attribute__((noinline)) void prune(struct cc *cc, uint64_t horizon) {
    struct postgres *state = postgres_of(cc);
    store_purge(cc->store, horizon);
    store_vacuum(cc->store);

    while (state->first_remains != NULL && state->first_remains->stamp <= horizon) {
        struct postgres_remains *remains = state->first_remains;
        state->first_remains = remains->next;
        add_dead(cc, remains->table, remains->key);
        pool_put(&state->remains, remains);
    }
}

void postgres_heap_end_statement(struct cc *cc, struct txn *txn) {
    const struct txn *writer = postgres_of(cc)->first_writer;
    snapshot_drop(cc, txn);

    uint64_t horizon = writer != NULL ? postgres_txn_of(writer)->horizon : cc->store->stamp;
    if (cc->snapshot_first != NULL && cc->snapshot_first->snapshot.stamp < horizon) {
        horizon = cc->snapshot_first->snapshot.stamp;
    }
    if (horizon != cc->store->purged || store_dead(cc->store) > 0) {
        prune(cc, horizon);
    }
}

static void leave_page(struct cc *cc, struct postgres_txn *own) {
    if (own->page != NULL && own->page->scan != NULL) {
        own->page->scanned_to = own->scanned_to;
        own->page->next_paused = own->paused;
        own->paused = own->page;
    } else if (own->page != NULL) {
        pool_put(&postgres_of(cc)->pages, own->page);
    }
    own->page = NULL;
}

/* Takes the page of a paused scan, or else a new one. */
static struct postgres_page *take_page(struct cc *cc, struct postgres_txn *own, const void *scan) {
    for (struct postgres_page **link = &own->paused; *link != NULL; link = &(*link)->next_paused) {
        struct postgres_page *page = *link;
        if (page->scan == scan) {
            *link = page->next_paused;
            return page;
        }
    }
    return pool_get(&postgres_of(cc)->pages);
}

static inline void leave_writers(struct postgres *state, const struct postgres_txn *own) {
    struct txn *next = own->next_writer;
    struct txn *previous = own->previous_writer;
    if (previous != NULL) {
        postgres_txn_of(previous)->next_writer = next;
    } else {
        state->first_writer = next;
    }
    if (next != NULL) {
        postgres_txn_of(next)->previous_writer = previous;
    } else {
        state->last_writer = previous;
    }
}

void postgres_heap_end(struct cc *cc, struct txn *txn) {
    struct postgres *state = postgres_of(cc);
    struct postgres_txn *own = postgres_txn_of(txn);
    bool is_among_writers = own->horizon != 0;
    if (is_among_writers) {
        leave_writers(state, own);
        own->horizon = 0;
    }

    leave_page(cc, own);
    while (own->paused != NULL) {
        struct postgres_page *page = own->paused;
        own->paused = page->next_paused;
        pool_put(&state->pages, page);
    }

    bool has_dead_entries = cc->store->uncleaned > 0;
    if (has_dead_entries) {
        autovacuum(cc);
    }
    postgres_heap_end_statement(cc, txn);
}

/* ---- Scans ---- */

static bool uses_index(const struct table *table, const struct condition *condition) {
    enum condition_operator test = condition->operator;
    bool gives_range = test != CONDITION_TRUE && test != CONDITION_NE && test != CONDITION_CALL;
    bool has_index = condition->of_id || table->has_value_index;
    return gives_range && condition->modulus == 0 && has_index;
}

static bool is_sequential(const struct table *table, const struct current_statement *scan) {
    if (scan->limit != 0) {
        return false;
    }

    bool covers_table = scan->first <= table->first_key && scan->last >= table->first_key + table->rows - 1;
    return covers_table && !uses_index(table, &scan->condition) && !uses_index(table, &scan->also);
}

/* The physical position in the heap of the version that the transaction sees. */
static uint64_t place_of(struct cc *cc, const struct txn *txn, int64_t key, struct record *record) {
    if (txn->current.part != NULL) {
        struct version *seen = postgres_sql_version(cc, txn, key, record);
        bool is_committed = seen != NULL && seen->stamp != 0;
        if (is_committed) {
            return (uint64_t)postgres_version_of(seen)->place;
        }
    }

    /* The place of the transaction's own version is stored with its row lock. */
    for (const struct postgres_holder *at = postgres_record_of(record)->holders; at != NULL; at = at->next) {
        bool is_own_write = at->owner == txn && at->written.place != 0;
        if (is_own_write) {
            return at->written.place;
        }
    }

    if (record->newest == NULL) {
        return 0; /* the place of the initial data */
    }
    struct version *seen =
        version_index_find(cc->store, txn->current.table, key, record->newest, txn->snapshot.stamp).version;
    return (uint64_t)postgres_version_of(seen)->place;
}

/* Fills the page with the next rows up to the key `last`, sorted by their places. */
static void read_page(struct cc *cc, const struct txn *txn, struct postgres_page *page, int64_t last) {
    page->count = page->visited = 0;
    while (page->count < PAGE_ROWS) {
        int64_t key;
        struct record *record = store_next(cc->store, txn->current.table, page->next_key, NULL, &key);
        if (key > last || key == INT64_MAX) {
            return;
        }

        struct page_row row = {.place = place_of(cc, txn, key, record), .key = key};
        int at = page->count++;
        for (; at > 0 && page->rows[at - 1].place > row.place; at--) {
            page->rows[at] = page->rows[at - 1];
        }
        page->rows[at] = row;
        page->next_key = key + 1;
    }
}

/* Whether the scan runs from the table's first row to its end, like the poll of a queue. Such a scan also passes the
 * dead entries before that row. */
static bool is_unbounded(struct cc *cc, struct table *table, const struct current_statement *scan) {
    struct postgres_dead *dead = dead_of(cc, table);
    if (scan->last != INT64_MAX || dead->count == 0) {
        return false;
    }

    int64_t from = table->has_labels ? STORE_KEY_BEFORE_ROWS : dead->head;
    int64_t behind_loaded = table->first_key + table->rows;

    /* SQL continues a scan directly behind its previous row. That row spares the search for the head, which passes all
     * deleted rows that running transactions have visited. */
    bool head_can_advance = !table->has_labels && dead->head != behind_loaded;
    if (!head_can_advance && scan->first > from) {
        int64_t key;
        store_next(cc->store, table, scan->first - 1, NULL, &key);
        if (key < scan->first) {
            return false;
        }
    }

    int64_t head;
    store_next(cc->store, table, from, NULL, &head);
    dead->head = MIN(head, behind_loaded);
    return scan->first <= head;
}

/* Outside SQL, the order of the rows of a plain read does not matter, because it takes no row locks. */
static inline bool needs_physical_order(const struct txn *txn, const struct current_statement *scan) {
    if (txn->current.part != NULL) {
        return txn->current.part->physical;
    }
    return txn->intent != SEE && is_sequential(txn->current.table, scan);
}

static void begin_scan(struct cc *cc, struct txn *txn, const struct current_statement *scan, int64_t first_key) {
    struct postgres_txn *own = postgres_txn_of(txn);
    leave_page(cc, own);
    own->scan_statement = txn->statement;
    own->scan_last = scan->last;
    own->scanned_to = is_unbounded(cc, txn->current.table, scan) ? INT64_MIN : scan->first;
    if (!needs_physical_order(txn, scan)) {
        return;
    }

    const struct part *part = txn->current.part;
    const void *scan_id = part != NULL ? part->scan : NULL;
    own->page = take_page(cc, own, scan_id);
    txn->current.finds_rows = true;
    bool resumes_paused_scan = part != NULL && part->continues;
    if (resumes_paused_scan) {
        own->scanned_to = own->page->scanned_to;
        return;
    }

    own->page->scan = scan_id;
    own->page->count = own->page->visited = 0;
    own->page->next_key = first_key;
}

/* Returns INT64_MAX after the last row. */
static inline int64_t next_physical_key(struct cc *cc, const struct txn *txn, struct postgres_page *page,
                                        int64_t last) {
    if (page->visited == page->count) {
        read_page(cc, txn, page, last);
    }
    if (page->count == 0) {
        return INT64_MAX;
    }
    return page->rows[page->visited++].key;
}

/* Sets *key to the scan's next key, or to INT64_MAX at its end. */
void postgres_heap_next_row(struct cc *cc, struct txn *txn, int64_t *key) {
    struct postgres_txn *own = postgres_txn_of(txn);
    bool is_new_scan = own->scan_statement != txn->statement;
    if (is_new_scan) {
        struct current_statement scan = current_statement(cc, txn);
        begin_scan(cc, txn, &scan, *key);
    }

    bool is_in_physical_order = own->page != NULL;
    if (is_in_physical_order) {
        *key = next_physical_key(cc, txn, own->page, own->scan_last);
    }
    int64_t reached = *key;
    if (reached > own->scan_last) {
        reached = own->scan_last + 1;
        *key = INT64_MAX;
    }

    /* The read of the next row pays for the dead entries before it. At the end of the scan, no read follows. */
    if (reached > own->scanned_to) {
        const struct postgres_dead *dead = dead_of(cc, txn->current.table);
        uint32_t passed = (uint32_t)(dead_below(dead, reached) - dead_below(dead, own->scanned_to));
        if (*key == INT64_MAX) {
            txn->work.hops += passed;
        } else {
            own->scan_hops += passed;
        }
        own->scanned_to = reached;
    }
}

/* txn.h - one attempt of a transaction, as algorithms see it.
 *
 * An aborted transaction starts again: that is a new attempt in the same struct. Each attempt gets a new `id`, while
 * `age` stays. What must outlive the attempt stores the id, not a pointer. txn_find returns the running attempt with
 * that id, or NULL.
 *
 * States, set by exec only:
 *   IDLE    -> ACTIVE   begin
 *   ACTIVE <-> WAITING  a call returned CC_WAIT; the wait ends
 *   ACTIVE  -> SEALED   prepare returned CC_OK
 *   SEALED  -> IDLE     commit and release
 *   ACTIVE or WAITING -> IDLE   abort
 * Only an ACTIVE or WAITING transaction can be doomed.
 *
 * `rows` lists the rows that the attempt has accessed, in order of first access. `writes` lists what it has written, in
 * order of writing. */
#ifndef CCSIM_CORE_KIT_TXN_TXN_H
#define CCSIM_CORE_KIT_TXN_TXN_H

#include <stdint.h>

#include "sim/core/base/condition.h"
#include "sim/core/base/memory.h"
#include "sim/core/kit/txn/txn_locks.h"
#include "sim/core/kit/txn/txn_search.h"
#include "sim/core/kit/txn/txn_snapshot.h"
#include "sim/core/store/awaited.h"
#include "sim/core/store/level.h"
#include "sim/core/store/place.h"
#include "sim/core/store/reason.h"
#include "sim/core/store/store.h"

enum txn_state { TXN_IDLE, TXN_ACTIVE, TXN_WAITING, TXN_SEALED };

struct cc;

/* Whether the read of a row already granted what claim would ask for (see cc.h). CLAIMED_ALONE: in addition, no other
 * transaction looks at the record before the attempt ends, if all run at the algorithm's own level. */
enum claimed { CLAIMED_NOT, CLAIMED, CLAIMED_ALONE };

/* What one attempt knows of a row. Keep its number, not a pointer: the array moves when a row is added. */
struct row {
    struct record *record;
    struct table *table;
    int64_t key;
    struct version *own; /* the newest version that the attempt wrote, or NULL */
    union {
        struct lock *lock;       /* the lock on the record (lock.h), or NULL */
        struct age_entry *entry; /* its entry in the record's list (age_lock.h), or NULL */
    };
    union {
        uint64_t spare;   /* free for an algorithm that locks no gaps */
        struct lock *gap; /* the lock on the gap before it, or NULL */
    };
    union {
        uint64_t mark; /* free for the algorithm: a stamp, an index */
        struct {
            uint32_t lock_order, lock_statements; /* if its lock is thin: when it was taken */
        };
    };
    uint32_t read_statement; /* the first statement that read it, 0: none */
    uint8_t note;            /* free for the algorithm: flags */
    bool visited;            /* the first access has been charged */
    bool kept;               /* an insert failed on this duplicate key, which still counts as a read */
    uint8_t claimed;         /* enum claimed, set by cc_ops.read */
};
static_assert(sizeof(void *) != 8 || sizeof(struct row) == 64, "a row fills one cache line");

/* Compares two rows by table, and then by key. */
static inline bool row_comes_before(const struct row *row, const struct row *other) {
    if (row->table != other->table) {
        return row->table->index < other->table->index;
    }
    return row->key < other->key;
}

/* One write of an attempt. `row`, `statement` and the write_* functions below are always valid. */
struct write {
    struct version *version; /* never NULL, unless the algorithm sets cc_ops.ignores_versions */
    union {
        struct version *before; /* the attempt's previous version of the row, or NULL */
        int64_t after;          /* private: the new value of a write that has no version (store/settled.h) */
    };
    uint32_t row;       /* index in `rows` */
    uint32_t statement; /* the statement that wrote it */
};

/* Space for the first rows and writes. Most attempts need no more. */
enum { TXN_FEW = 16 };
struct txn_few {
    struct row rows[TXN_FEW];
    struct write writes[TXN_FEW];
};

/* A scanned range. `stamp` is that of the latest commit when the statement began. */
struct scan {
    struct table *table;
    int64_t first, last;
    struct condition condition;
    uint64_t stamp;
    uint32_t statement;
};

/* The algorithm counts its work here. Exec charges it as time (cost.cpu_lock, cpu_detect, cpu_validate, cpu_hop) and
 * sets it back to 0. */
struct work {
    uint32_t locks, searched, validated, hops;
};

/* What the program declared at its begin. */
struct txn_declared {
    /* A read-only transaction reads data of this age, which a replica may serve; 0: it reads current data. */
    int64_t staleness_ns;
    bool read_only;  /* the transaction writes nothing */
    bool deferrable; /* the transaction can wait for a safe snapshot (ssi) */
    bool immediate;  /* BEGIN IMMEDIATE (SQLite) */
    bool snapshot;   /* START TRANSACTION WITH CONSISTENT SNAPSHOT (InnoDB) */
    bool deferred;   /* BEGIN DEFERRED, or a statement without BEGIN (SQLite) */
};

/* The current statement. Exec sets this before it calls cc_ops.statement. */
struct txn_current {
    struct table *table;
    bool plain;          /* the statement reads or increments one row by key, without a condition or a locking clause */
    bool continues;      /* this is a later part of an SQL statement, and keeps that statement's snapshot */
    bool finds_rows;     /* the engine sets it if its next_row needs no key from the walker (sim/core/cc/engine.h) */
    uint32_t first_part; /* in statement_end: the number of the first part that ends with this call; otherwise 0 */
    struct part *part;   /* the current step of an SQL statement (sim/core/store/part.h), or NULL */
};

/* Fields are ordered by how often they are used. Those of every access come last, next to the walker's own
 * (exec/actor.h), so that an access touches few cache lines. */
struct txn {
    uint64_t age;          /* order of first begin, kept over restarts; smaller is older */
    uint32_t back_to;      /* partial rollback: the first statement to undo; 0: none */
    uint32_t backs;        /* partial rollbacks of this attempt */
    struct family *family; /* NULL with one site (family.h) */
    struct txn *sibling;   /* the next branch of the family */
    uint32_t site;
    uint32_t attempts; /* how often the transaction has begun, this attempt included */
    struct txn_declared declared;
    const int64_t *lock_timeout_ns; /* the transaction's own timeout, or NULL. Read it with txn_lock_timeout_ns */
    uint8_t asked; /* enum level: the requested level. A product may promise another (sim/core/cc/product.h) */
    struct txn_search search;
    struct txn *wait_next, *wait_previous; /* all waiting transactions, in order of wait start */
    struct awaited awaited;                /* set by txn_name_wait, and cleared when the wait ends */
    struct txn_predicates predicates;
    VECTOR(struct scan) scans; /* the scanned ranges, oldest first */
    struct txn_few *few;       /* the initial storage of `rows` and `writes`, or NULL */
    uint32_t *row_index;       /* hash index of `rows`, once there are many */
    uint32_t indexed;       /* the rows from this number on are not in row_index: they are of one table, in key order */
    struct by_table tables; /* the algorithm's data for each table, zeroed at each begin */
    struct txn_snapshot snapshot;
    struct txn_current current;
    /* The following fields are used by some row accesses. */
    alignas(MEMORY_LINE) uint64_t id; /* the id of the attempt (base/attempt_id.h); never reused */
    uint32_t slot;                    /* the transaction's slot in the agenda of events */
    uint32_t row_index_size;
    struct work work;
    void *tail; /* cc_ops.txn_size bytes for the algorithm, zeroed at each begin */
    /* The fields from locks.taken on are used by every row access. */
    struct txn_locks locks;
    uint8_t state; /* enum txn_state */
    bool doomed;
    uint8_t reason;      /* enum reason: why it was refused or doomed */
    uint8_t level;       /* enum level: the isolation level at which it runs */
    uint8_t intent;      /* enum intent of the current statement; set by exec */
    bool in_statement;   /* set by exec */
    bool ends_silently;  /* statement_end is called only for failed statements; set by exec */
    bool last_lock;      /* the program declares that no later statement needs a new lock; set by exec */
    bool footprint_lost; /* a statement failed, so what the program declared no longer holds */
    bool has_sparse;     /* some row may have a sparse key (store.h) */
    bool has_notes;      /* some writes may have no version (store/settled.h) */
    uint8_t found;       /* index of the row found last, while there are few */
    uint32_t statement;  /* number of the current statement, from 1 */
    uint64_t row_filter; /* a row is certainly not in `rows` if its bit txn_filter_place(row) is 0 */
    struct {
        struct row *items;
        uint32_t count, capacity;
    } rows;
    struct {
        struct write *items;
        uint32_t count, capacity;
    } writes;
};
static_assert(sizeof(void *) != 8 || sizeof(struct txn) == offsetof(struct txn, locks.taken) + MEMORY_LINE,
              "every access touches one cache line");

/* For statement_end: the number of the first statement or part that ends. */
static inline uint32_t txn_first_ending(const struct txn *txn) {
    return txn->current.first_part != 0 ? txn->current.first_part : txn->statement;
}

/* The transaction's own lock timeout, or else the algorithm's. An algorithm with an option lock_timeout or busy_timeout
 * must pass the option through this function. */
static inline int64_t txn_lock_timeout_ns(const struct txn *txn, int64_t option_ns) {
    return txn->lock_timeout_ns != NULL ? *txn->lock_timeout_ns : option_ns;
}

static inline uint32_t txn_lock_count(const struct txn *txn) { return txn->locks.taken - txn->locks.returned; }

static inline uint32_t txn_row_number(const struct txn *txn, const struct row *row) {
    return (uint32_t)(row - txn->rows.items);
}

/* The bit of row_filter that stands for a row. Rows may share a bit. */
static inline unsigned txn_filter_place(const struct table *table, int64_t key) {
    return (unsigned)(((uint64_t)key + (uint64_t)(unsigned)table->index) % 64);
}
static inline bool txn_may_have_met(const struct txn *txn, const struct table *table, int64_t key) {
    return (txn->row_filter >> txn_filter_place(table, key) & 1) != 0;
}

/* The entry for a key in `rows`, or NULL. */
struct row *txn_search_row(struct txn *txn, const struct table *table, int64_t key);
static inline struct row *txn_find_row(struct txn *txn, const struct table *table, int64_t key) {
    return txn_may_have_met(txn, table, key) ? txn_search_row(txn, table, key) : NULL;
}

/* Gives an unused txn the space for its first rows and writes. `few` must outlive it. */
void txn_settle(struct txn *txn, struct txn_few *few);
void txn_grow_rows(struct txn *txn);
void txn_grow_writes(struct txn *txn);

/* With more rows than this, a hash index is kept. */
enum { TXN_INDEX_FROM = 24 };
void txn_index_last(struct txn *txn);

/* Whether txn_add_new can be called. Needs txn_settle. */
static inline bool txn_has_room(const struct txn *txn) {
    if (txn->rows.count < TXN_FEW) {
        return true;
    }
    return txn->rows.count < txn->rows.capacity && txn->rows.count < TXN_INDEX_FROM;
}

/* The usual case, for speed: adds a row with a dense key that is not in `rows` yet. Needs txn_has_room. */
static inline struct row *txn_add_new(struct txn *txn, struct table *table, int64_t key) {
    txn->row_filter |= UINT64_C(1) << txn_filter_place(table, key);
    struct row *row = &txn->rows.items[txn->rows.count++];
    *row = (struct row){.record = store_meet(table, key), .table = table, .key = key};
    return row;
}

/* Adds a row that is not in `rows` yet. */
static inline struct row *txn_add_row(struct txn *txn, struct table *table, int64_t key, struct record *record) {
    if (txn->rows.count == txn->rows.capacity) {
        txn_grow_rows(txn);
    }

    struct row *row = &txn->rows.items[txn->rows.count++];
    *row = (struct row){.record = record, .table = table, .key = key};
    if (txn->rows.count > TXN_INDEX_FROM) {
        txn_index_last(txn);
    }
    return row;
}

/* The entry for a key. Adds it at the first access, and pins its record if the key is sparse. */
static inline struct row *txn_row(struct txn *txn, struct store *store, struct table *table, int64_t key) {
    struct row *met = txn_find_row(txn, table, key);
    if (met != NULL) {
        return met;
    }

    txn->row_filter |= UINT64_C(1) << txn_filter_place(table, key);
    struct record *record = NULL;
    if (table_is_dense(table, key)) {
        record = store_meet(table, key);
    } else {
        record = store_record_sparse(store, table, key);
        txn->has_sparse = true;
    }
    return txn_add_row(txn, table, key, record);
}
/* The entry for the end of the table (key INT64_MAX), which bounds the last gap. */
struct row *txn_row_of_end(struct txn *txn, struct table *table);

/* Like store_next, but finds only the records at the transaction's site. */
static inline struct record *txn_next_record(const struct txn *txn, struct store *store, struct table *table,
                                             int64_t key, bool (*is_bound)(const struct record *), int64_t *found) {
    if (table->sites == 0) {
        return store_next(store, table, key, is_bound, found);
    }
    return place_next(store, table, txn->site, key, is_bound, found);
}

/* The row of write number `index`. */
static inline struct row *txn_written_row(const struct txn *txn, size_t index) {
    const struct write *write = &txn->writes.items[index];
    return &txn->rows.items[write->row];
}

/* Adds a write for the caller to fill in. */
static inline struct write *txn_add_write(struct txn *txn) {
    if (txn->writes.count == txn->writes.capacity) {
        txn_grow_writes(txn);
    }
    return &txn->writes.items[txn->writes.count++];
}

/* Creates a new version of `row` and adds it to `writes`. Links it above `base`; without `base` it stays private. */
ALWAYS_INLINE void txn_write(struct txn *txn, struct store *store, struct row *row, struct version *base, int64_t value,
                             bool absent) {
    if (base == &store->seen) {
        base = store_newest(store, row->table, row->key, row->record);
    }

    struct version *version = store_new_version(store, txn->id, txn->statement, value, absent);
    if (base != NULL) {
        store_link(store, row->record, version, base);
    }

    *txn_add_write(txn) = (struct write){
        .version = version, .before = row->own, .row = txn_row_number(txn, row), .statement = txn->statement};
    row->own = version;
}

/* Adds a write that only notes its new value and has no version (store/settled.h). Use txn_update, which checks the
 * conditions. */
static inline void txn_note_write(struct txn *txn, uint32_t row, int64_t after) {
    struct write *write = txn_add_write(txn);
    write->version = NULL;
    write->after = after;
    write->row = row;
    write->statement = txn->statement;
    txn->has_notes = true;
}

/* Creates the missing version of each write that txn_note_write has added. */
void txn_write_notes(struct txn *txn, struct store *store);

/* Whether an update of the row needs no version (store/settled.h). */
ALWAYS_INLINE bool txn_can_note_write(const struct txn *txn, const struct store *store, const struct row *row) {
    if (row->claimed != CLAIMED_ALONE || !store->settles || row->own != NULL) {
        return false;
    }
    return !txn->has_sparse || table_is_dense(row->table, row->key);
}

/* Like txn_write, for an update of a row that exists, by a statement that accesses only this row. Omits the version if
 * the store allows it. */
ALWAYS_INLINE void txn_update(struct txn *txn, struct store *store, uint32_t number, struct version *base,
                              int64_t value) {
    struct row *row = &txn->rows.items[number];
    if (txn_can_note_write(txn, store, row)) {
        txn_note_write(txn, number, value);
    } else {
        txn_write(txn, store, row, base, value, /* absent */ false);
    }
}

/* Prepares for a statement that may access rows which the attempt has already written. */
static inline void txn_begin_statement(struct txn *txn, struct store *store) {
    if (txn->has_notes) {
        txn_write_notes(txn, store);
    }
}

/* The value that was written; 0 for a delete. */
static inline int64_t write_value(const struct write *write) {
    return write->version != NULL ? write->version->value : write->after;
}
static inline bool write_deletes(const struct write *write) { return write->version != NULL && write->version->absent; }

/* Whether `write` is the attempt's last write of its row. */
static inline bool write_is_last(const struct row *row, const struct write *write) {
    return row->own == write->version;
}

/* The version directly below a write that is not private. The result is valid until the next read. */
static inline const struct version *write_base(struct store *store, const struct row *row, const struct write *write) {
    return write->version != NULL ? write->version->older : store_see(store, row->table, row->key, row->record);
}

/* Whether the write is the newest state of its row and changes the value of `base`, a committed row that exists. */
static inline bool write_is_simple_update(const struct row *row, const struct write *write,
                                          const struct version *base) {
    const struct version *own = write->version;
    if (own == NULL) {
        return true;
    }
    return row->record->newest == own && version_is_live(base) && !own->absent;
}

/* The nearest committed version above a write, or NULL. */
static inline const struct version *write_committed_above(const struct row *row, const struct write *write) {
    return write->version != NULL ? store_committed_above(row->record, write->version) : NULL;
}

/* Unlinks and frees the versions written by statement `mark` and later ones, newest first. */
void txn_undo(struct txn *txn, struct store *store, uint32_t mark, bool private_writes);

/* Commits the writes with a new stamp. Before that, it links private versions above the newest committed ones and
 * reports the writes to the certifier. */
void txn_publish(struct txn *txn, struct store *store, bool private_writes);

/* Clears the rows and writes at the end of an attempt. */
void txn_clear(struct txn *txn, struct store *store);
void txn_free(struct txn *txn);

#endif

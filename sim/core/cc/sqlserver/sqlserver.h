/* sqlserver.h - private declarations of sqlserver.c and its parts.
 *
 * `number` is an index in txn->rows. A lock request may add entries, which moves that array. */
#ifndef CCSIM_CORE_CC_SQLSERVER_SQLSERVER_H
#define CCSIM_CORE_CC_SQLSERVER_SQLSERVER_H

#include "sim/core/cc/cc.h"
#include "sim/core/kit/lock/deadlock_monitor.h"
#include "sim/core/kit/locking/granule.h"

enum { SQLSERVER_MONITOR = DETECT_AFTER + 1 }; /* the last choice of `detect` */

struct sqlserver_options {
    struct option_call detect;
    int read_only_priority;
    int64_t lock_timeout_ns;
    int64_t escalation, escalation_retry;
    int64_t version_cleanup_ns;
    bool read_committed_snapshot;
    int level;
};

struct sqlserver {
    struct deadlock_options deadlock;
    struct deadlock_monitor monitor;
    struct txn *live; /* the running transactions, newest first */
    bool has_rcsi;    /* READ_COMMITTED_SNAPSHOT is on */
    bool has_ranges;  /* a key-range lock has been taken in this run */
    int64_t cleanup_due_ns;
    uint32_t table_lockers[STORE_TABLES_MAX]; /* running transactions that have requested a lock on the whole table */
    struct granules granules;
};

enum { SQLSERVER_SET_TABLES = 64 };

/* Sets of 64 tables, with one bit for each. */
struct sqlserver_sets {
    uint64_t with_is, with_ix, with_s, with_x; /* the transaction's lock on the table covers this mode */
    uint64_t lasting;                          /* the lock on the table is held to the end of the transaction */
    uint64_t requested;                        /* the transaction is counted in table_lockers */
};

struct sqlserver_txn {
    struct sqlserver_sets sets; /* the locks on the first 64 tables. txn->tables has those on later tables */
    struct txn *next, *previous;
    /* The current statement. */
    uint64_t stamp;           /* the statement's snapshot, with READ_COMMITTED_SNAPSHOT */
    int64_t until_escalation; /* further row locks until the statement tries to lock the table */
    uint32_t range_row;       /* index in txn->rows of the key whose range a scan has requested last */
    bool inserts, holds_range, uses_index, timed_out;
};

static inline const struct sqlserver_options *sqlserver_options_of(const struct cc *cc) { return cc->options; }
static inline struct sqlserver *sqlserver_of(const struct cc *cc) { return cc->state; }
static inline struct sqlserver_txn *sqlserver_txn_of(const struct txn *txn) { return txn->tail; }
static inline uint64_t sqlserver_bit(const struct table *table) {
    return UINT64_C(1) << ((unsigned)table->index % SQLSERVER_SET_TABLES);
}
ALWAYS_INLINE struct sqlserver_sets *sqlserver_sets_of(struct txn *txn, const struct table *table) {
    if (table->index < SQLSERVER_SET_TABLES) {
        return &sqlserver_txn_of(txn)->sets;
    }
    return by_table_at(&txn->tables, table->index / SQLSERVER_SET_TABLES - 1, sizeof(struct sqlserver_sets));
}

/* ---- sqlserver_keys.c ---- */

/* Requests one lock on a key or a table, and applies LOCK_TIMEOUT and the deadlock detection to the wait. */
enum cc_status sqlserver_request(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                 enum patience patience);
void sqlserver_timer(struct cc *cc, struct txn *txn, int tag);
/* Locks a key, unless the transaction's table lock covers it. */
enum cc_status sqlserver_lock_key(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                  enum patience patience);
/* RangeS-S or RangeS-U: locks a key and the gap before it. */
enum cc_status sqlserver_lock_range(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                    enum patience patience);
/* Locks the key if the index contains it, and otherwise the range in which it would be. */
enum cc_status sqlserver_lock_key_or_range(struct cc *cc, struct txn *txn, uint32_t number, enum lock_mode mode,
                                           enum patience patience);
/* The locks of an insert: the test RangeI-N on the next key, and X on the new key. */
enum cc_status sqlserver_lock_new_key(struct cc *cc, struct txn *txn, uint32_t number, enum patience patience);
/* Restores the lock on an unchanged row to what it was before the current statement. */
void sqlserver_unlock_key(struct cc *cc, struct txn *txn, struct row *row);
void sqlserver_rollback(struct cc *cc, struct txn *txn, uint32_t mark);

/* ---- sqlserver_tables.c ---- */

enum cc_status sqlserver_begin(struct cc *cc, struct txn *txn);
/* Takes the intention lock on the table that a key lock in `mode` needs. */
enum cc_status sqlserver_lock_intention(struct cc *cc, struct txn *txn, const struct table *table, enum lock_mode mode,
                                        enum patience patience);
/* Tries to replace all locks of the transaction in the table by one. Never waits. */
void sqlserver_escalate(struct cc *cc, struct txn *txn, const struct table *table);
enum cc_status sqlserver_lock_table(struct cc *cc, struct txn *txn, struct table *table, enum table_mode mode);
/* Releases the IS locks of a read at READ COMMITTED. */
void sqlserver_statement_end(struct cc *cc, struct txn *txn, bool failed);
void sqlserver_release(struct cc *cc, struct txn *txn);
void sqlserver_each_lock(struct cc *cc, const struct txn *txn, engine_show *show, void *context);

#endif

/* timestamp.h - common code of timestamp ordering: waits for uncommitted writers, and the stamps that reads leave.
 *
 * A transaction's timestamp is the id of its attempt. Ids grow in order of begin, and each restart gets a new one.
 * The write stamp of a version is its writer's id. Reads leave a stamp in the record's tail. Scans also stamp the
 * gap before the record.
 *
 * Invariants
 *  1. A transaction waits only for an older one, so there are no deadlocks.
 *  2. A stamp affects only older transactions. The stamps of an absent row are cleared when all live transactions
 *     are younger, so that the store can free its record. Until then the row is in the queue `stale`.
 *  3. A record with a gap stamp keeps bounding that gap, so the stamps of two gaps never need merging. */
#ifndef CCSIM_CORE_KIT_VERSION_TIMESTAMP_H
#define CCSIM_CORE_KIT_VERSION_TIMESTAMP_H

#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/txn/instance.h"

/* A row whose stamps can be cleared when all live transactions are younger than `id`. */
struct timestamp_stale {
    struct table *table;
    int64_t key;
    uint64_t id;
};

/* The instance's state must begin with this struct. */
struct timestamp_state {
    VECTOR(struct timestamp_stale) stale;
    size_t first; /* index of the queue's head in `stale` */
};

/* The transaction's tail must begin with this struct. */
struct timestamp_txn {
    struct txn *waits_for, *first_waiter;
    struct txn *next, *previous; /* in the list of waiters of `waits_for` */
};

/* The record's tail. */
struct timestamp_mark {
    uint64_t read;   /* highest timestamp that read the row */
    uint64_t gap;    /* highest timestamp that scanned the gap before the row */
    uint64_t erased; /* timestamp of the row's deletion, for when no version records it */
};

static inline struct timestamp_mark *timestamp_mark_of(struct record *record) {
    return (struct timestamp_mark *)record_tail(record);
}
static inline uint64_t timestamp_max(uint64_t a, uint64_t b) { return a > b ? a : b; }

/* Aborts `txn`, because the attempt `younger` has already used the row. */
static inline enum cc_status timestamp_refuse(const struct cc *cc, struct txn *txn, uint64_t younger,
                                              enum cause_kind use, const struct row *row) {
    txn_explain(cc, txn, younger, use, row);
    return txn_refuse(txn, REASON_TS_LATE);
}

/* For cc_ops.begin. */
enum cc_status timestamp_begin(struct cc *cc, struct txn *txn);
/* For cc_ops.stop. */
void timestamp_stop(struct cc *cc);

/* Makes `txn` wait for the older writer of the uncommitted `version`. Returns CC_WAIT, CC_ERROR or CC_SKIP,
 * according to `patience`. */
enum cc_status timestamp_wait(struct cc *cc, struct txn *txn, const struct version *version, enum patience patience);
/* Makes `txn` wait for a writer of any age, so the caller must detect deadlocks. Returns CC_WAIT. */
enum cc_status timestamp_wait_for(struct txn *txn, struct txn *writer);
/* Removes `txn` from the waiters of its writer, if it waits. */
void timestamp_stop_waiting(struct txn *txn);
/* Wakes all transactions that wait for `txn`. */
void timestamp_wake(struct cc *cc, struct txn *txn);
/* Call at abort, and at commit after publishing. Ends the transaction's wait, wakes its waiters and clears obsolete
 * stamps. */
void timestamp_end(struct cc *cc, struct txn *txn);

/* cc_ops.range: a scan leaves its stamp on the gap. */
enum cc_status timestamp_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                               enum patience patience);
/* For an insert of `row`: aborts if a younger transaction has scanned the key's gap. Otherwise both halves of the
 * gap keep its stamp. Pass the algorithm's cc_ops.bounds_gap. */
enum cc_status timestamp_enter_gap(struct cc *cc, struct txn *txn, struct row *row,
                                   bool (*bounds_gap)(const struct record *));

void timestamp_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

/* For cc_ops. A rollback wakes the transaction's waiters, because the version that they wait for may be gone. */
void timestamp_rollback(struct cc *cc, struct txn *txn, uint32_t mark);

#endif

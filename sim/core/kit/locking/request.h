/* request.h - locks that a transaction requests all at once, before its first statement (hstore, vll, calvin).
 *
 * Transactions form one sequence, in order of arrival. Each makes all its requests in one instant, so it can stand in many
 * queues. It starts when no earlier transaction has a conflicting request, and then never waits again.
 *
 *   NEW -> JOINED                  request_join
 *   JOINED -> BLOCKED or STARTED   request_footprint, or request_exclusive and request_finish
 *   BLOCKED -> STARTED             request_leave of an earlier transaction, or request_run
 *
 * A row has a queue of requests. A range has none: it covers all its keys, present or absent, and its transaction is
 * compared with the other transactions. A transaction watches the latest earlier one with such a conflict. When that
 * one leaves, the search continues towards the front. So each pair is compared at most once.
 *
 * Invariants
 *  1. Transactions make their requests in the order of the sequence. They wait only for earlier ones: no deadlock.
 *  2. The granted requests of a queue are at its front: one exclusive request, or shared ones.
 *
 * cc->state begins with a struct request_table, and txn->tail with a struct requester. The tail of a record is a struct
 * request_queue. */
#ifndef CCSIM_CORE_KIT_LOCKING_REQUEST_H
#define CCSIM_CORE_KIT_LOCKING_REQUEST_H

#include "sim/core/kit/txn/instance.h"

struct request_queue {
    struct request *last;
};

enum request_stage { REQUEST_NEW, REQUEST_JOINED, REQUEST_BLOCKED, REQUEST_STARTED };

/* The lists that can hold a transaction: the sequence, its members with ranges, and the watchers of one member. */
enum request_link { REQUEST_ALL, REQUEST_RANGED, REQUEST_WATCHERS, REQUEST_LINKS };
struct requester_list {
    struct requester *first, *last;
};

struct requester {
    struct txn *txn;
    enum request_stage stage;
    bool has_ranges;
    size_t missing;               /* requests that are not granted */
    struct request *first, *last; /* rows and ranges are sorted by table and key */
    struct requester *watched;
    struct requester_list watchers;
    uint64_t listing; /* the last call of request_blockers that listed this transaction */
    struct requester *earlier[REQUEST_LINKS], *later[REQUEST_LINKS];
};

struct request_table {
    struct pool requests;
    struct requester_list all, ranged;
    struct requester *joined; /* the first transaction that has made no requests yet, or NULL */
    int64_t blocked, started; /* the number of transactions in these stages */
    uint64_t listings;        /* calls of request_blockers */
    bool stays_blocked;       /* only request_run starts a blocked transaction */
};

static inline struct requester *requester_of(const struct txn *txn) { return txn->tail; }

/* The result of cc_ops.begin. */
static inline enum cc_status request_status(const struct txn *txn) {
    return requester_of(txn)->stage == REQUEST_STARTED ? CC_OK : CC_WAIT;
}

/* Appends the transaction to the sequence. Returns false if it has joined before, as in a repeated begin. */
bool request_join(struct cc *cc, struct txn *txn);

/* Requests the declared rows and ranges, and calls request_finish. Reads are shared, and other uses exclusive. A
 * program without a footprint requests all keys of all tables. `txn` must be that of request_table.joined. */
void request_footprint(struct cc *cc, struct txn *txn);

/* Enters the queue of a partition. A repeated request has no effect. Do not mix it with request_footprint.
 * A wait in the queue has no row, because any row of the partition would block as well. */
void request_exclusive(struct cc *cc, struct txn *txn, struct request_queue *queue);
/* Ends the transaction's requests, and starts it if all are granted. */
void request_finish(struct cc *cc, struct txn *txn);

/* Starts a blocked transaction that has no conflict left. */
void request_run(struct cc *cc, struct txn *txn);

/* ---- Functions for cc_ops ---- */

void request_start(struct cc *cc);
void request_stop(struct cc *cc);
enum cc_status request_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent, enum patience patience,
                            struct version **seen);
enum cc_status request_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                             enum patience patience, struct version **base);
/* Removes the transaction and its requests, in any stage. */
void request_leave(struct cc *cc, struct txn *txn);
/* Publishes the writes, and calls request_leave. */
void request_commit(struct cc *cc, struct txn *txn);
/* The earlier transactions with a conflicting request. */
void request_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif

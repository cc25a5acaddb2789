/* lockpoint.h - two-phase locking that releases locks early. The growing phase ends at the lock point, when the
 * transaction has acquired its last lock.
 *
 * The lock point is the successful end of the statement with txn->last_lock, or prepare at the latest. From then on,
 * locks are released after each statement and after each rollback to a savepoint. A lock stays if its row will be
 * used again (harness.uses_again), or if the row was written and `keeps_writes` is set. An X lock on an unwritten
 * row is treated as a read lock.
 *
 * Invariants
 *  1. No lock is requested after the lock point. So the order of the lock points is a serial order, even if the
 *     order of the commits is not.
 *  2. A transaction never waits for a lock after its lock point.
 *
 * The instance's state must begin with struct lockpoint, and the transaction's tail with struct lockpoint_txn. */
#ifndef CCSIM_CORE_KIT_LOCKING_LOCKPOINT_H
#define CCSIM_CORE_KIT_LOCKING_LOCKPOINT_H

#include "sim/core/kit/lock/deadlock.h"
#include "sim/core/kit/locking/locking.h"

struct lockpoint {
    struct locking locking;
    bool keeps_writes; /* X locks on written rows are held to the end */
};
struct lockpoint_txn {
    bool declared; /* the program has declared that it needs no more locks */
    bool reached;
};
/* The algorithm's options must begin with this struct. */
struct lockpoint_options {
    struct deadlock_options deadlock;
    int phantoms;
};

/* The rows of an option table for struct lockpoint_options. */
#define LOCKPOINT_OPTIONS                                             \
    DEADLOCK_OPTIONS(struct lockpoint_options, deadlock, "youngest"), \
        LOCKING_OPTION_PHANTOMS(struct lockpoint_options, phantoms)

/* For cc_ops.start. Conflicting requests wait, and deadlocks are detected. */
void lockpoint_start(struct cc *cc, bool keeps_writes);

enum cc_status lockpoint_range(struct cc *cc, struct txn *txn, const struct range *range, enum intent intent,
                               enum patience patience);
enum cc_status lockpoint_read(struct cc *cc, struct txn *txn, struct row *row, enum intent intent,
                              enum patience patience, struct version **seen);
/* The first part of a claim: the lock on the row. */
enum cc_status lockpoint_take(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                              enum patience patience);
enum cc_status lockpoint_claim(struct cc *cc, struct txn *txn, struct row *row, enum change change,
                               enum patience patience, struct version **base);
void lockpoint_statement_end(struct cc *cc, struct txn *txn, bool failed);
void lockpoint_rollback(struct cc *cc, struct txn *txn, uint32_t mark);
/* Fits cc_ops.prepare. It always returns CC_OK, so its type lets a caller ignore the result. */
unsigned lockpoint_prepare(struct cc *cc, struct txn *txn);
void lockpoint_timer(struct cc *cc, struct txn *txn, int tag);

/* The fields of cc_ops that all algorithms with a lock point share. */
#define LOCKPOINT_OPS                                                                                               \
    .levels = 1u << LEVEL_SER, .level = LEVEL_SER, .record_size = sizeof(struct lock_head), .begin = locking_begin, \
    .range = lockpoint_range, .release = locking_release, .timer = lockpoint_timer, .vanished = lock_forget_row

#endif

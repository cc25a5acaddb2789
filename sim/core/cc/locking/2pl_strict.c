/* 2pl-strict - strict two-phase locking: releases read locks from the lock point on, write locks at the end.
 *
 * Works like `2pl` up to the lock point. From then on, a transaction releases each S, U and gap lock after its last
 * use. X locks stay until the deferred writes are done. So no transaction sees uncommitted data, and aborts do not
 * cascade. An X lock on a row that was not written counts as a read lock.
 *
 * Invariants: see sim/core/kit/locking/lockpoint.h and sim/core/kit/lock/lock.h. The serial order is the order of the lock points. It can differ
 * from the commit order: a reader may commit after the transaction that overwrote the row.
 * Paper: Bernstein, Hadzilacos, Goodman, "Concurrency control and recovery in database systems" (1987), section 3.2.
 * Differs from the paper: next-key locks protect ranges. The lock point is at prepare, unless the program declares
 * an earlier one. */
#include "sim/core/cc/cc.h"
#include "sim/core/kit/locking/lockpoint.h"

static const struct option options[] = {LOCKPOINT_OPTIONS};
static const struct option_table table = OPTION_TABLE(options, struct lockpoint_options);

static void start(struct cc *cc) {
    const bool keeps_writes = true;
    lockpoint_start(cc, keeps_writes);
}

const struct cc_ops cc_2pl_strict = {
    .name = "2pl-strict",
    .family = CC_FAMILY_LOCKING,
    .summary = "two-phase locking: may release read locks once it has all its locks, and keeps write locks to the end",
    .paper = "Bernstein, Hadzilacos, Goodman 1987",
    .options = &table,
    .state_size = sizeof(struct lockpoint),
    .txn_size = sizeof(struct lockpoint_txn),
    .start = start,
    .stop = locking_stop,
    .read = lockpoint_read,
    .claim = lockpoint_claim,
    .statement_end = lockpoint_statement_end,
    .rollback = lockpoint_rollback,
    .prepare = lockpoint_prepare,
    .commit = locking_commit,
    .abort = locking_abort,
    .blockers = locking_blockers,
    LOCKPOINT_OPS,
};

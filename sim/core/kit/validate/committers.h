/* committers.h - the transactions that have passed a backward validation, but have not installed their writes yet.
 *
 * A transaction is a committer while it flushes the log. A validation cannot see its writes in the store, so it must
 * also look at the committers. It can wait for them in one of two ways, and a run uses only one:
 *   committers_await_writers   waits while a committer writes one of the transaction's rows
 *   committers_await_turn      waits in a FIFO queue for all earlier transactions, so there is at most one committer
 *
 * The algorithm's state is a struct roster. It lists the committers, and behind them the queue.
 *
 * Invariants: the committers' write sets are disjoint, so they can be installed in any order. Committers never wait. */
#ifndef CCSIM_CORE_KIT_VALIDATE_COMMITTERS_H
#define CCSIM_CORE_KIT_VALIDATE_COMMITTERS_H

#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/txn/instance.h"
#include "sim/core/kit/txn/roster.h"

/* These two are txn->tail and the tail of a record. */
struct committers_txn {
    struct roster_link link;
    struct txn *awaited; /* the writer that this transaction waits for, or NULL */
    bool is_listed, is_awaited;
};
struct committers_head {
    struct txn *writer; /* the committer that writes the record, or NULL */
};

struct committers_conflict {
    struct txn *writer; /* NULL if there is no conflict */
    const struct row *row;
    enum cause_scope scope;
};
/* Finds a committer that writes a row that `txn` has read, scanned or written. */
struct committers_conflict committers_find_conflict(const struct cc *cc, struct txn *txn);

/* Both return CC_WAIT, or CC_OK if the transaction can be validated now. */
enum cc_status committers_await_writers(struct cc *cc, struct txn *txn);
enum cc_status committers_await_turn(struct cc *cc, struct txn *txn);

/* Makes the transaction a committer. It must have no conflict. */
void committers_join(struct cc *cc, struct txn *txn);

/* For cc_ops. The commit installs the writes. */
void committers_commit(struct cc *cc, struct txn *txn);
void committers_abort(struct cc *cc, struct txn *txn);
void committers_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif

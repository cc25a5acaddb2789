/* committers.h - the transactions that have passed a backward validation, but have not installed their writes yet.
 *
 * A transaction is a committer while it flushes the log. A validation cannot see its writes in the store, so it must
 * also look at the committers. The algorithm's state, transaction tail and record tail are the structs of active.h.
 * Only committers join its roster, and active_await waits for one of them.
 *
 * Invariant: the committers' write sets are disjoint, so they can be installed in any order. */
#ifndef CCSIM_CORE_KIT_VALIDATE_COMMITTERS_H
#define CCSIM_CORE_KIT_VALIDATE_COMMITTERS_H

#include "sim/core/kit/txn/cause.h"
#include "sim/core/kit/validate/active.h"

struct committers_conflict {
    struct txn *writer; /* NULL if there is no conflict */
    const struct row *row;
    enum cause_scope scope;
};

/* Returns NULL if there is no committer. */
struct txn *committers_first(const struct cc *cc);
/* Finds a committer that writes a row that `txn` has read, scanned or written. */
struct committers_conflict committers_find_conflict(const struct cc *cc, struct txn *txn);
/* The transaction must have no such conflict. */
void committers_join(struct cc *cc, struct txn *txn);
/* For cc_ops.commit: installs the writes, wakes the waiters and closes the snapshot. */
void committers_commit(struct cc *cc, struct txn *txn);

#endif

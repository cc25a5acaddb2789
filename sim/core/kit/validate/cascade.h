/* cascade.h - dependencies on uncommitted data, and cascading aborts.
 *
 * A transaction that reads or overwrites an uncommitted version depends on its writer. If the writer aborts, or
 * undoes the version by rolling back to a savepoint, the dependent is doomed, and its own dependents follow. With
 * `recoverable`, a dependent commits only after its writers. Without it, a committed transaction may have read data
 * that is rolled back later.
 *
 * If the writer is already doomed, its version is about to disappear. The transaction then waits for the writer's
 * end.
 *
 * Invariants
 *  1. A dependent has one link for each uncommitted version that it has read or overwritten. The link is in the
 *     lists of both live transactions. Both lists are in order of creation.
 *  2. Dependencies form no cycle. With locks they follow the order of the lock points, because the writer released
 *     its lock before the dependent acquired it. With timestamps they follow the order of begin. Waits at commit
 *     follow the same order, so they cannot deadlock.
 *  3. A row can have uncommitted versions of several transactions. They can be removed in any order.
 *
 * The transaction's tail must contain a struct cascade_txn.
 * Bernstein, Hadzilacos, Goodman, "Concurrency control and recovery in database systems" (1987), sections 1.2 and
 * 2.4. */
#ifndef CCSIM_CORE_KIT_VALIDATE_CASCADE_H
#define CCSIM_CORE_KIT_VALIDATE_CASCADE_H

#include "sim/core/base/option/option.h"
#include "sim/core/kit/txn/instance.h"

struct cascade {
    struct pool links;
    bool recoverable;
    size_t tail_offset; /* the offset of struct cascade_txn in the transaction's tail */
};

struct cascade_list {
    struct cascade_link *first, *last;
};
struct cascade_txn {
    struct cascade_list writers;    /* links to the transactions that this transaction depends on */
    struct cascade_list dependents; /* links to the transactions that depend on this transaction */
    struct cascade_link *awaited;   /* the link to a doomed writer whose end it waits for, or NULL */
};

enum cascade_how { CASCADE_READ, CASCADE_OVERWRITE };

#define CASCADE_OPTION_RECOVERABLE(struct_type, member, ending)                                   \
    {.name = "recoverable",                                                                       \
     .type = OPTION_BOOL,                                                                         \
     .offset = offsetof(struct_type, member),                                                     \
     .fallback = "yes",                                                                           \
     .help = "whether a transaction that read or overwrote uncommitted data delays its commit "   \
             "until the writer of that data has committed. no: a committed transaction may have " \
             "read data that is rolled back later" ending}

void cascade_start(struct cascade *cascade, bool recoverable, size_t tail_offset);
void cascade_stop(struct cascade *cascade);

/* Call before `txn` reads or overwrites `version`, the newest version of `row`. Records the dependency, if there is
 * one, and returns CC_OK. If the writer is doomed, returns CC_WAIT, CC_ERROR or CC_SKIP, according to `patience`. */
enum cc_status cascade_meet(struct cc *cc, struct cascade *cascade, struct txn *txn, const struct row *row,
                            const struct version *version, enum cascade_how how, enum patience patience);

/* For cc_ops.statement_end: removes the dependencies of a failed statement, except one on a duplicate key. */
void cascade_forget_statement(struct cascade *cascade, struct txn *txn);
/* For cc_ops.rollback: dooms the transactions that used an undone version, and removes the dependencies of undone
 * overwrites. */
void cascade_rollback(struct cc *cc, struct cascade *cascade, struct txn *txn, uint32_t mark);
/* Returns CC_WAIT while the commit must wait for a writer, else CC_OK. */
enum cc_status cascade_prepare(const struct cascade *cascade, struct txn *txn);
void cascade_commit(struct cc *cc, struct cascade *cascade, struct txn *txn);
void cascade_abort(struct cc *cc, struct cascade *cascade, struct txn *txn);

/* Adds the writers that `waiting` waits for, each once, at most `max_count`. Not for a transaction that waits for a lock. */
void cascade_blockers(const struct cascade *cascade, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif

/* family.h - one attempt of a transaction at several sites: a coordinator, and a branch at each visited site.
 *
 * All members have the same age, level and declarations, and the same serial number in their ids. The family and the
 * structs of its branches live until the last member has ended. A branch is TXN_IDLE before its first statement
 * arrives and after its end. Exec sets all fields except `record`. */
#ifndef CCSIM_CORE_KIT_TXN_FAMILY_H
#define CCSIM_CORE_KIT_TXN_FAMILY_H

#include "sim/core/kit/txn/instance.h"

struct family {
    struct txn *coordinator; /* NULL after the client has its answer, or the coordinator has aborted */
    struct txn *branches;    /* in order of first visit, linked by txn->sibling */
    struct txn *recorder;    /* the branch that wrote first, or NULL */
    uint32_t gateway;        /* the coordinator's site */
    bool doomed;             /* a member has been refused or doomed, so all members will abort */
    bool one_phase;          /* from MOMENT_COMMIT on: exactly one branch votes, and sites.one_phase is set */
    bool committed;          /* the commit point has passed */
    int64_t record[4];       /* free for the algorithm and zeroed: the transaction record at the recorder's site */
};

static inline bool txn_is_branch(const struct txn *txn) {
    return txn->family != NULL && txn->family->coordinator != txn;
}

/* Whether the attempt will abort. A branch may not have got that message yet. */
static inline bool family_is_doomed(const struct txn *txn) {
    return txn->doomed || (txn->family != NULL && txn->family->doomed);
}

/* The start of a loop over `sibling` that visits all branches of the attempt. With one site it visits `txn` alone. */
static inline const struct txn *family_first(const struct txn *txn) {
    return txn->family != NULL ? txn->family->branches : txn;
}

/* Adds up a count, such as txn_lock_count, over all branches. */
static inline uint32_t family_sum(const struct txn *txn, uint32_t (*count)(const struct txn *)) {
    uint32_t sum = 0;
    for (const struct txn *branch = family_first(txn); branch != NULL; branch = branch->sibling) {
        sum += count(branch);
    }
    return sum;
}

/* A blocker may itself wait at another site, while it keeps its locks here. So for each blocker from index `first`
 * on, this appends the waiting branches of the same attempt. */
static inline void family_add_waiting(struct txn_list *blockers, size_t first) {
    size_t end = blockers->count;
    for (size_t i = first; i < end; i++) {
        const struct txn *blocker = blockers->items[i];
        for (struct txn *branch = blocker->family->branches; branch != NULL; branch = branch->sibling) {
            if (branch != blocker && branch->state == TXN_WAITING) {
                vector_push(blockers, branch);
            }
        }
    }
}

/* A *sealed* branch has voted to commit, so it cannot abort by itself. This function asks the member that counts the
 * votes to abort the attempt. The request takes one message. It has no effect if all votes have arrived by then. */
static inline void family_appeal(struct cc *cc, struct txn *sealed, enum reason reason) {
    cc->harness->appeal(cc->harness->world, sealed, (int)reason);
}

#endif

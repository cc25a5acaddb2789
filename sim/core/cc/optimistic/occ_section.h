/* occ_section.h - the critical section in which occ validates one transaction at a time. Its queue is FIFO. */
#ifndef CCSIM_CORE_CC_OPTIMISTIC_OCC_SECTION_H
#define CCSIM_CORE_CC_OPTIMISTIC_OCC_SECTION_H

#include "sim/core/cc/cc.h"

/* These two are cc->state and txn->tail. */
struct occ_section {
    struct txn *inside;
    struct txn *first, *last;
};
struct occ_waiter {
    struct txn *next, *previous;
    bool queued;
};

/* Returns true if the transaction is inside the critical section. Otherwise it is in the queue. */
bool occ_section_enter(struct cc *cc, struct txn *txn);
/* Hands the critical section to the first in the queue, if `txn` was inside. */
void occ_section_leave(struct cc *cc, struct txn *txn);
/* For cc_ops.blockers. */
void occ_section_blockers(struct cc *cc, const struct txn *waiting, struct txn_list *out, size_t max_count);

#endif

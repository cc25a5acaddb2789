/* roster.h - a list of transactions in order of joining. A transaction is on at most one roster. */
#ifndef CCSIM_CORE_KIT_TXN_ROSTER_H
#define CCSIM_CORE_KIT_TXN_ROSTER_H

#include "sim/core/kit/txn/txn.h"

struct roster {
    struct txn *first, *last;
};

/* The transaction's tail must begin with this struct. */
struct roster_link {
    struct txn *next, *previous;
};

static inline struct roster_link *roster_link_of(const struct txn *txn) { return txn->tail; }
static inline struct txn *roster_next(const struct txn *txn) { return roster_link_of(txn)->next; }

static inline void roster_join(struct roster *roster, struct txn *txn) {
    *roster_link_of(txn) = (struct roster_link){.previous = roster->last};
    if (roster->last != NULL) {
        roster_link_of(roster->last)->next = txn;
    } else {
        roster->first = txn;
    }
    roster->last = txn;
}

static inline void roster_leave(struct roster *roster, const struct txn *txn) {
    const struct roster_link *link = roster_link_of(txn);
    if (link->previous != NULL) {
        roster_link_of(link->previous)->next = link->next;
    } else {
        roster->first = link->next;
    }
    if (link->next != NULL) {
        roster_link_of(link->next)->previous = link->previous;
    } else {
        roster->last = link->previous;
    }
}

#endif

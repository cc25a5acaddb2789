/* txn_search.h - the part of a transaction that the deadlock search keeps (deadlock.h). */
#ifndef CCSIM_CORE_KIT_TXN_TXN_SEARCH_H
#define CCSIM_CORE_KIT_TXN_TXN_SEARCH_H

#include <stdint.h>

struct txn;

struct txn_search {
    uint64_t mark;         /* number of the latest search that visited the transaction */
    struct txn *parent;    /* the waiter from which that search came */
    uint32_t victim_count; /* how often it was a deadlock victim, in all attempts */
    bool condemned;        /* victim of the current search, which may still spare it */
    bool overdue;          /* the current wait exceeds the delay of deadlock detection */
};

#endif

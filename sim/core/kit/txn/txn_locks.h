/* txn_locks.h - the part of a transaction that the lock table keeps (lock.h, predicate_lock.h). */
#ifndef CCSIM_CORE_KIT_TXN_TXN_LOCKS_H
#define CCSIM_CORE_KIT_TXN_TXN_LOCKS_H

#include <stdint.h>

struct lock;
struct predicate_lock;

struct txn_locks {
    struct lock *held;      /* its locks except thin ones, newest first */
    struct lock *queued;    /* the request that the transaction waits for, or NULL */
    uint32_t granule_count; /* entries of txn.rows that stand for pages, tables or the database */
    uint32_t returned;      /* locks released so far */
    uint32_t taken;         /* locks acquired so far */
    bool on_every_read;     /* every read locks its row first (locking.c) */
    bool start_thin;        /* the lock of a read is kept to the end, so it starts as a thin lock (lock.h) */
};

struct txn_predicates {
    struct predicate_lock *held;
    struct predicate_lock *queued; /* the request that the transaction waits for, or NULL */
};

#endif

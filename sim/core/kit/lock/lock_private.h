/* lock_private.h - private declarations of lock.c and the lock_*.c files. */
#ifndef CCSIM_CORE_KIT_LOCK_LOCK_PRIVATE_H
#define CCSIM_CORE_KIT_LOCK_LOCK_PRIVATE_H

#include "sim/core/kit/lock/lock.h"

/* The waiting requests and gap locks of one record. Freed when it has no requests, no gap locks and no cached
 * `oldest`. */
struct lock_queue {
    alignas(LOCK_HEAD_ALIGNMENT) struct lock *granted; /* must be the first member, for lock_granted */
    struct lock *first, *last;                         /* requests for the record */
    uint32_t strong;                                   /* number of requests in modes other than S and IS */
    struct lock *upgrades_last;                        /* the last upgrade; upgrades queue first */
    struct lock *aside_last; /* the last request moved by lock_step_aside; these follow the upgrades */
    struct lock *gaps;       /* granted gap locks */
    struct lock *oldest;     /* the granted lock of the oldest owner; NULL: not known */
    struct lock *inserts_first, *inserts_last;   /* inserts that wait for the gap locks */
    struct lock *sleepers_first, *sleepers_last; /* granted locks whose owner waits: lock_sleepers.c */
    /* Only for relaxed requests: lock_relaxed.c */
    uint32_t new_by_mode[MODE_COUNT], upgrades_by_mode[MODE_COUNT];
    struct lock *writers_first, *writers_last; /* the upgrades to IX, SIX or X, linked like sleepers */
};
static_assert(alignof(struct lock_queue) > LOCK_THIN_MASK, "the address of a queue must not look like a thin lock");

/* Whether the mode is S or IS. Such locks never conflict with each other. */
static inline bool lock_only_reads(int mode) { return mode == MODE_S || mode == MODE_IS; }

static inline bool lock_modes_conflict(const struct lock *request, const struct lock *lock) {
    return lock_conflict((enum lock_mode)request->mode, (enum lock_mode)lock->mode);
}

/* The first request behind the upgrades at the front of the queue, or NULL. */
static inline struct lock *lock_first_new_request(const struct lock_queue *queue) {
    return queue->upgrades_last != NULL ? queue->upgrades_last->next : queue->first;
}

/* The length of `list` after `max_count` further items, capped at SIZE_MAX. */
static inline size_t lock_list_limit(const struct txn_list *list, size_t max_count) {
    return max_count > SIZE_MAX - list->count ? SIZE_MAX : list->count + max_count;
}

/* Inserts `lock` ahead of `next` into a list that is linked by sleeper_next. With NULL for `next`, it appends. */
static inline void lock_link_sleeper(struct lock **first, struct lock **last, struct lock *next, struct lock *lock) {
    lock->sleeper_next = next;
    if (next != NULL) {
        lock->sleeper_previous = next->sleeper_previous;
        next->sleeper_previous = lock;
    } else {
        lock->sleeper_previous = *last;
        *last = lock;
    }

    if (lock->sleeper_previous != NULL) {
        lock->sleeper_previous->sleeper_next = lock;
    } else {
        *first = lock;
    }
}

static inline void lock_unlink_sleeper(struct lock **first, struct lock **last, const struct lock *lock) {
    if (lock->sleeper_previous != NULL) {
        lock->sleeper_previous->sleeper_next = lock->sleeper_next;
    } else {
        *first = lock->sleeper_next;
    }
    if (lock->sleeper_next != NULL) {
        lock->sleeper_next->sleeper_previous = lock->sleeper_previous;
    } else {
        *last = lock->sleeper_previous;
    }
}

/* Grants a compatible lock or upgrade without regard to the queue. False: a granted lock conflicts. */
bool lock_overtake(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode);
/* Grants a request from any place in the queue. False: a granted lock conflicts. */
bool lock_grant_early(struct cc *cc, struct lock *request);
/* Call it when a relaxed request leaves the queue. */
void lock_forget_relaxed(struct lock_queue *queue, struct lock *request);
/* Grants the relaxed requests that may overtake the first request, which is blocked. */
void lock_grant_relaxed(struct cc *cc, struct lock_queue *queue);

/* Converts each thin lock on the record of `row` to a struct lock. `row` belongs to `txn`, but any transactions may
 * own the locks. */
void lock_inflate(struct cc *cc, struct txn *txn, struct row *row);
/* The newest of the owners that lock_thin_owners returned. */
static inline struct txn *lock_thin_owner(const struct cc *cc, uintptr_t owners) {
    return cc->harness->in_slot(cc->harness->world, lock_newest_slot(owners));
}
/* Adds or upgrades a thin lock on a record that has thin locks. False: the request needs a struct lock. */
bool lock_join_thin(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode);
/* Releases all thin locks of the transaction. */
void lock_release_thin(struct txn *txn);
/* Sorts a list linked by held_next, the most recently acquired lock first. */
struct lock *lock_newest_first(struct lock *locks);

/* Lists a granted lock whose owner waits as a sleeper. Does nothing for an X lock or on a record without a queue. */
void lock_add_sleeper(struct cc *cc, struct lock *lock);
void lock_remove_sleeper(struct lock *lock);
/* Build the list of sleepers when a record gets its queue object, and clear the list before the object is freed. */
void lock_find_sleepers(struct cc *cc, struct lock_head *head);
void lock_forget_sleepers(struct lock_queue *queue);

#endif

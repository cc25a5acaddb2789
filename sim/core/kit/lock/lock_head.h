/* lock_head.h - how a record stores its locks, and the shortcuts for a lock that meets no other request. Include lock.h.
 *
 * Thin locks: most locks never meet another request and stay until their transaction ends. Such a lock needs no
 * `struct lock`: the lock head stores its owner and its mode. The head also has room for a few owners of S locks. A thin
 * lock is converted to a `struct lock` when a request cannot share it, when the owner undoes statements, and at
 * the second upgrade. The last waiter of a record gets a thin lock again (lock_thin.c; after Bacon, Konuru, Murthy,
 * Serrano, Thin locks, 1998). */
#ifndef CCSIM_CORE_KIT_LOCK_LOCK_HEAD_H
#define CCSIM_CORE_KIT_LOCK_LOCK_HEAD_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/lock_mode.h"
#include "sim/core/kit/txn/instance.h"

/* A granted lock or a waiting request. The first cache line holds what every lock needs. The second one is for records
 * that several transactions use. */
struct lock {
    /* The owner's locks, newest first. It must be the first member, for pool_put_chain. */
    alignas(MEMORY_LINE) struct lock *held_next;
    struct lock *held_previous; /* undefined in the newest lock */
    struct lock *next;          /* in the record's list: granted locks, requests or gap locks */
    struct txn *owner;
    struct lock_head *head;
    uint32_t row; /* index in owner->rows */
    uint8_t mode; /* granted, or requested while it waits */
    bool waits, gap;
    bool sleeps; /* listed as a lock whose owner waits: lock_sleepers.c */
    /* The statement that reached each mode, 0: none. Gap locks use since[MODE_S]. since[MODE_NONE] is undefined. */
    uint32_t since[LOCK_DIRECT];
    struct lock *previous; /* undefined in the first granted lock */
    /* Rises with every grant. A lock on a free record keeps a stale number, which is harmless: it is lower than the
     * number of every lock that joins it. */
    uint64_t placed;
    uint32_t order;        /* position among the owner's locks; defined if some may be thin */
    struct lock *upgrades; /* if this request is an upgrade: the granted lock to strengthen */
    bool aside;            /* a request that left the FIFO order: lock_step_aside */
    bool relaxed;          /* a request of lock_enqueue_relaxed */
    bool follows_writer;   /* for a relaxed request: a new request for IX, SIX or X may wait ahead of it */
    struct lock *sleeper_next, *sleeper_previous;
};
static_assert(offsetof(struct lock, held_next) == 0, "pool_put_chain needs the link as the first member");
static_assert(sizeof(void *) != 8 || offsetof(struct lock, previous) == MEMORY_LINE,
              "the fields that every lock needs fill one cache line");

/* The first bytes of a record's tail. One word, because every row of the database has one:
 *   0                          no lock and no request
 *   struct lock *              the first granted lock; no queue object
 *   struct lock_queue * | 1    the queue object, which also leads to the granted locks
 *   owners | modes             thin locks: their mode (bits 1 and 2), the mode before an upgrade (3 and 4), and the
 *                              owners. Each owner's slot has a field of LOCK_SLOT_BITS, with the newest in the lowest
 *                              bits. A slot that is too large for a field stands alone, with the flag LOCK_WIDE. */
struct lock_head {
    union {
        struct lock *granted;
        uintptr_t word;
    };
};

enum {
    LOCK_QUEUE_TAG = 1,
    LOCK_THIN_SHIFT = 1,
    LOCK_WEAKER_SHIFT = 3,
    LOCK_THIN_MASK = MODE_X << LOCK_THIN_SHIFT | MODE_X << LOCK_WEAKER_SHIFT,
    LOCK_OWNERS_SHIFT = 5,
    LOCK_SLOT_BITS = 14,
    LOCK_SLOT_MAX = (1 << LOCK_SLOT_BITS) - 1,
    LOCK_OWNERS_MAX = (sizeof(uintptr_t) * 8 - LOCK_OWNERS_SHIFT) / LOCK_SLOT_BITS,
    LOCK_HEAD_ALIGNMENT = (LOCK_THIN_MASK | 1) + 1 /* the alignment of every object that a lock head points to */
};
#define LOCK_WIDE ((UINTPTR_MAX / 2 + 1) >> LOCK_OWNERS_SHIFT) /* the highest bit of the owners */
static_assert((int)LOCK_HEAD_ALIGNMENT <= (int)MEMORY_LINE, "locks are aligned to a cache line");

/* Whether the transaction can own a thin lock. A lock head stores the owner's slot, and 0 means no owner, so slot 0
 * cannot own one. No actor has that slot. */
static inline bool lock_can_be_thin(const struct txn *txn) { return txn->slot > 0; }
/* Returns the bits of a lock head that name `txn` as the only owner of a thin lock. */
static inline uintptr_t lock_sole_owner(const struct txn *txn) {
    return txn->slot <= LOCK_SLOT_MAX ? txn->slot : txn->slot | LOCK_WIDE;
}
static inline uintptr_t lock_thin_word(uintptr_t owners, enum lock_mode mode) {
    return (owners << LOCK_OWNERS_SHIFT) + ((uintptr_t)mode << LOCK_THIN_SHIFT);
}
static inline bool lock_is_thin(const struct lock_head *head) { return (head->word & LOCK_THIN_MASK) != 0; }
/* The owners of thin locks, or 0. */
static inline uintptr_t lock_thin_owners(const struct lock_head *head) {
    return lock_is_thin(head) ? head->word >> LOCK_OWNERS_SHIFT : 0;
}
/* The slot of the newest owner, and the owners without it. */
static inline uint32_t lock_newest_slot(uintptr_t owners) {
    return (uint32_t)(owners < LOCK_WIDE ? owners & LOCK_SLOT_MAX : owners - LOCK_WIDE);
}
static inline uintptr_t lock_older_owners(uintptr_t owners) {
    return owners < LOCK_WIDE ? owners >> LOCK_SLOT_BITS : 0;
}
static inline bool lock_is_thin_of(const struct txn *txn, const struct lock_head *head) {
    uintptr_t owners = lock_thin_owners(head);
    while (owners != 0 && lock_newest_slot(owners) != txn->slot) {
        owners = lock_older_owners(owners);
    }
    return owners != 0;
}
static inline enum lock_mode lock_thin_mode(const struct lock_head *head) {
    return (enum lock_mode)(head->word >> LOCK_THIN_SHIFT & MODE_X);
}

/* The queue object, or NULL. */
static inline struct lock_queue *lock_more(const struct lock_head *head) {
    if ((head->word & LOCK_QUEUE_TAG) == 0) {
        return NULL;
    }
    return (struct lock_queue *)(head->word - LOCK_QUEUE_TAG);
}
/* The first granted lock, and the place of that pointer. A queue object has the pointer as its first member. Not for a
 * record with a thin lock. */
static inline struct lock *lock_granted(const struct lock_head *head) {
    if ((head->word & LOCK_QUEUE_TAG) == 0) {
        return head->granted;
    }
    return *(struct lock *const *)(head->word - LOCK_QUEUE_TAG);
}
static inline struct lock **lock_granted_place(struct lock_head *head) {
    if ((head->word & LOCK_QUEUE_TAG) == 0) {
        return &head->granted;
    }
    return (struct lock **)(head->word - LOCK_QUEUE_TAG);
}

/* The owner's row for the locked record. */
static inline struct row *lock_row(const struct lock *lock) { return &lock->owner->rows.items[lock->row]; }

static inline struct lock_head *lock_head_of(struct record *record) { return (struct lock_head *)record_tail(record); }

/* Initializes the fields in the lock's first cache line, except the links of the owner's list. */
static inline struct lock *lock_new(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    struct lock *lock = (struct lock *)pool_get(&cc->locks);
    lock->next = NULL;
    lock->owner = txn;
    lock->head = lock_head_of(row->record);
    lock->row = txn_row_number(txn, row);
    lock->mode = (uint8_t)mode;
    lock->waits = lock->gap = lock->sleeps = false;
    lock->since[MODE_NONE] = lock->since[MODE_S] = lock->since[MODE_U] = lock->since[MODE_X] = 0;
    return lock;
}

/* Adds a granted lock to its owner's list. */
static inline void lock_enlist(struct txn *txn, struct lock *lock) {
    lock->held_next = txn->locks.held;
    if (txn->locks.held != NULL) {
        txn->locks.held->held_previous = lock;
    }
    txn->locks.held = lock;
}

/* The usual case, for speed: locks a record that has no lock and no request. `mode` is S, U or X. False: the record is
 * in use, or the pool has no used object (to get a new one would take a function call). */
static inline bool lock_acquire_free(struct cc *cc, struct txn *txn, struct row *row, enum lock_mode mode) {
    struct lock_head *head = lock_head_of(row->record);
    if (head->word != 0 || !pool_has_used(&cc->locks)) {
        return false;
    }

    struct lock *lock = lock_new(cc, txn, row, mode);
    lock->since[mode] = txn->statement;
    row->lock = lock;
    head->granted = lock;
    lock_enlist(txn, lock);
    txn->locks.taken++;
    return true;
}

/* Records a new thin lock in its owner's row. Overwrites row->mark. */
static inline void lock_note_thin(struct txn *txn, struct row *row) {
    row->lock_order = txn->locks.taken++;
    row->lock_statements = txn->statement;
}

/* Takes a thin lock on a record that has no lock and no request. For transactions that keep every lock to their end,
 * unless they roll back to a savepoint or a statement fails. */
static inline bool lock_acquire_thin(struct txn *txn, struct row *row, enum lock_mode mode) {
    struct lock_head *head = lock_head_of(row->record);
    if (head->word != 0) {
        return false;
    }
    head->word = lock_thin_word(lock_sole_owner(txn), mode);
    lock_note_thin(txn, row);
    return true;
}

/* The highest bit of the field of `owners` that holds `slot`, or 0. `owners` must not have LOCK_WIDE, and `slot` must fit
 * a field. A branch for each owner would be mispredicted, so all fields are compared at once: subtracting 1 sets the
 * highest bit of a field that is 0. The borrow can mark higher fields too, so only the lowest mark counts. */
static inline uintptr_t lock_find_slot(uintptr_t owners, uint32_t slot) {
    const uintptr_t all_fields = ((uintptr_t)1 << (LOCK_OWNERS_MAX * LOCK_SLOT_BITS)) - 1;
    const uintptr_t lowest_bits = all_fields / LOCK_SLOT_MAX; /* 1 in each field */
    const uintptr_t highest_bits = lowest_bits << (LOCK_SLOT_BITS - 1);

    uintptr_t differences = owners ^ (slot * lowest_bits); /* 0 in a field that holds `slot` */
    uintptr_t marks = (differences - lowest_bits) & ~differences & highest_bits;
    return marks & -marks; /* the lowest bit that is set */
}

/* Like lock_acquire_thin, but adds an S lock to the thin S locks of other transactions. */
static inline bool lock_share_thin(struct txn *txn, struct row *row) {
    struct lock_head *head = lock_head_of(row->record);
    uintptr_t owners = head->word >> LOCK_OWNERS_SHIFT;
    uintptr_t last_field = owners >> ((LOCK_OWNERS_MAX - 1) * LOCK_SLOT_BITS);
    bool has_room = last_field == 0 && txn->slot <= LOCK_SLOT_MAX;
    if (!has_room || lock_thin_mode(head) != MODE_S || lock_find_slot(owners, txn->slot) != 0) {
        return false;
    }

    head->word = lock_thin_word(owners << LOCK_SLOT_BITS | txn->slot, MODE_S);
    lock_note_thin(txn, row);
    return true;
}

#endif

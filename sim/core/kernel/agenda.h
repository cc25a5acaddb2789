/* agenda.h - the event queue. Simulated time is in integer nanoseconds.
 *
 * Each source of events (a transaction, an arrival process, a timer) owns a slot. A slot has at most one pending
 * event. Events of the same instant happen in the order in which they were scheduled, but urgent ones first.
 *
 * An event is a 128-bit key. The high half is the time. The low half is, from the top: one bit that is 0 for urgent
 * events, 39 bits for the order of scheduling, and 24 bits for the slot. No two keys are equal.
 *
 * The queue is a tournament tree. The leaves are the pending events, each inner node is the smallest of its four
 * children, and the root is the next event. Four children fill one cache line. Compared with a binary tree, this
 * halves the chain of dependent comparisons and the cache lines touched. Events fill the leaves from the left, so
 * the height depends on the number of pending events, not on the number of slots.
 *
 * The hole is the leaf of the event that was just taken out. The next event scheduled reuses it. So replacing one
 * event by another costs one climb from leaf to root, with no branch that depends on the keys.
 *
 * The line is a FIFO queue of events at the present instant, such as wake-ups. Only its first event is in the tree,
 * as a sibling of the root. While the line exists, their parent acts as the root.
 *
 * Invariants
 *  1. The clock never goes back.
 *  2. node[i] = min(node[4i] .. node[4i + 3]) from the root down, except as in 5. The hole keeps its old key.
 *  3. Leaves width .. width + used - 1 are in use. The others hold AGENDA_EMPTY, which is later than any event.
 *  4. Each leaf in use, except the hole, holds the key of a slot, and leaf[slot] is its offset.
 *  5. While there is a hole, the root is AGENDA_EMPTY. So agenda_come needs no separate test for a hole. */
#ifndef CCSIM_CORE_KERNEL_AGENDA_H
#define CCSIM_CORE_KERNEL_AGENDA_H

#include <stdckdint.h>
#include <stdint.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/attempt_id.h"
#include "sim/core/base/inline.h"
#include "sim/core/base/wide.h"

typedef wide_int agenda_key;

/* Capacity of the FIFO queue for events at the present instant. Further events go into the tree. */
enum { AGENDA_LINE = 64 };

struct agenda {
    agenda_key *node; /* numbered from 1 at the top, level by level; siblings share a cache line */
    void *block;      /* the allocation that contains `node` */
    /* For each slot: the byte offset of its event in `node`, or 0 if it has no event. For an event in `line`: the
     * byte offset in `line` plus AGENDA_LINED. */
    uint32_t *leaf;
    uint32_t slots; /* number of slots allocated */
    uint32_t width; /* number of the first leaf, a power of four */
    uint32_t used;  /* number of leaves in use */
    uint32_t span;  /* number of leaves below the root, used or not */
    uint32_t root;  /* byte offset of the lowest inner node above all pending events */
    uint32_t hole;  /* byte offset of the leaf whose event was just taken out; 0: none */
    uint64_t next;  /* low half of the next key, without the slot */
    int64_t now_ns;
    uint64_t end_ns;              /* events at this time or later are not returned */
    uint64_t handled;             /* number of events returned so far */
    uint32_t aside;               /* byte offset of the node for the line's first event; 0: no line */
    uint32_t first, last;         /* the queued events have the places first .. last - 1 */
    agenda_key line[AGENDA_LINE]; /* ring of events at the present instant; AGENDA_EMPTY if removed */
};

#define AGENDA_NONE      UINT32_MAX
#define AGENDA_SLOTS_MAX (1u << ATTEMPT_SLOT_BITS)

/* Creates an empty agenda at time 0 with room for `slots` slots. It grows when a larger slot is used. */
void agenda_init(struct agenda *agenda, uint32_t slots);
void agenda_free(struct agenda *agenda);
void agenda_reserve(struct agenda *agenda, uint32_t slots);

/* Schedules the slot's event at `time_ns` >= now. Replaces a pending event of the slot. */
void agenda_schedule(struct agenda *agenda, uint32_t slot, int64_t time_ns);
/* Schedules the slot's event at the present instant. agenda_hand_over must not be used on such an event. */
void agenda_schedule_now(struct agenda *agenda, uint32_t slot);
/* Like agenda_schedule_now, but the event happens before all events that are not urgent. */
void agenda_schedule_urgent(struct agenda *agenda, uint32_t slot);
void agenda_cancel(struct agenda *agenda, uint32_t slot); /* does nothing if no event is pending */
bool agenda_pending(const struct agenda *agenda, uint32_t slot);

/* Advances the clock to the earliest event and returns its slot. The event stays pending: the caller must take it
 * out, hand it over or schedule the slot again. If the event is later than `limit_ns`, advances the clock to the
 * limit and returns AGENDA_NONE. If no event is pending, returns AGENDA_NONE and leaves the clock alone. */
static inline uint32_t agenda_next(struct agenda *agenda, int64_t limit_ns);
/* agenda_next in two steps, for loops: set the limit once, then call agenda_come for each event. */
static inline void agenda_limit(struct agenda *agenda, int64_t limit_ns);
static inline uint32_t agenda_come(struct agenda *agenda);
/* Stops the clock: agenda_come returns AGENDA_NONE until a new limit is set. */
static inline void agenda_stop(struct agenda *agenda);
/* Removes the event that agenda_next has just returned. Faster than agenda_cancel, because it keeps the leaf for the
 * next event to reuse. */
static inline void agenda_take_out(struct agenda *agenda, uint32_t slot);
/* Replaces the pending event of `from` by an event of `to` at `time_ns` >= now. The slot `to` must be reserved and
 * have no pending event. */
static inline void agenda_hand_over(struct agenda *agenda, uint32_t from, uint32_t to, int64_t time_ns);
/* Has the effect of scheduling an event after `delay_ns`, reaching it and taking it out. Returns false and does nothing
 * if another event is pending, or if the limit comes first. */
static inline bool agenda_skip(struct agenda *agenda, int64_t delay_ns);
/* Like agenda_next, but also removes the event. */
uint32_t agenda_pop(struct agenda *agenda, int64_t limit_ns);

/* The time of the earliest pending event, or INT64_MAX. */
int64_t agenda_first_ns(struct agenda *agenda);
/* Returns the slot of the second earliest event, or AGENDA_NONE. `slot` is the result of agenda_next. */
uint32_t agenda_foresee(const struct agenda *agenda, uint32_t slot);
/* For prefetching. A tree that spans at least AGENDA_SUBTREES leaves has that number of subtrees. The
 * first event of each subtree is likely to happen soon. agenda_subtree returns the subtree that holds a slot's event.
 * agenda_first_of returns the slot of a subtree's first event, or AGENDA_NONE. Subtrees change when the tree is resized,
 * so the result is only a hint. */
static inline uint32_t agenda_subtree(const struct agenda *agenda, uint32_t slot);
static inline uint32_t agenda_first_of(const struct agenda *agenda, uint32_t subtree);
/* Prefetches the entry of a reserved slot. */
ALWAYS_INLINE void agenda_prefetch(const struct agenda *agenda, uint32_t slot) {
    __builtin_prefetch(&agenda->leaf[slot], 1);
}

/* Whether any event is pending. Valid only after agenda_next returned AGENDA_NONE. */
static inline bool agenda_any(const struct agenda *agenda);

/* ---- Tree operations, inline because they run for every event ---- */

enum { AGENDA_ARITY = 4, AGENDA_SLOT_BITS = ATTEMPT_SLOT_BITS, AGENDA_NODE = sizeof(agenda_key) };
enum { AGENDA_SUBTREES = AGENDA_ARITY * AGENDA_ARITY * AGENDA_ARITY };
enum { AGENDA_LINED = 1 }; /* marks an offset into the line; offsets are multiples of AGENDA_NODE */
constexpr agenda_key AGENDA_EMPTY = ~(agenda_key)0;
#define AGENDA_ORDINARY  (UINT64_C(1) << 63)
#define AGENDA_NEXT_STEP (UINT64_C(1) << AGENDA_SLOT_BITS)

/* Nodes are addressed by byte offsets, so one XOR gives the address of a sibling. */
static inline agenda_key *agenda_at(agenda_key *node, uint32_t at) {
    void *place = (char *)node + at;
    return place;
}
static inline uint32_t agenda_parent(uint32_t at) { return (at / AGENDA_ARITY) & ~(uint32_t)(AGENDA_NODE - 1); }

/* gcc compiles this form to conditional moves. A branch would often be mispredicted. */
ALWAYS_INLINE agenda_key agenda_earlier(agenda_key a, agenda_key b) { return a < b ? a : b; }

/* The smallest key among the three siblings of a node. */
static inline agenda_key agenda_min_sibling(agenda_key *node, uint32_t at) {
    return agenda_earlier(
        agenda_earlier(*agenda_at(node, at ^ (1 * AGENDA_NODE)), *agenda_at(node, at ^ (2 * AGENDA_NODE))),
        *agenda_at(node, at ^ (3 * AGENDA_NODE)));
}

/* Puts `key` into the leaf `at` and recomputes its ancestors up to the root. */
ALWAYS_INLINE void agenda_replay(struct agenda *agenda, uint32_t at, agenda_key key) {
    agenda_key *node = agenda->node;
    uint32_t root = agenda->root;
    *agenda_at(node, at) = key;
    do {
        key = agenda_earlier(key, agenda_min_sibling(node, at));
        at = agenda_parent(at);
        *agenda_at(node, at) = key;
    } while (at != root);
}

static inline uint32_t agenda_slot_of(agenda_key key) { return (uint32_t)key & (AGENDA_SLOTS_MAX - 1); }

ALWAYS_INLINE agenda_key agenda_key_of(int64_t time_ns, uint64_t low) { return wide_join((uint64_t)time_ns, low); }

/* Returns the low half of the key for a new event. */
ALWAYS_INLINE uint64_t agenda_low(struct agenda *agenda, uint32_t slot) {
    uint64_t next = agenda->next;
    bool counter_overflows = ckd_add(&agenda->next, next, AGENDA_NEXT_STEP);
    CHECK(!counter_overflows);
    return next | slot;
}

/* The slow path of agenda_come. It runs if an emptied leaf is still in the tree, or no event is due before the
 * limit. */
uint32_t agenda_rest(struct agenda *agenda);

static inline void agenda_limit(struct agenda *agenda, int64_t limit_ns) { agenda->end_ns = (uint64_t)limit_ns + 1; }
static inline void agenda_stop(struct agenda *agenda) { agenda->end_ns = 0; }

ALWAYS_INLINE uint32_t agenda_come(struct agenda *agenda) {
    agenda_key key = *agenda_at(agenda->node, agenda->root);
    uint64_t time_ns = wide_high(key);
    if (time_ns >= agenda->end_ns) {
        return agenda_rest(agenda);
    }
    agenda->now_ns = (int64_t)time_ns;
    agenda->handled++;
    return agenda_slot_of(key);
}

static inline uint32_t agenda_next(struct agenda *agenda, int64_t limit_ns) {
    agenda_limit(agenda, limit_ns);
    return agenda_come(agenda);
}

void agenda_leave_line(struct agenda *agenda, uint32_t slot);

ALWAYS_INLINE void agenda_take_out(struct agenda *agenda, uint32_t slot) {
    uint32_t at = agenda->leaf[slot];
    if ((at & AGENDA_LINED) != 0) {
        agenda_leave_line(agenda, slot);
        return;
    }
    agenda->hole = at;
    agenda->leaf[slot] = 0;
    *agenda_at(agenda->node, agenda->root) = AGENDA_EMPTY;
}

ALWAYS_INLINE void agenda_hand_over(struct agenda *agenda, uint32_t from, uint32_t to, int64_t time_ns) {
    CHECK_SLOW(to < agenda->slots);
    CHECK(time_ns >= agenda->now_ns);
    uint32_t *leaf = agenda->leaf;
    uint32_t at = leaf[from];
    CHECK(at != 0 && leaf[to] == 0);
    CHECK_SLOW((at & AGENDA_LINED) == 0);

    leaf[from] = 0;
    leaf[to] = at;
    agenda_replay(agenda, at, agenda_key_of(time_ns, agenda_low(agenda, to)));
}

ALWAYS_INLINE bool agenda_skip(struct agenda *agenda, int64_t delay_ns) {
    uint64_t time_ns = (uint64_t)agenda->now_ns + (uint64_t)delay_ns;
    uint32_t holes = agenda->hole != 0 ? 1 : 0;
    bool has_events = agenda->used != holes || agenda->aside != 0;
    if (has_events || time_ns >= agenda->end_ns) {
        return false;
    }
    agenda->now_ns = (int64_t)time_ns;
    agenda->handled++;
    return true;
}

/* A subtree is a node three levels below the root. */
static inline uint32_t agenda_subtree(const struct agenda *agenda, uint32_t slot) {
    CHECK_SLOW(agenda->span >= AGENDA_SUBTREES);
    unsigned height = (unsigned)__builtin_ctz(agenda->span) - (unsigned)__builtin_ctz(AGENDA_SUBTREES);
    return (agenda->leaf[slot] >> height) & ~(uint32_t)(AGENDA_NODE - 1);
}
static inline uint32_t agenda_first_of(const struct agenda *agenda, uint32_t subtree) {
    agenda_key first = *agenda_at(agenda->node, subtree);
    return first != AGENDA_EMPTY ? agenda_slot_of(first) : AGENDA_NONE;
}

static inline bool agenda_any(const struct agenda *agenda) {
    return *agenda_at(agenda->node, agenda->root) != AGENDA_EMPTY;
}

#endif

/* agenda.c - the tournament tree of events. agenda.h explains the hole, the line and the invariants.
 *
 * The hole keeps its old key, so the tree below the root is always consistent. An event of a slot without a leaf
 * fills the hole, and a new time for a leaf leaves the hole alone. Every other change removes it first. */
#include "sim/core/kernel/agenda.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/inline.h"
#include "sim/core/base/memory.h"

enum { ARITY = AGENDA_ARITY, NODE = AGENDA_NODE, BLIND_BITS = 6, CACHE_LINE = 64 };
static_assert(ARITY * NODE == CACHE_LINE, "siblings fill a cache line");

/* Stores a key in a leaf and recomputes its ancestors, but stops early at an unchanged ancestor. The lowest levels
 * are always recomputed, which is cheaper than a mispredicted branch. */
static void replace_any(struct agenda *agenda, uint32_t at, agenda_key key) {
    agenda_key *node = agenda->node;
    uint32_t root = agenda->root;
    uint32_t watched = at >> BLIND_BITS; /* the ancestors from this offset upwards are compared */

    *agenda_at(node, at) = key;
    do {
        key = agenda_earlier(key, agenda_min_sibling(node, at));
        at = agenda_parent(at);
        if (at <= watched && *agenda_at(node, at) == key) {
            return;
        }
        *agenda_at(node, at) = key;
    } while (at != root);
}

/* The byte offset of the i-th leaf. */
static inline uint32_t leaf_at(const struct agenda *agenda, uint32_t i) { return (agenda->width + i) * NODE; }

static void dissolve_line(struct agenda *agenda);

/* Adds a leaf on the right. If the tree is full, the root moves up one level. */
static void add_leaf(struct agenda *agenda, uint32_t slot, agenda_key key) {
    if (agenda->used == agenda->span && agenda->aside != 0) {
        dissolve_line(agenda);
    }
    uint32_t leaf = leaf_at(agenda, agenda->used++);
    if (agenda->used > agenda->span) {
        agenda->root = agenda_parent(agenda->root);
        agenda->span *= ARITY;
    }
    agenda->leaf[slot] = leaf;
    agenda_replay(agenda, leaf, key);
}

/* Moves the last leaf into the place of the removed one. */
static void remove_leaf(struct agenda *agenda, uint32_t leaf) {
    uint32_t last = leaf_at(agenda, --agenda->used);
    agenda_key moved = *agenda_at(agenda->node, last);
    replace_any(agenda, last, AGENDA_EMPTY);
    if (leaf != last) {
        agenda->leaf[agenda_slot_of(moved)] = leaf;
        replace_any(agenda, leaf, moved);
    }

    bool fits_lower_tree = agenda->used <= agenda->span / ARITY && agenda->span > ARITY;
    if (fits_lower_tree && agenda->aside == 0) {
        agenda->root *= ARITY;
        agenda->span /= ARITY;
    }
}

/* The smallest key among the children of a node. */
static inline agenda_key min_child(agenda_key *node, uint32_t at) {
    uint32_t first = at * ARITY;
    return agenda_earlier(*agenda_at(node, first), agenda_min_sibling(node, first));
}

static void remove_hole(struct agenda *agenda) {
    if (agenda->hole != 0) {
        *agenda_at(agenda->node, agenda->root) = min_child(agenda->node, agenda->root);
        remove_leaf(agenda, agenda->hole);
        agenda->hole = 0;
    }
}

/* ---- The line: events at the present instant ---- */

/* Byte distance from the root to its last sibling. That spare node holds the first event of agenda->line. */
enum { ASIDE = (ARITY - 1) * NODE };

static inline agenda_key line_at(const struct agenda *agenda, uint32_t place) {
    return agenda->line[place % AGENDA_LINE];
}

static void close_line(struct agenda *agenda) {
    *agenda_at(agenda->node, agenda->aside) = AGENDA_EMPTY;
    agenda->root = agenda->aside - ASIDE;
    agenda->aside = agenda->first = agenda->last = 0;
}

/* Copies the first event of the FIFO queue agenda->line into the tree and recomputes the root. */
static void expose_first(struct agenda *agenda) {
    agenda_key first = line_at(agenda, agenda->first);
    *agenda_at(agenda->node, agenda->aside) = first;
    *agenda_at(agenda->node, agenda->root) = agenda_earlier(first, *agenda_at(agenda->node, agenda->aside - ASIDE));
}

/* Whether the event can be appended to the FIFO queue agenda->line. Starting the queue needs a spare tree level
 * above the root. A queue in use must have room and stay sorted. */
static bool fits_line(const struct agenda *agenda, agenda_key key) {
    if (agenda->aside == 0) {
        return agenda->root != NODE;
    }
    return agenda->last - agenda->first < AGENDA_LINE && line_at(agenda, agenda->last - 1) < key;
}

static inline void append(struct agenda *agenda, uint32_t slot, agenda_key key) {
    uint32_t place = agenda->last % AGENDA_LINE;
    agenda->last++;
    agenda->line[place] = key;
    agenda->leaf[slot] = place * NODE + AGENDA_LINED;
}

static void join_line(struct agenda *agenda, uint32_t slot, agenda_key key) {
    append(agenda, slot, key);
    if (agenda->aside == 0) {
        agenda->aside = agenda->root + ASIDE;
        agenda->root = agenda_parent(agenda->root);
        expose_first(agenda);
    }
}

void agenda_leave_line(struct agenda *agenda, uint32_t slot) {
    agenda->line[agenda->leaf[slot] / NODE] = AGENDA_EMPTY;
    agenda->leaf[slot] = 0;
    while (agenda->first != agenda->last && line_at(agenda, agenda->first) == AGENDA_EMPTY) {
        agenda->first++;
    }
    if (agenda->first == agenda->last) {
        close_line(agenda);
    } else {
        expose_first(agenda);
    }
}

/* Empties the FIFO queue agenda->line by moving each of its events to a leaf of the tree. */
static void dissolve_line(struct agenda *agenda) {
    uint32_t first = agenda->first, last = agenda->last;
    close_line(agenda);
    for (uint32_t i = first; i != last; i++) {
        if (line_at(agenda, i) != AGENDA_EMPTY) {
            add_leaf(agenda, agenda_slot_of(line_at(agenda, i)), line_at(agenda, i));
        }
    }
}

/* ---- Memory ---- */

void agenda_init(struct agenda *agenda, uint32_t slots) {
    *agenda = (struct agenda){.next = AGENDA_ORDINARY};
    agenda_reserve(agenda, MAX(slots, 1));
}

/* The number of groups of siblings that `count` adjacent nodes need. */
static uint32_t sibling_groups(uint32_t count) { return (count + ARITY - 1) / ARITY; }

/* The number of nodes to allocate, including padding for alignment to a cache line. */
static size_t extent(uint32_t width, uint32_t room) { return (size_t)width + ARITY * sibling_groups(room) + ARITY - 1; }

void agenda_free(struct agenda *agenda) {
    mem_unmap(agenda->block, extent(agenda->width, agenda->slots), NODE);
    mem_free(agenda->leaf);
    *agenda = (struct agenda){.next = AGENDA_ORDINARY};
}

/* Empties the first `leaves` leaves and their ancestors, in whole groups of siblings. */
static void clear_nodes(agenda_key *node, uint32_t width, uint32_t leaves) {
    uint32_t groups = sibling_groups(leaves);
    for (uint32_t level_start = width; level_start >= 1; level_start /= ARITY) {
        for (uint32_t i = 0; i < ARITY * groups; i++) {
            node[level_start + i] = AGENDA_EMPTY;
        }
        groups = sibling_groups(groups);
    }
}

/* Computes the ancestors of the first `leaves` leaves, from the bottom up. */
static void compute_inner_nodes(agenda_key *node, uint32_t width, uint32_t leaves) {
    uint32_t count = sibling_groups(leaves);
    for (uint32_t level_start = width / ARITY; level_start >= 1; level_start /= ARITY) {
        for (uint32_t i = level_start; i < level_start + count; i++) {
            node[i] = min_child(node, i * NODE);
        }
        count = sibling_groups(count);
    }
}

/* Moves the tree into a new array for `leaf_capacity` leaves, in which the first leaf has the number `width`. Initialises
 * only the nodes that these leaves need. */
static void rebuild(struct agenda *agenda, uint32_t width, uint32_t leaf_capacity) {
    void *block = mem_map(extent(width, leaf_capacity), NODE);
    uintptr_t aligned = ((uintptr_t)block + CACHE_LINE - 1) / CACHE_LINE * CACHE_LINE;
    agenda_key *node = (agenda_key *)aligned;

    clear_nodes(node, width, leaf_capacity);
    for (uint32_t i = 0; i < agenda->used; i++) {
        node[width + i] = agenda->node[agenda->width + i];
    }
    compute_inner_nodes(node, width, agenda->used);

    /* agenda->leaf holds the byte offset of each slot's leaf, or 0. NODE is the size of a node. */
    for (uint32_t slot = 0; slot < agenda->slots; slot++) {
        if (agenda->leaf[slot] != 0) {
            agenda->leaf[slot] += (width - agenda->width) * NODE;
        }
    }

    mem_unmap(agenda->block, extent(agenda->width, agenda->slots), NODE);
    agenda->block = block;
    agenda->node = node;
    agenda->width = width;
    bool is_first_build = agenda->span == 0;
    if (is_first_build) {
        agenda->span = ARITY;
    }
    /* The root is the common ancestor of the first `span` leaves. Each step up divides a node's number by ARITY, so
     * the steps from the first leaf divide it by `span` in all. */
    agenda->root = width / agenda->span * NODE;
}

void agenda_reserve(struct agenda *agenda, uint32_t slots) {
    CHECK(slots <= AGENDA_SLOTS_MAX);
    if (slots <= agenda->slots) {
        return;
    }

    /* The capacity at least doubles, so that the tree is rarely rebuilt. */
    uint32_t room = MAX(slots, 2 * agenda->slots);
    uint32_t width = agenda->width > 0 ? agenda->width : ARITY;
    while (width < room) {
        width *= ARITY;
    }

    /* rebuild needs a tree in which each event has a leaf, and each leaf an event. The hole is a leaf without an
     * event. The line is a FIFO queue of events without leaves. */
    remove_hole(agenda);
    bool line_is_in_use = agenda->aside != 0;
    if (line_is_in_use) {
        dissolve_line(agenda);
    }
    rebuild(agenda, width, room);

    agenda->leaf = mem_resize(agenda->leaf, room, sizeof *agenda->leaf);
    memset(agenda->leaf + agenda->slots, 0, (room - agenda->slots) * sizeof *agenda->leaf);
    agenda->slots = room;
}

static inline void fill_hole(struct agenda *agenda, uint32_t slot, agenda_key key) {
    uint32_t hole = agenda->hole;
    agenda->leaf[slot] = hole;
    agenda->hole = 0;
    if (agenda->used == 1 && agenda_parent(hole) == agenda->root) { /* the only event needs no comparison */
        *agenda_at(agenda->node, agenda->root) = key;
        *agenda_at(agenda->node, hole) = key;
    } else {
        agenda_replay(agenda, hole, key);
    }
}

/* Replaces the pending event of a slot, such as the timer of a waiter that is woken. The hole stays, because the waker
 * usually fills it next. */
static __attribute__((noinline)) void reschedule(struct agenda *agenda, uint32_t slot, agenda_key key) {
    if ((agenda->leaf[slot] & AGENDA_LINED) != 0) {
        remove_hole(agenda);
        agenda_leave_line(agenda, slot);
        add_leaf(agenda, slot, key);
        return;
    }

    replace_any(agenda, agenda->leaf[slot], key);
    if (agenda->hole != 0) {
        *agenda_at(agenda->node, agenda->root) = AGENDA_EMPTY; /* invariant 5 */
    }
}

ALWAYS_INLINE void put(struct agenda *agenda, uint32_t slot, agenda_key key) {
    if (agenda->leaf[slot] != 0) {
        reschedule(agenda, slot, key);
    } else if (agenda->hole != 0) {
        fill_hole(agenda, slot, key);
    } else {
        add_leaf(agenda, slot, key);
    }
}

/* Schedules an event at the present instant: in the FIFO queue agenda->line if possible, otherwise in the tree. */
static __attribute__((noinline)) void put_now(struct agenda *agenda, uint32_t slot, agenda_key key) {
    if (agenda->aside != 0) { /* otherwise a chain of wake-ups would keep refilling the hole */
        remove_hole(agenda);
    }
    if (agenda->leaf[slot] == 0 && agenda->hole == 0 && fits_line(agenda, key)) {
        join_line(agenda, slot, key);
    } else {
        put(agenda, slot, key);
    }
}

static __attribute__((noinline)) void grow(struct agenda *agenda, uint32_t slot) {
    CHECK(slot < AGENDA_SLOTS_MAX);
    agenda_reserve(agenda, slot + 1);
}

/* Not inlined, so that the usual path of agenda_schedule saves no registers. */
static __attribute__((noinline)) void grow_and_schedule(struct agenda *agenda, uint32_t slot, int64_t time_ns) {
    grow(agenda, slot);
    agenda_schedule(agenda, slot, time_ns);
}

void agenda_schedule(struct agenda *agenda, uint32_t slot, int64_t time_ns) {
    if (slot >= agenda->slots) {
        grow_and_schedule(agenda, slot, time_ns);
        return;
    }
    CHECK(time_ns >= agenda->now_ns);
    put(agenda, slot, agenda_key_of(time_ns, agenda_low(agenda, slot)));
}

void agenda_schedule_now(struct agenda *agenda, uint32_t slot) {
    if (slot >= agenda->slots) {
        grow(agenda, slot);
    }

    agenda_key key = agenda_key_of(agenda->now_ns, agenda_low(agenda, slot));
    bool line_has_room = agenda->aside != 0 && agenda->last - agenda->first < AGENDA_LINE;
    if (line_has_room && agenda->leaf[slot] == 0 && agenda->hole == 0) {
        append(agenda, slot, key);
    } else {
        put_now(agenda, slot, key);
    }
}

void agenda_schedule_urgent(struct agenda *agenda, uint32_t slot) {
    if (slot >= agenda->slots) {
        grow(agenda, slot);
    }
    put_now(agenda, slot, agenda_key_of(agenda->now_ns, agenda_low(agenda, slot) - AGENDA_ORDINARY));
}

bool agenda_pending(const struct agenda *agenda, uint32_t slot) {
    return slot < agenda->slots && agenda->leaf[slot] != 0;
}

void agenda_cancel(struct agenda *agenda, uint32_t slot) {
    remove_hole(agenda); /* remove_leaf must not move the hole, which belongs to no slot */
    if (!agenda_pending(agenda, slot)) {
        return;
    }
    if ((agenda->leaf[slot] & AGENDA_LINED) != 0) {
        agenda_leave_line(agenda, slot);
        return;
    }
    remove_leaf(agenda, agenda->leaf[slot]);
    agenda->leaf[slot] = 0;
}

__attribute__((noinline)) uint32_t agenda_rest(struct agenda *agenda) {
    if (agenda->hole != 0) {
        remove_hole(agenda);
        return agenda_come(agenda);
    }

    if (agenda->end_ns != 0 && agenda_any(agenda)) {
        int64_t limit_ns = (int64_t)(agenda->end_ns - 1);
        CHECK(limit_ns >= agenda->now_ns);
        agenda->now_ns = limit_ns;
    }
    return AGENDA_NONE;
}

int64_t agenda_first_ns(struct agenda *agenda) {
    remove_hole(agenda);
    if (!agenda_any(agenda)) {
        return INT64_MAX;
    }
    return (int64_t)wide_high(*agenda_at(agenda->node, agenda->root));
}

uint32_t agenda_pop(struct agenda *agenda, int64_t limit_ns) {
    uint32_t slot = agenda_next(agenda, limit_ns);
    if (slot != AGENDA_NONE) {
        agenda_take_out(agenda, slot);
    }
    return slot;
}

/* Finds the second earliest event by comparing the siblings along the path from the earliest event's leaf to the
 * root. */
uint32_t agenda_foresee(const struct agenda *agenda, uint32_t slot) {
    CHECK(agenda_pending(agenda, slot));
    agenda_key next = AGENDA_EMPTY;
    uint32_t leaf = agenda->leaf[slot];
    if ((leaf & AGENDA_LINED) != 0) {
        for (uint32_t i = agenda->last - 1; i != agenda->first; i--) {
            next = agenda_earlier(next, line_at(agenda, i));
        }
        leaf = agenda->aside;
    }

    for (uint32_t at = leaf; at != agenda->root; at = agenda_parent(at)) {
        next = agenda_earlier(next, agenda_min_sibling(agenda->node, at));
    }
    return next != AGENDA_EMPTY ? agenda_slot_of(next) : AGENDA_NONE;
}

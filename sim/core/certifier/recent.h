/* recent.h - tells whether an attempt has committed since a given commit, without a lookup of its versions. Private to
 * the certifier.
 *
 * A slot holds the latest commit among the ids that map to it, and the number of the commit before that one. Ids are
 * consecutive, and there are more slots than kept commits, so two recent commits rarely share a slot. If they do, the
 * answer errs towards "yes". */
#ifndef CCSIM_CORE_CERTIFIER_RECENT_H
#define CCSIM_CORE_CERTIFIER_RECENT_H

#include <stddef.h>
#include <stdint.h>

struct recent_slot {
    uint64_t id, seq;
    uint64_t displaced_seq;
};

struct recent {
    struct recent_slot *slots;
    size_t count; /* a power of two */
};

void recent_init(struct recent *recent);
void recent_free(struct recent *recent);
void recent_grow(struct recent *recent); /* doubles the slots */

/* Commits must be added in the order of their numbers. */
static inline void recent_add(struct recent *recent, uint64_t id, uint64_t seq) {
    struct recent_slot *slot = &recent->slots[id & (recent->count - 1)];
    *slot = (struct recent_slot){.id = id, .seq = seq, .displaced_seq = slot->seq};
}

/* Returns false only if attempt `id` was not added with a number above `seq`. */
static inline bool recent_may_follow(const struct recent *recent, uint64_t id, uint64_t seq) {
    const struct recent_slot *slot = &recent->slots[id & (recent->count - 1)];
    uint64_t latest_possible = slot->id == id ? slot->seq : slot->displaced_seq;
    return latest_possible > seq;
}

#endif

#include "sim/core/certifier/recent.h"

#include "sim/core/base/memory.h"

enum { SLOTS_FIRST = 256 };

void recent_init(struct recent *recent) {
    *recent = (struct recent){.slots = mem_map(SLOTS_FIRST, sizeof *recent->slots), .count = SLOTS_FIRST};
}

void recent_free(struct recent *recent) { mem_unmap(recent->slots, recent->count, sizeof *recent->slots); }

/* Each slot splits in two. The displaced commit may belong to either. */
void recent_grow(struct recent *recent) {
    struct recent grown = {.slots = mem_map(recent->count * 2, sizeof *recent->slots), .count = recent->count * 2};
    for (size_t i = 0; i < recent->count; i++) {
        struct recent_slot slot = recent->slots[i];
        size_t home = i + (size_t)(slot.id & recent->count);
        size_t other_half = home ^ recent->count;
        grown.slots[home] = slot;
        slot.seq = slot.displaced_seq;
        grown.slots[other_half] = slot;
    }

    recent_free(recent);
    *recent = grown;
}

/* id_map.h - a hash table from 64-bit ids to pointers or counts.
 *
 * It suits entries that come and go with transactions: unlike hash_table.h, it allocates only when it grows. It cannot
 * be iterated, so results stay deterministic even if the ids are addresses.
 *
 * Invariants (linear probing)
 *  1. At most half of the entries are in use.
 *  2. No free entry lies between the place to which an id hashes, its *home*, and the id's entry. */
#ifndef CCSIM_CORE_BASE_ID_MAP_H
#define CCSIM_CORE_BASE_ID_MAP_H

#include <stddef.h>
#include <stdint.h>

/* A pointer to an entry is valid until the next id_map_find_or_add or id_map_remove. */
struct id_entry {
    uint64_t id; /* 0: the entry is free */
    union {
        int64_t count;
        void *item;
    };
};

/* A zeroed map is empty. */
struct id_map {
    struct id_entry *entries;
    size_t count, capacity; /* the capacity is 0 or a power of two */
};

void id_map_free(struct id_map *map);

/* Returns the entry of the id, or NULL. */
struct id_entry *id_map_find(const struct id_map *map, uint64_t id);
/* Returns the entry of the id, which must not be 0. A new entry has the count 0. */
struct id_entry *id_map_find_or_add(struct id_map *map, uint64_t id);
void id_map_remove(struct id_map *map, struct id_entry *entry);

#endif

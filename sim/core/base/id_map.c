#include "sim/core/base/id_map.h"

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"

enum { CAPACITY_FIRST = 64 };

void id_map_free(struct id_map *map) {
    mem_free(map->entries);
    *map = (struct id_map){0};
}

/* Fibonacci hashing: the highest bits of the product depend on all bits of the id. */
static size_t home_of(const struct id_map *map, uint64_t id) {
    const uint64_t golden_ratio = UINT64_C(0x9e3779b97f4a7c15);
    int bits = __builtin_ctzll(map->capacity);
    return (size_t)((id * golden_ratio) >> (64 - bits));
}

static size_t next_place(const struct id_map *map, size_t at) { return (at + 1) & (map->capacity - 1); }

static size_t distance(const struct id_map *map, size_t from, size_t to) { return (to - from) & (map->capacity - 1); }

/* Returns the entry of the id, or the free entry in which it belongs. */
static struct id_entry *probe(const struct id_map *map, uint64_t id) {
    size_t at = home_of(map, id);
    while (map->entries[at].id != id && map->entries[at].id != 0) {
        at = next_place(map, at);
    }
    return &map->entries[at];
}

static void grow(struct id_map *map) {
    struct id_map old = *map;
    map->capacity = old.capacity > 0 ? old.capacity * 2 : CAPACITY_FIRST;
    map->entries = mem_new(map->capacity, sizeof *map->entries);

    for (size_t i = 0; i < old.capacity; i++) {
        if (old.entries[i].id != 0) {
            *probe(map, old.entries[i].id) = old.entries[i];
        }
    }
    id_map_free(&old);
}

struct id_entry *id_map_find(const struct id_map *map, uint64_t id) {
    if (map->count == 0) {
        return NULL;
    }
    struct id_entry *entry = probe(map, id);
    return entry->id != 0 ? entry : NULL;
}

struct id_entry *id_map_find_or_add(struct id_map *map, uint64_t id) {
    CHECK(id != 0);
    if (map->count * 2 >= map->capacity) {
        grow(map);
    }

    struct id_entry *entry = probe(map, id);
    if (entry->id == 0) {
        *entry = (struct id_entry){.id = id};
        map->count++;
    }
    return entry;
}

/* Later entries move back into the hole, which keeps invariant 2. */
void id_map_remove(struct id_map *map, struct id_entry *entry) {
    size_t hole = (size_t)(entry - map->entries);
    for (size_t at = next_place(map, hole); map->entries[at].id != 0; at = next_place(map, at)) {
        size_t home = home_of(map, map->entries[at].id);
        bool probe_passes_hole = distance(map, home, at) >= distance(map, hole, at);
        if (probe_passes_hole) {
            map->entries[hole] = map->entries[at];
            hole = at;
        }
    }

    map->entries[hole].id = 0;
    map->count--;
}

/* sql_arena.c - hands out blocks from large zeroed slabs (sql_arena.h). The first word of each slab points to the
 * slab before it. A list that grows gets a new block, and its old block stays until the arena is freed. */
#include "sim/sql/data/sql_arena.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/memory.h"

enum { SLAB_BYTES = 16 << 10, ALIGNMENT = 16 };

void *sql_arena_new(struct sql_arena *arena, size_t count, size_t size) {
    size_t bytes = (count * size / ALIGNMENT + 1) * ALIGNMENT;
    if (arena->next == NULL || bytes > (size_t)(arena->end - arena->next)) {
        size_t room = MAX(bytes, (size_t)SLAB_BYTES);
        void **slab = mem_new(1, ALIGNMENT + room);
        *slab = arena->slabs;
        arena->slabs = slab;
        arena->next = (char *)slab + ALIGNMENT;
        arena->end = arena->next + room;
    }

    arena->next += bytes;
    return arena->next - bytes;
}

void *sql_arena_copy(struct sql_arena *arena, const void *bytes, size_t size) {
    return memcpy(sql_arena_new(arena, 1, size), bytes, size);
}

char *sql_arena_string(struct sql_arena *arena, const char *bytes, size_t length) {
    return memcpy(sql_arena_new(arena, 1, length + 1), bytes, length);
}

void *sql_arena_grow(struct sql_arena *arena, const void *items, size_t *capacity, size_t size) {
    size_t before = *capacity;
    *capacity = before == 0 ? 4 : before * 2;
    void *grown = sql_arena_new(arena, *capacity, size);
    if (before > 0) {
        memcpy(grown, items, before * size);
    }
    return grown;
}

struct sql_arena sql_arena_mark(struct sql_arena *arena) {
    struct sql_arena mark = *arena;
    arena->next = NULL; /* later blocks get their own slabs, so the rest of this one stays zeroed */
    return mark;
}

void sql_arena_return(struct sql_arena *arena, struct sql_arena mark) {
    while (arena->slabs != mark.slabs) {
        void **slab = arena->slabs;
        CHECK(slab != NULL); /* the mark belongs to this arena, and its slab has not been freed */
        arena->slabs = *slab;
        mem_free(slab);
    }
    *arena = mark;
}

void sql_arena_free(struct sql_arena *arena) { sql_arena_return(arena, (struct sql_arena){0}); }

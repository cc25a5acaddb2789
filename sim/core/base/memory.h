/* memory.h - all allocation of memory. There are four kinds.
 *
 * Blocks (mem_new) hold data that lives as long as a run or a config.
 *
 * Mapped blocks (mem_map) hold large tables with random access. They use huge pages to avoid TLB misses.
 *
 * A pool holds objects of one size that transactions allocate and free. It reuses the object freed last, which is
 * probably still cached. It grows by slabs and returns memory only in pool_free.
 *
 * A vector is a growable array. It keeps its capacity when it is emptied, so it soon stops allocating.
 *
 * Objects of pools and vectors are aligned to a cache line if their size is a multiple of one. No allocation returns
 * NULL: if memory runs out, the process prints a message and exits with code 3. */
#ifndef CCSIM_CORE_BASE_MEMORY_H
#define CCSIM_CORE_BASE_MEMORY_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/inline.h"

enum { MEMORY_LINE = 64 }; /* bytes of a cache line */

/* Prefetches `pointer`. Prefetching NULL costs a page table walk, so in that case it prefetches `at_hand`, which can
 * be any cached address. */
ALWAYS_INLINE void mem_prefetch(const void *pointer, const void *at_hand) {
    __builtin_prefetch(pointer != NULL ? pointer : at_hand, 1);
}

void *mem_new(size_t count, size_t size);                 /* zeroed; untouched pages of large blocks cost no memory */
void *mem_resize(void *block, size_t count, size_t size); /* like realloc: added bytes are not zeroed */
void mem_free(void *block);                               /* NULL is allowed */
char *mem_string(const char *text);                       /* a copy, to be freed with mem_free */

void *mem_map(size_t count, size_t size); /* zeroed; untouched pages cost no memory */
void mem_unmap(void *block, size_t count, size_t size);

struct pool {
    size_t size;       /* bytes of one object, a multiple of 8, at least 8 */
    size_t slab_count; /* number of objects that the next slab will hold */
    void *free_list;   /* free objects, linked by their first words */
    char *next, *end;  /* the unused part of the newest slab */
    void *slabs;       /* all slabs, newest first, linked by their first words */
};

void pool_init(struct pool *pool, size_t object_size);
void pool_free(struct pool *pool);
void *pool_grow(struct pool *pool); /* the slow path of pool_get */

/* Returns an uninitialised object. */
static inline void *pool_get(struct pool *pool) {
    void *object = pool->free_list;
    if (object != NULL) {
        pool->free_list = *(void **)object;
        mem_prefetch(pool->free_list, pool);
        return object;
    }
    return pool_grow(pool);
}

/* Whether the free list has an object, so that pool_get needs no function call. */
static inline bool pool_has_used(const struct pool *pool) { return pool->free_list != NULL; }

static inline void pool_put(struct pool *pool, void *object) {
    *(void **)object = pool->free_list;
    pool->free_list = object;
}

/* Frees a list of objects, linked by their first words from `first` to `last`. */
static inline void pool_put_chain(struct pool *pool, void *first, void *last) {
    *(void **)last = pool->free_list;
    pool->free_list = first;
}

/* Declares a growable array. Example: VECTOR(struct lock *) waiting = {0}; */
#define VECTOR(type)            \
    struct {                    \
        type *items;            \
        size_t count, capacity; \
    }

/* Appends `value`. */
#define vector_push(vector, value)                                                                            \
    do {                                                                                                      \
        if ((vector)->count == (vector)->capacity) {                                                          \
            (vector)->items = mem_vector_grow((vector)->items, &(vector)->capacity, sizeof *(vector)->items); \
        }                                                                                                     \
        (vector)->items[(vector)->count++] = (value);                                                         \
    } while (0)

/* Appends an uninitialised item and returns its address. */
#define vector_add(vector)                                                                                          \
    ((vector)->count == (vector)->capacity                                                                          \
         ? (void)((vector)->items = mem_vector_grow((vector)->items, &(vector)->capacity, sizeof *(vector)->items)) \
         : (void)0,                                                                                                 \
     &(vector)->items[(vector)->count++])

#define vector_free(vector)                       \
    do {                                          \
        mem_free((vector)->items);                \
        (vector)->items = NULL;                   \
        (vector)->count = (vector)->capacity = 0; \
    } while (0)

/* Enlarges the array and updates *capacity. If `items` is NULL, allocates a new array larger than *capacity. */
void *mem_vector_grow(void *items, size_t *capacity, size_t size);

#endif

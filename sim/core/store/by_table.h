/* by_table.h - an array with one item for each table. It grows on demand, so a small schema does not pay for
 * STORE_TABLES_MAX items. All zero is an empty array. */
#ifndef CCSIM_CORE_STORE_BY_TABLE_H
#define CCSIM_CORE_STORE_BY_TABLE_H

#include <string.h>

#include "sim/core/base/memory.h"

struct by_table {
    char *items; /* free it with mem_free */
    size_t bytes;
};

void by_table_grow(struct by_table *array, size_t bytes);

/* The item of `size` bytes at `index`, or NULL if the array does not reach it yet. */
static inline void *by_table_find(const struct by_table *array, int index, size_t size) {
    /* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): an array with bytes has items */
    return (size_t)index * size < array->bytes ? array->items + (size_t)index * size : NULL;
}

/* A new item is zero. A later call with a higher index may move all items. */
static inline void *by_table_at(struct by_table *array, int index, size_t size) {
    if ((size_t)index * size >= array->bytes) {
        by_table_grow(array, ((size_t)index + 1) * size);
    }
    /* NOLINTNEXTLINE(clang-analyzer-core.NullPointerArithm): an array with bytes has items */
    return array->items + (size_t)index * size;
}

static inline void by_table_zero(struct by_table *array) {
    if (array->bytes > 0) {
        memset(array->items, 0, array->bytes);
    }
}

#endif

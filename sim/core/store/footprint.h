/* footprint.h - the accesses that a transaction declares before its first statement.
 *
 * A footprint has one item for each row accessed by key, with the strongest use of that row, and one item for each
 * scanned range. Items are sorted by table and key, ranges first at equal keys. Ranges may overlap each other and
 * the single rows. */
#ifndef CCSIM_CORE_STORE_FOOTPRINT_H
#define CCSIM_CORE_STORE_FOOTPRINT_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/condition.h"

struct table;

/* Weakest first. READ includes FOR SHARE, and LOCK is FOR UPDATE. WRITE changes an existing row. INSERT may create a
 * row. */
enum footprint_use { FOOTPRINT_READ, FOOTPRINT_LOCK, FOOTPRINT_WRITE, FOOTPRINT_INSERT };

struct footprint_item {
    struct table *table;
    int64_t key;
    enum footprint_use use;
    bool scan;                  /* the item is the range key .. last, including its absent keys */
    int64_t last;               /* scans only */
    struct condition condition; /* scans only: the rows that match */
};

struct footprint {
    struct footprint_item *items;
    size_t count, capacity;
};

/* Returned in place of a number of items if the program does not know its accesses in advance. */
#define FOOTPRINT_UNKNOWN ((size_t)-1)

/* The largest result of workload_ops.partition_keys. */
enum { PARTITION_KEYS_MAX = 16 };

/* Adds an access, in any order. If the array is full, only the count grows. */
static inline void footprint_add(struct footprint *footprint, struct footprint_item item) {
    if (footprint->count < footprint->capacity) {
        footprint->items[footprint->count] = item;
    }
    footprint->count++;
}
static inline void footprint_add_row(struct footprint *footprint, struct table *table, int64_t key,
                                     enum footprint_use use) {
    if (footprint->count < footprint->capacity) { /* filled in place to avoid a copy */
        struct footprint_item *item = &footprint->items[footprint->count];
        item->table = table;
        item->key = key;
        item->use = use;
        item->scan = false;
    }
    footprint->count++;
}

/* Sorts the items and merges those for the same row or range. */
void footprint_arrange(struct footprint *footprint);

#endif

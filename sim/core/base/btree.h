/* btree.h - a B+tree (Comer 1979) from int64 keys to pointers. A search misses the cache in few places.
 *
 * Each entry also has a *hint* for its user, so that the user can search by a second order that agrees with the keys.
 *
 * Invariants
 *  1. The entries of a page ascend by key, and all leaves have the same depth.
 *  2. An entry of an inner page points to a child, and has the key and the hint of the child's first entry.
 *  3. No page is empty. Pages are never merged, because that saves little space (Johnson and Shasha 1993). */
#ifndef CCSIM_CORE_BASE_BTREE_H
#define CCSIM_CORE_BASE_BTREE_H

#include "sim/core/base/memory.h"

enum { BTREE_FANOUT = 31 };

struct btree_entry {
    int64_t key;
    void *item;
    uint64_t hint[2];
};

struct btree_page {
    size_t count, height; /* a leaf has the height 0 */
    alignas(32) struct btree_entry entries[BTREE_FANOUT];
};

struct btree {
    struct btree_page *root; /* NULL if the tree is empty */
    struct pool pages;
};

void btree_init(struct btree *tree);
void btree_free(struct btree *tree);

void btree_insert(struct btree *tree, struct btree_entry entry); /* the key must be new */
void btree_remove(struct btree *tree, int64_t key);              /* the key must exist */
/* The last entry with a key <= `key`, or NULL. It is valid until the tree changes. */
const struct btree_entry *btree_floor(const struct btree *tree, int64_t key);
/* Visits the entries in their order. `page` is the root, and may be NULL. */
void btree_visit(const struct btree_page *page, void (*visit)(void *context, const struct btree_entry *entry),
                 void *context);

/* The child of an entry of `page`, or NULL if the page is a leaf. The lines of a leaf are seldom cached, so they are
 * fetched together. */
static inline const struct btree_page *btree_child(const struct btree_page *page, size_t slot) {
    const char *child = page->height > 0 ? page->entries[slot].item : NULL;
    if (page->height == 1) {
        for (size_t offset = 0; offset < sizeof *page; offset += MEMORY_LINE) {
            __builtin_prefetch(child + offset);
        }
    }
    return (const void *)child;
}

/* The user's item for an entry of any page (invariant 2). */
static inline void *btree_item(const struct btree_page *page, size_t slot) {
    while (page->height > 0) {
        page = page->entries[slot].item;
        slot = 0;
    }
    return page->entries[slot].item;
}

#endif

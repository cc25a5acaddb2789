/* pages.h - divides a table or an index into pages, as PostgreSQL does. Its SIREAD locks cover such pages.
 *
 * A page of a table is a fixed range of row ids. A page of an index, a *leaf*, is a range of keys that splits when its
 * entries no longer fit. The store does not know the bytes of a row or an entry, so the table's creator supplies them.
 *
 * Invariants
 *  1. The leaves are sorted, and the first one begins at INT64_MIN. So each key has exactly one leaf.
 *  2. The number of a leaf is never used again.
 *
 * Source: "B-Tree Indexes" and the fillfactor of CREATE INDEX, in the manual of PostgreSQL 18.
 * Differs from the engine: an entry that no snapshot can see takes no room, whereas the server may keep it until VACUUM. */
#ifndef CCSIM_CORE_STORE_PAGES_H
#define CCSIM_CORE_STORE_PAGES_H

#include "sim/core/store/layout.h"

/* A row or an entry, during a walk through one page. */
struct page_item {
    int64_t key;
    const struct record *record;
    /* With these, item_bytes recognises equal entries. They are zero at the start of a page. */
    const int64_t *previous_columns;
    int64_t repeats;
};

struct page_layout {
    int64_t page_bytes;
    int64_t (*item_bytes)(const void *context, struct page_item *item); /* returns at least 1 */
    const void *context;
    bool is_built_sorted; /* the index was built from existing rows */
};

struct leaf {
    int64_t first; /* its lowest key. It ends before the next leaf */
    int64_t number;
    int64_t room; /* the entries that should still fit. Deletes do not raise it, so the leaf is measured again at 0 */
};

struct pages {
    struct page_layout layout;
    int64_t initial_rows;
    int64_t rows_in_page;       /* of a table; 0 before the first use */
    VECTOR(struct leaf) leaves; /* of an index */
    int64_t next_number;
};

/* Some keys have moved from one leaf to another. */
struct leaf_move {
    int64_t from, to;
};

static inline bool table_has_leaves(const struct table *table) { return table->pages != NULL && table->owner != NULL; }

/* Sets table->pages. Call it after the table has got its initial rows. */
void pages_build(struct store *store, struct table *table, struct page_layout layout);
void pages_free(struct pages *pages);
/* Whether the table or index has grown by half since pages_build. */
bool pages_have_grown(const struct table *table);

/* The rows in each page of a table. The first call fixes the number, so a table that starts empty has a row by then. */
int64_t pages_rows_in_page(struct store *store, struct table *table);

/* Returns the leaf of a key. It is valid until the leaves change. */
struct leaf *pages_find_leaf(const struct table *index, int64_t key);
int64_t pages_last_key(const struct table *index, const struct leaf *leaf);
/* Counts a new entry. Returns true and sets *move if its leaf has split. */
bool pages_insert(struct store *store, struct table *index, int64_t key, struct leaf_move *move);
/* If the key's leaf has no entries, joins it to the previous leaf, sets *move and returns true. */
bool pages_drop_empty(struct store *store, struct table *index, int64_t key, struct leaf_move *move);
/* Whether the key lies at the end of the index, as rising keys do. */
bool pages_is_at_end(struct store *store, struct table *index, int64_t key);

#endif

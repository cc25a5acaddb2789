#include "sim/core/store/pages.h"

#include <sys/param.h>

#include "sim/core/store/store.h"

/* Percentages of a page. */
enum { FILLFACTOR = 90 };  /* a sorted build and a split of the last leaf leave this much in a leaf */
enum { NEARLY_FULL = 97 }; /* a fuller leaf splits, so that it need not be measured at each insert */

/* ---- Measuring ---- */

/* Some consecutive rows or entries. */
struct extent {
    int64_t items, bytes;
    int64_t next;     /* the key of the first item that did not fit, or INT64_MAX */
    bool is_in_order; /* the entries were inserted in the order of the index */
};

/* Measures the items from `first` to `last`, as far as they fit into `bytes_max`. The first item always fits. */
static struct extent measure(struct store *store, struct table *table, int64_t first, int64_t last, int64_t bytes_max) {
    const struct page_layout *layout = &table->pages->layout;
    struct extent extent = {.next = INT64_MAX, .is_in_order = true};
    struct page_item item = {0};
    int64_t previous_row_id = INT64_MIN;

    struct record *record = store_next(store, table, first, NULL, &item.key);
    while (item.key <= last && item.key != INT64_MAX) {
        item.record = record;
        int64_t bytes = layout->item_bytes(layout->context, &item);
        if (extent.items > 0 && extent.bytes + bytes > bytes_max) {
            extent.next = item.key;
            break;
        }
        extent.items++;
        extent.bytes += bytes;

        int64_t row_id;
        if (extent.is_in_order && store_committed_value(table, record, item.key, &row_id)) {
            extent.is_in_order = row_id > previous_row_id;
            previous_row_id = row_id;
        }
        record = store_after(store, table, record, NULL, &item.key);
    }
    return extent;
}

/* The number of further items of the same mean size that fit into the extent's page. */
static int64_t room_beside(const struct pages *pages, struct extent extent) {
    return (pages->layout.page_bytes - extent.bytes) * extent.items / MAX(extent.bytes, 1);
}

int64_t pages_rows_in_page(struct store *store, struct table *table) {
    enum { SAMPLED_PAGES = 8 };
    struct pages *pages = table->pages;
    if (pages->rows_in_page == 0) {
        struct extent sample = measure(store, table, INT64_MIN, INT64_MAX, SAMPLED_PAGES * pages->layout.page_bytes);
        pages->rows_in_page = MAX(pages->layout.page_bytes * sample.items / MAX(sample.bytes, 1), 1);
    }
    return pages->rows_in_page;
}

/* ---- The initial leaves ---- */

/* After inserts in random order, the leaves are between half full and full. A fuller leaf gets more inserts, so a fill x
 * has the density 1 / x^2, whose mean is ln 2. The leaves take its quantiles 1 / (2 - u) in turn. */
static int64_t random_fill_bytes(const struct pages *pages) {
    enum { QUANTILES = 8, STRIDE = 3 };
    int64_t quantile = pages->next_number * STRIDE % QUANTILES;
    double u = ((double)quantile + 0.5) / (double)QUANTILES;
    return (int64_t)((double)pages->layout.page_bytes / (2 - u));
}

/* Returns the entries of the leaf that begins at `first`. */
static struct extent initial_extent(struct store *store, struct table *index, int64_t first) {
    const struct page_layout *layout = &index->pages->layout;
    if (first == INT64_MIN) {
        struct extent root = measure(store, index, first, INT64_MAX, layout->page_bytes);
        if (root.next == INT64_MAX) {
            return root;
        }
    }

    if (!layout->is_built_sorted) {
        struct extent extent = measure(store, index, first, INT64_MAX, random_fill_bytes(index->pages));
        if (!extent.is_in_order) {
            return extent;
        }
    }
    return measure(store, index, first, INT64_MAX, layout->page_bytes * FILLFACTOR / 100);
}

void pages_build(struct store *store, struct table *table, struct page_layout layout) {
    struct pages *pages = mem_new(1, sizeof *pages);
    *pages = (struct pages){.layout = layout, .initial_rows = table->committed_rows};
    table->pages = pages;
    if (!table_has_leaves(table)) {
        return;
    }

    for (int64_t first = INT64_MIN; first != INT64_MAX;) {
        struct extent extent = initial_extent(store, table, first);
        struct leaf leaf = {.first = first, .number = pages->next_number++, .room = room_beside(pages, extent)};
        vector_push(&pages->leaves, leaf);
        first = extent.next;
    }
}

void pages_free(struct pages *pages) {
    if (pages != NULL) {
        vector_free(&pages->leaves);
        mem_free(pages);
    }
}

bool pages_have_grown(const struct table *table) {
    enum { GROWTH_MIN = 20 }; /* a table that stays nearly empty, such as a queue, varies by a few rows */
    int64_t growth = table->committed_rows - table->pages->initial_rows;
    return growth >= MAX(table->pages->initial_rows / 2, GROWTH_MIN);
}

/* ---- Leaves ---- */

struct leaf *pages_find_leaf(const struct table *index, int64_t key) {
    struct leaf *leaves = index->pages->leaves.items;
    size_t low = 0, high = index->pages->leaves.count;
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        if (leaves[middle].first <= key) {
            low = middle;
        } else {
            high = middle;
        }
    }
    return &leaves[low];
}

static size_t leaves_behind(const struct pages *pages, const struct leaf *leaf) {
    return pages->leaves.count - 1 - (size_t)(leaf - pages->leaves.items);
}

int64_t pages_last_key(const struct table *index, const struct leaf *leaf) {
    return leaves_behind(index->pages, leaf) > 0 ? leaf[1].first - 1 : INT64_MAX;
}

/* `all` has the leaf's entries. The last leaf keeps most of them, because rising keys would never fill it again. */
static struct leaf_move split(struct store *store, struct table *index, struct leaf *leaf, struct extent all) {
    struct pages *pages = index->pages;
    size_t behind = leaves_behind(pages, leaf);
    int64_t kept_bytes = behind == 0 ? all.bytes * FILLFACTOR / 100 : all.bytes / 2;
    struct extent kept = measure(store, index, leaf->first, INT64_MAX, kept_bytes);
    struct extent moved = {.items = all.items - kept.items, .bytes = all.bytes - kept.bytes};
    struct leaf_move move = {.from = leaf->number, .to = pages->next_number++};
    leaf->room = room_beside(pages, kept);

    vector_push(&pages->leaves, (struct leaf){0});
    struct leaf *added = &pages->leaves.items[pages->leaves.count - 1 - behind];
    memmove(added + 1, added, behind * sizeof *added);
    *added = (struct leaf){.first = kept.next, .number = move.to, .room = room_beside(pages, moved)};
    return move;
}

bool pages_insert(struct store *store, struct table *index, int64_t key, struct leaf_move *move) {
    struct leaf *leaf = pages_find_leaf(index, key);
    if (leaf->room > 0) {
        leaf->room--;
        return false;
    }

    struct extent all = measure(store, index, leaf->first, pages_last_key(index, leaf), INT64_MAX);
    leaf->room = room_beside(index->pages, all) - 1;
    bool is_full = leaf->room < 0 || all.bytes > index->pages->layout.page_bytes * NEARLY_FULL / 100;
    if (!is_full || all.items < 2) {
        return false;
    }

    *move = split(store, index, leaf, all);
    pages_find_leaf(index, key)->room--;
    return true;
}

bool pages_drop_empty(struct store *store, struct table *index, int64_t key, struct leaf_move *move) {
    struct leaf *leaf = pages_find_leaf(index, key);
    int64_t entry;
    store_next(store, index, leaf->first, NULL, &entry);
    bool has_entry = entry != INT64_MAX && entry <= pages_last_key(index, leaf);
    if (has_entry || leaf->first == INT64_MIN) {
        return false;
    }

    *move = (struct leaf_move){.from = leaf->number, .to = leaf[-1].number};
    memmove(leaf, leaf + 1, leaves_behind(index->pages, leaf) * sizeof *leaf);
    index->pages->leaves.count--;
    return true;
}

/* In a small index, all keys are in the last leaf. So the key must also be among the highest tenth. */
bool pages_is_at_end(struct store *store, struct table *index, int64_t key) {
    if (leaves_behind(index->pages, pages_find_leaf(index, key)) > 0) {
        return false;
    }

    int64_t higher = 0, unused;
    struct record *record = store_next(store, index, key + 1, NULL, &key);
    while (key != INT64_MAX && higher <= index->committed_rows / 10) {
        if (store_committed_value(index, record, key, &unused)) {
            higher++;
        }
        record = store_after(store, index, record, NULL, &key);
    }
    return higher <= index->committed_rows / 10;
}

#include "sim/core/base/btree.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"

enum { KEPT_MIN = BTREE_FANOUT / 2, KEPT_MAX = BTREE_FANOUT * 7 / 8 }; /* the entries that a split page keeps */

void btree_init(struct btree *tree) {
    tree->root = NULL;
    pool_init(&tree->pages, sizeof(struct btree_page));
}

void btree_free(struct btree *tree) { pool_free(&tree->pages); }

static inline bool is_inner(const struct btree_page *page) { return page->height > 0; }

/* The number of entries with a key <= `key`. New keys often follow all others, so the last entry is tested first. */
static size_t count_up_to(const struct btree_page *page, int64_t key) {
    size_t low = 0, high = page->count;
    for (size_t middle = high - 1; low < high; middle = (low + high) / 2) {
        if (page->entries[middle].key <= key) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

const struct btree_entry *btree_floor(const struct btree *tree, int64_t key) {
    const struct btree_page *page = tree->root;
    while (page != NULL) {
        size_t count = count_up_to(page, key);
        if (count == 0) {
            return NULL;
        }
        if (page->height == 0) {
            return &page->entries[count - 1];
        }
        page = btree_child(page, count - 1);
    }
    return NULL;
}

void btree_visit(const struct btree_page *page, void (*visit)(void *context, const struct btree_entry *entry),
                 void *context) {
    if (page == NULL) {
        return;
    }

    for (size_t i = 0; i < page->count; i++) {
        if (is_inner(page)) {
            btree_visit(page->entries[i].item, visit, context);
        } else {
            visit(context, &page->entries[i]);
        }
    }
}

/* ---- Changes ---- */

static struct btree_page *new_page(struct btree *tree, size_t height, const struct btree_entry *entries, size_t count) {
    struct btree_page *page = pool_get(&tree->pages);
    page->count = count;
    page->height = height;
    memcpy(page->entries, entries, count * sizeof *entries);
    return page;
}

static struct btree_entry entry_of(struct btree_page *child) {
    struct btree_entry entry = child->entries[0];
    entry.item = child;
    return entry;
}

/* Returns the upper part of the page if it splits, or NULL. A page splits near the new entry, so that ascending keys
 * leave their pages almost full. */
static struct btree_page *add(struct btree *tree, struct btree_page *page, struct btree_entry entry) {
    size_t slot = count_up_to(page, entry.key);
    if (is_inner(page)) {
        struct btree_page *child = page->entries[slot > 0 ? slot - 1 : 0].item;
        struct btree_page *sibling = add(tree, child, entry);
        if (slot == 0) { /* the key is the new smallest, and an inner entry repeats its child's first key */
            page->entries[0] = entry_of(child);
            slot = 1; /* a sibling goes behind that child */
        }
        if (sibling == NULL) {
            return NULL;
        }
        entry = entry_of(sibling); /* the child has split, so this page gets an entry for the new part */
    }
    CHECK(slot == 0 || page->entries[slot - 1].key < entry.key);

    struct btree_page *upper = NULL;
    if (page->count == BTREE_FANOUT) {
        /* The page keeps the entries before the slot, within these limits. The rest moves to `upper`. */
        page->count = MIN(MAX(slot, KEPT_MIN), KEPT_MAX);
        upper = new_page(tree, page->height, page->entries + page->count, BTREE_FANOUT - page->count);
        if (slot > page->count) {
            slot -= page->count;
            page = upper;
        }
    }

    memmove(page->entries + slot + 1, page->entries + slot, (page->count - slot) * sizeof entry);
    page->count++;
    page->entries[slot] = entry;
    return upper;
}

void btree_insert(struct btree *tree, struct btree_entry entry) {
    if (tree->root == NULL) {
        tree->root = new_page(tree, 0, &entry, 1);
        return;
    }

    struct btree_page *upper = add(tree, tree->root, entry);
    if (upper != NULL) {
        struct btree_entry halves[] = {entry_of(tree->root), entry_of(upper)};
        tree->root = new_page(tree, upper->height + 1, halves, 2);
    }
}

/* Returns false if the page has become empty and is freed. */
static bool drop(struct btree *tree, struct btree_page *page, int64_t key) {
    size_t count = count_up_to(page, key);
    CHECK(count > 0);
    struct btree_entry *entry = &page->entries[count - 1];
    CHECK(is_inner(page) || entry->key == key);

    if (is_inner(page)) {
        bool child_remains = drop(tree, entry->item, key);
        if (child_remains) {
            *entry = entry_of(entry->item); /* the child's first key may have changed */
            return true;
        }
    }

    if (page->count == 1) {
        pool_put(&tree->pages, page);
        return false;
    }
    size_t entries_behind = page->count - count;
    memmove(entry, entry + 1, entries_behind * sizeof *entry);
    page->count--;
    return true;
}

void btree_remove(struct btree *tree, int64_t key) {
    CHECK(tree->root != NULL);
    bool root_remains = drop(tree, tree->root, key);
    if (!root_remains) {
        tree->root = NULL;
        return;
    }

    while (tree->root->height > 0 && tree->root->count == 1) {
        struct btree_page *root = tree->root;
        tree->root = root->entries[0].item;
        pool_put(&tree->pages, root);
    }
}

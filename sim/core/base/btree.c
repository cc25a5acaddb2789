#include "sim/core/base/btree.h"

#include <string.h>

#include "sim/core/base/assertion.h"

enum { KEPT_MIN = BTREE_FANOUT / 2, KEPT_MAX = BTREE_FANOUT * 7 / 8 }; /* the entries that a split page keeps */

void btree_init(struct btree *tree) {
    tree->root = NULL;
    pool_init(&tree->pages, sizeof(struct btree_page));
}

void btree_free(struct btree *tree) { pool_free(&tree->pages); }

/* The number of entries with a key <= `key`. New keys often follow all others. */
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
    size_t count;
    for (const struct btree_page *page = tree->root; page != NULL && (count = count_up_to(page, key)) > 0;
         page = btree_child(page, count - 1)) {
        if (page->height == 0) {
            return &page->entries[count - 1];
        }
    }
    return NULL;
}

void btree_visit(const struct btree_page *page, void (*visit)(void *context, const struct btree_entry *entry),
                 void *context) {
    for (size_t i = 0; page != NULL && i < page->count; i++) {
        if (page->height > 0) {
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
    struct btree_page *upper = NULL;
    if (page->height > 0) {
        struct btree_page *child = page->entries[slot - (slot > 0)].item, *sibling = add(tree, child, entry);
        if (slot == 0) {
            page->entries[slot++] = entry_of(child);
        }
        if (sibling == NULL) {
            return NULL;
        }
        entry = entry_of(sibling);
    }
    CHECK(slot == 0 || page->entries[slot - 1].key < entry.key);
    if (page->count == BTREE_FANOUT) {
        page->count = slot < KEPT_MIN ? KEPT_MIN : slot > KEPT_MAX ? KEPT_MAX : slot;
        upper = new_page(tree, page->height, page->entries + page->count, BTREE_FANOUT - page->count);
        if (slot > page->count) {
            slot -= page->count;
            page = upper;
        }
    }
    memmove(page->entries + slot + 1, page->entries + slot, (page->count++ - slot) * sizeof entry);
    page->entries[slot] = entry;
    return upper;
}

void btree_insert(struct btree *tree, struct btree_entry entry) {
    struct btree_page *upper;
    if (tree->root == NULL) {
        tree->root = new_page(tree, 0, &entry, 1);
    } else if ((upper = add(tree, tree->root, entry)) != NULL) {
        tree->root =
            new_page(tree, upper->height + 1, (struct btree_entry[]){entry_of(tree->root), entry_of(upper)}, 2);
    }
}

/* Returns false if the page has become empty and is freed. */
static bool drop(struct btree *tree, struct btree_page *page, int64_t key) {
    size_t count = count_up_to(page, key);
    CHECK(count > 0 && (page->height > 0 || page->entries[count - 1].key == key));
    struct btree_entry *entry = &page->entries[count - 1];
    if (page->height > 0 && drop(tree, entry->item, key)) {
        *entry = entry_of(entry->item);
    } else if (page->count > 1) {
        memmove(entry, entry + 1, (page->count-- - count) * sizeof *entry);
    } else {
        pool_put(&tree->pages, page);
        return false;
    }
    return true;
}

void btree_remove(struct btree *tree, int64_t key) {
    CHECK(tree->root != NULL);
    tree->root = drop(tree, tree->root, key) ? tree->root : NULL;
    for (struct btree_page *root; (root = tree->root) != NULL && root->height > 0 && root->count == 1;) {
        tree->root = root->entries[0].item;
        pool_put(&tree->pages, root);
    }
}

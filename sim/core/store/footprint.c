#include "sim/core/store/footprint.h"

#include <sys/param.h>

#include "sim/core/store/store.h"

static bool stands_before(const struct footprint_item *a, const struct footprint_item *b) {
    if (a->table != b->table) {
        return a->table->index < b->table->index;
    }
    if (a->key != b->key) {
        return a->key < b->key;
    }
    if (a->scan && b->scan) {
        return a->last < b->last;
    }
    return a->scan;
}

static bool is_same_condition(struct condition a, struct condition b) {
    bool same_kind = a.operator == b.operator;
    return same_kind && a.of_id == b.of_id && a.modulus == b.modulus && a.constant == b.constant;
}

static bool is_same(const struct footprint_item *a, const struct footprint_item *b) {
    if (a->table != b->table || a->key != b->key || a->scan != b->scan) {
        return false;
    }
    if (!a->scan) {
        return true;
    }
    return a->last == b->last && is_same_condition(a->condition, b->condition);
}

static void sort_by_insertion(struct footprint_item *items, size_t count) {
    for (size_t i = 1; i < count; i++) {
        if (!stands_before(&items[i], &items[i - 1])) {
            continue;
        }

        struct footprint_item item = items[i];
        size_t at = i;
        for (; at > 0 && stands_before(&item, &items[at - 1]); at--) {
            items[at] = items[at - 1];
        }
        items[at] = item;
    }
}

/* A merge sort. Equal items keep their order. */
static void sort(struct footprint_item *items, size_t count) {
    enum { FEW = 64 };
    if (count <= FEW) {
        sort_by_insertion(items, count);
        return;
    }

    size_t half = count / 2;
    sort(items, half);
    sort(items + half, count - half);

    /* When the front half is used up, the rest of the back half is in its place already. */
    struct footprint_item *front = mem_new(half, sizeof *items);
    memcpy(front, items, half * sizeof *items);
    size_t next_front = 0;
    size_t next_back = half;
    for (size_t to = 0; next_front < half; to++) {
        if (next_back < count && stands_before(&items[next_back], &front[next_front])) {
            items[to] = items[next_back++];
        } else {
            items[to] = front[next_front++];
        }
    }
    mem_free(front);
}

void footprint_arrange(struct footprint *footprint) {
    struct footprint_item *items = footprint->items;
    size_t kept = 0;
    sort(items, footprint->count);

    for (size_t i = 0; i < footprint->count; i++) {
        struct footprint_item *last = kept > 0 ? &items[kept - 1] : NULL;
        if (last != NULL && is_same(last, &items[i])) {
            last->use = MAX(last->use, items[i].use);
            continue;
        }
        if (kept < i) {
            items[kept] = items[i];
        }
        kept++;
    }
    footprint->count = kept;
}

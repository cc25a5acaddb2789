#include "sim/sql/key/sql_label.h"

#include <string.h>

#include "sim/base/assertion.h"
#include "sim/base/digest.h"
#include "sim/base/memory.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_object.h"
#include "sim/store/key_order.h"

enum { PERIODS = 4, FOUND_FIRST = 256, HOME_LEAST = 1 << 20, ROOM_LEAST = 1 << 10 };

struct sql_path {
    uint32_t age;             /* the number of the node that took the last step */
    uint32_t streak[PERIODS]; /* [p]: how many of the path's last steps repeat the step p + 1 before them */
    uint8_t steps;            /* the last steps of the path; bit 0 is the latest, and 1 is up */
};

/* A node of a treap. */
struct sql_label {
    struct sql_label *child[2];
    int64_t label;
    struct sql_path path;
    uint32_t number;
    uint8_t count;
    bool is_row, is_used;
    enum sql_side side;
    int64_t items[];
};

struct sql_respelled {
    struct sql_label *node;
    int64_t *items; /* as they were */
};

struct sql_labels {
    struct sql_label *root;
    uint32_t count;
    /* The nodes that a search has found, by the handles of their items, with linear probing. It saves the comparison of
     * texts. It is emptied when it is half full, and before a node is freed. */
    struct sql_label **found;
    size_t found_count, found_size;
    /* The changes since sql_labels_keep. */
    bool is_kept;
    VECTOR(struct sql_label *) added;
    VECTOR(struct sql_respelled) respelled;
};

static uint64_t priority_of(const struct sql_label *node) { return digest_add(digest_add(0, node->number), 0); }

static int compare(const struct sql_values *values, const int64_t *items, size_t count, enum sql_side side,
                   const struct sql_label *node) {
    for (size_t i = 0; i < count && i < node->count; i++) {
        int order = items[i] == node->items[i] ? 0 : sql_value_order(values, items[i], node->items[i]);
        if (order != 0) {
            return order;
        }
    }
    return (count <= node->count ? (int)side : 0) - (count >= node->count ? (int)node->side : 0);
}

/* Returns n such that the next step takes the expected direction in about n - 1 of n cases. */
static int64_t predict(const struct sql_path *path, bool *expects_up) {
    int64_t shares = 2;
    for (int p = 0; p < PERIODS; p++) {
        /* Random steps often have a short streak with one of the longer periods. */
        int64_t trust = 2 * ((int64_t)path->streak[p] - (p == 0 ? 1 : 4 + p));
        if (trust > shares) {
            shares = trust;
            *expects_up = path->steps >> p & 1;
        }
    }
    return shares;
}

static bool begins_with(const struct sql_values *values, const struct sql_label *node, const struct sql_label *bound) {
    return node != NULL && node->count >= bound->count &&
           compare(values, bound->items, bound->count, SQL_BEFORE, node) <= 0 &&
           compare(values, bound->items, bound->count, SQL_BEHIND, node) >= 0;
}

/* The labels strictly between `low` and `high`. */
struct sql_gap {
    int64_t low, high;
};

static const struct sql_gap all_labels = {-(INT64_MAX / 2), INT64_MAX / 2};

/* The part of a gap that belongs to an integer. Each sign and each length in bits has the same share. */
static struct sql_gap share_of(struct sql_gap gap, int64_t integer) {
    int64_t size = integer < 0 ? ~integer : integer, width = (gap.high - gap.low) / 128;
    int length = size == 0 ? 0 : 64 - __builtin_clzll((uint64_t)size), rest = length > 0 ? length - 1 : 0;
    int64_t own = width >> rest, offset = length * width + (size & ((INT64_C(1) << rest) - 1)) * own;
    int64_t low = gap.low + 64 * width + (integer < 0 ? -offset - own : offset);
    return (struct sql_gap){low, low + own};
}

/* The home of a node. The outer quarters of each share are left to its bounds. */
static struct sql_gap home_of(struct sql_values *values, const struct sql_label *node) {
    struct sql_gap home = all_labels;
    for (size_t i = 0; i < node->count && sql_kind_is_number(sql_kind_of(values, node->items[i])); i++) {
        int64_t whole = sql_decimal_whole(values, node->items[i], SQL_FLOOR);
        struct sql_gap share = sql_is_integer(whole) ? share_of(home, whole) : (struct sql_gap){0};
        int64_t quarter = (share.high - share.low) / 4;
        if (quarter < HOME_LEAST) {
            break;
        }
        home = (struct sql_gap){share.low + quarter, share.high - quarter};
        if (whole != node->items[i]) {
            break;
        }
        if (i + 1 == node->count && node->side != SQL_AT) {
            return node->side == SQL_BEFORE ? (struct sql_gap){share.low, home.low}
                                            : (struct sql_gap){home.high, share.high};
        }
    }
    return home;
}

/* Returns false if no number is left between the neighbours. Either may be NULL.
 *
 * A bound beside a sequence that it encloses stays close to it, and takes no step. Otherwise the bounds around each key
 * would double the length of every path. */
static bool place(struct sql_values *values, struct sql_label *node, const struct sql_label *below,
                  const struct sql_label *above) {
    int64_t low = below != NULL ? below->label : all_labels.low, high = above != NULL ? above->label : all_labels.high;
    struct sql_gap home = home_of(values, node);
    if ((high < home.high ? high : home.high) - (low > home.low ? low : home.low) >= ROOM_LEAST) {
        below = low > home.low ? below : NULL;
        above = high < home.high ? above : NULL;
        low = below != NULL ? low : home.low;
        high = above != NULL ? high : home.high;
    }
    const struct sql_label *inner = node->side == SQL_BEFORE ? above : node->side == SQL_BEHIND ? below : NULL;
    bool expects_up = true;
    int64_t shares;
    if (begins_with(values, inner, node)) {
        node->path = inner->path;
        shares = 8 * predict(&node->path, &expects_up);
        expects_up = node->side == SQL_BEHIND;
    } else {
        bool goes_up = below != NULL && (above == NULL || below->path.age > above->path.age);
        const struct sql_label *parent = goes_up ? below : above;
        for (int p = 0; parent != NULL && p < PERIODS; p++) {
            node->path.streak[p] = (parent->path.steps >> p & 1) == goes_up ? parent->path.streak[p] + 1 : 0;
        }
        node->path.steps = (uint8_t)(parent != NULL ? parent->path.steps << 1 | goes_up : 0);
        node->path.age = node->number;
        shares = predict(&node->path, &expects_up);
    }
    int64_t step = (high - low) / shares > 0 ? (high - low) / shares : 1;
    node->label = expects_up ? low + step : high - step;
    return high - low >= 2;
}

/* The node replaces the first subtree of a lower priority on its way down, and splits that subtree. */
static void insert(struct sql_labels *labels, struct sql_label *node) {
    struct sql_label **link = &labels->root;
    uint64_t priority = priority_of(node);
    while (*link != NULL && priority_of(*link) > priority) {
        link = &(*link)->child[node->label > (*link)->label];
    }
    struct sql_label *rest = *link, **ends[] = {&node->child[0], &node->child[1]};
    *link = node;
    while (rest != NULL) {
        bool is_above = rest->label > node->label;
        *ends[is_above] = rest;
        ends[is_above] = &rest->child[!is_above];
        rest = rest->child[!is_above];
    }
    *ends[0] = NULL;
    *ends[1] = NULL;
}

/* The subtrees of the node at *link merge in its place. */
static void unlink_node(struct sql_label **link) {
    CHECK(*link != NULL);
    struct sql_label *sides[] = {(*link)->child[0], (*link)->child[1]};
    while (sides[0] != NULL && sides[1] != NULL) {
        bool is_above = priority_of(sides[1]) > priority_of(sides[0]);
        *link = sides[is_above];
        link = &sides[is_above]->child[!is_above];
        sides[is_above] = *link;
    }
    *link = sides[sides[0] == NULL];
}

/* The link to the node with this label. It holds NULL if there is none. */
static struct sql_label **link_to(struct sql_labels *labels, int64_t label) {
    struct sql_label **link = &labels->root;
    while (*link != NULL && (*link)->label != label) {
        link = &(*link)->child[label > (*link)->label];
    }
    return link;
}

static size_t size_of(size_t count) { return sizeof(struct sql_label) + count * sizeof(int64_t); }

static void respell(struct sql_labels *labels, struct sql_label *node, const int64_t *items) {
    size_t size = node->count * sizeof *items;
    if (labels->is_kept) {
        struct sql_respelled before = {node, memcpy(mem_new(1, size), node->items, size)};
        vector_push(&labels->respelled, before);
    }
    memcpy(node->items, items, size);
    node->is_row = true;
}

/* ---- Searches ---- */

static void forget_found(struct sql_labels *labels) {
    mem_free(labels->found);
    labels->found = NULL;
    labels->found_count = 0;
}

/* The slot of the node with exactly these items, or a free slot for it. */
static struct sql_label **found_slot(const struct sql_labels *labels, const int64_t *items, size_t count,
                                     enum sql_side side) {
    uint64_t hash = (uint64_t)side;
    for (size_t i = 0; i < count; i++) {
        hash = digest_add(hash, (uint64_t)items[i]);
    }
    for (;; hash++) {
        struct sql_label **slot = &labels->found[hash & (labels->found_size - 1)];
        if (*slot == NULL || ((*slot)->count == count && (*slot)->side == side &&
                              memcmp((*slot)->items, items, count * sizeof *items) == 0)) {
            return slot;
        }
    }
}

static void note_found(struct sql_labels *labels, struct sql_label *node) {
    if (labels->found == NULL || 2 * labels->found_count >= labels->found_size) {
        labels->found_size = labels->found == NULL ? FOUND_FIRST : 4 * labels->found_size;
        forget_found(labels);
        labels->found = mem_new(labels->found_size, sizeof(struct sql_label *));
    }
    struct sql_label **slot = found_slot(labels, node->items, node->count, node->side);
    labels->found_count += *slot == NULL;
    *slot = node;
}

/* Sets the neighbours if there is no such node. */
static struct sql_label *search(const struct sql_values *values, struct sql_labels *labels, const int64_t *items,
                                size_t count, enum sql_side side, const struct sql_label **neighbours) {
    struct sql_label *at = labels->found != NULL ? *found_slot(labels, items, count, side) : NULL;
    if (at != NULL) {
        return at;
    }
    at = labels->root;
    for (int order; at != NULL && (order = compare(values, items, count, side, at)) != 0; at = at->child[order > 0]) {
        neighbours[order < 0] = at;
    }
    if (at != NULL && !labels->is_kept) {
        note_found(labels, at);
    }
    return at;
}

int64_t sql_label_of(struct sql_values *values, struct sql_labels **labels, const int64_t *items, size_t count,
                     enum sql_side side, bool is_row) {
    if (*labels == NULL) {
        *labels = mem_new(1, sizeof **labels);
    }
    const struct sql_label *neighbours[2] = {NULL, NULL};
    struct sql_label *node = search(values, *labels, items, count, side, neighbours);
    if (node != NULL) {
        if (is_row && !node->is_row) {
            respell(*labels, node, items);
        }
        node->is_used = true;
        return node->label;
    }
    node = mem_new(1, size_of(count));
    node->number = ++(*labels)->count;
    node->count = (uint8_t)count;
    node->side = side;
    node->is_row = is_row;
    node->is_used = true;
    memcpy(node->items, items, count * sizeof *items);
    if (!place(values, node, neighbours[0], neighbours[1])) {
        sql_value_limit(
            values,
            "ccsim cannot number its keys, because too many fall between two others. Shorten the run, or begin the index with a column of numbers");
        (*labels)->count--;
        mem_free(node);
        return 0;
    }
    insert(*labels, node);
    values->bytes += size_of(count);
    if ((*labels)->is_kept) {
        vector_push(&(*labels)->added, node);
    }
    return node->label;
}

const int64_t *sql_label_items(struct sql_labels *labels, int64_t label, size_t *count) {
    const struct sql_label *at = labels != NULL ? *link_to(labels, label) : NULL;
    *count = at != NULL ? at->count : 0;
    return at != NULL ? at->items : NULL;
}

/* ---- Collection ---- */

static void unmark(struct sql_label *node) {
    for (; node != NULL; node = node->child[1]) {
        node->is_used = false;
        unmark(node->child[0]);
    }
}

void sql_labels_unmark(struct sql_labels *labels) { unmark(labels != NULL ? labels->root : NULL); }

void sql_label_keep(struct sql_labels *labels, int64_t label) {
    struct sql_label *node = labels != NULL ? *link_to(labels, label) : NULL;
    if (node != NULL) {
        node->is_used = true;
    }
}

static void sweep(struct sql_values *values, struct sql_label **link, const struct key_order *records) {
    struct sql_label *node = *link;
    if (node == NULL) {
        return;
    }
    sweep(values, &node->child[0], records);
    sweep(values, &node->child[1], records);
    if (node->is_used || key_order_find(records, node->label) != NULL) {
        for (size_t i = 0; i < node->count; i++) {
            sql_value_keep(values, node->items[i]);
        }
        return;
    }
    unlink_node(link);
    values->bytes -= size_of(node->count);
    mem_free(node);
}

void sql_labels_sweep(struct sql_values *values, struct sql_labels *labels, const struct key_order *records) {
    if (labels != NULL) {
        forget_found(labels);
        sweep(values, &labels->root, records);
    }
}

/* ---- Rewinding ---- */

void sql_labels_keep(struct sql_labels **labels) {
    if (*labels == NULL) {
        *labels = mem_new(1, sizeof **labels);
    }
    (*labels)->is_kept = true;
    forget_found(*labels);
}

void sql_labels_rewind(struct sql_labels *labels) {
    while (labels->respelled.count > 0) {
        struct sql_respelled before = labels->respelled.items[--labels->respelled.count];
        memcpy(before.node->items, before.items, before.node->count * sizeof *before.items);
        before.node->is_row = false;
        mem_free(before.items);
    }
    for (; labels->added.count > 0; labels->count--) {
        struct sql_label *node = labels->added.items[--labels->added.count];
        unlink_node(link_to(labels, node->label));
        mem_free(node);
    }
}

static void free_tree(struct sql_label *node) {
    while (node != NULL) {
        struct sql_label *above = node->child[1];
        free_tree(node->child[0]);
        mem_free(node);
        node = above;
    }
}

void sql_labels_free(struct sql_labels *labels) {
    if (labels != NULL) {
        sql_labels_rewind(labels);
        vector_free(&labels->added);
        vector_free(&labels->respelled);
        forget_found(labels);
        free_tree(labels->root);
        mem_free(labels);
    }
}

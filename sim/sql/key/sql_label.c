/* sql_label.c - finds and places labels (sql_label.h).
 *
 * Each label has a *node* with its values. The nodes are in one B+tree. Their order by label equals their order by
 * values, so the same tree finds the label for some values, and the values for a label. A label never moves, because
 * locks and versions refer to it. */
#include "sim/sql/key/sql_label.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/btree.h"
#include "sim/core/store/key_order.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"

enum { PERIODS = 4, HINT_BYTES = 15, HOME_MIN = 1 << 20, ROOM_MIN = 1 << 10 };
enum { TRUSTED_SHARES = 64, INTERPOLATED_SHARES_MAX = 1 << 10 }; /* a path that predicts more is not interpolated */

struct sql_path {
    uint32_t age;             /* the serial number of the node that took the last step */
    uint32_t streak[PERIODS]; /* [p]: how many of the path's last steps repeat the step p + 1 before them */
    uint8_t steps;            /* the last steps of the path; bit 0 is the latest, and 1 is up */
};

struct sql_label {
    int64_t label;
    struct sql_path path;
    uint8_t count;
    bool is_row, is_used;
    enum sql_side side;
    int64_t items[];
};

struct sql_respelled {
    struct sql_label *node;
    int64_t *items; /* the node's values before a row gave them another spelling */
};

struct sql_labels {
    struct btree tree;   /* the nodes by their labels, which is also the order of their items */
    uint64_t descending; /* see sql_labels_reverse */
    uint32_t count;
    uint32_t edges[SQL_LABEL_ITEMS_MAX +
                   1]; /* the nodes that were added at an edge, by the kinship of their farther neighbour */
    struct pool nodes[SQL_LABEL_ITEMS_MAX + 1]; /* by their number of items */
    /* Hints compare texts only as long as each position has a single collation. */
    int collations[HINT_BYTES]; /* for each position, the collation of its texts plus 1, or 0 before the first */
    bool mixes_collations;
    /* The changes since sql_labels_keep. */
    bool is_kept;
    uint32_t kept_edges[SQL_LABEL_ITEMS_MAX + 1];
    VECTOR(struct sql_label *) added;
    VECTOR(struct sql_respelled) respelled;
};

static int compare(const struct sql_values *values, uint64_t descending, const int64_t *items, size_t count,
                   enum sql_side side, const struct sql_label *node) {
    for (size_t i = 0; i < count && i < node->count; i++) {
        int order = items[i] == node->items[i] ? 0 : sql_value_order(values, items[i], node->items[i]);
        if (order != 0) {
            return (descending >> i & 1) != 0 ? -order : order;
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
           compare(values, 0, bound->items, bound->count, SQL_BEFORE, node) <= 0 &&
           compare(values, 0, bound->items, bound->count, SQL_BEHIND, node) >= 0;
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
static struct sql_gap home_of(struct sql_values *values, uint64_t descending, const struct sql_label *node) {
    struct sql_gap home = all_labels;
    for (size_t i = 0; i < node->count && sql_kind_is_number(sql_kind_of(values, node->items[i])); i++) {
        int64_t whole = sql_decimal_whole(values, node->items[i], SQL_FLOOR);
        struct sql_gap share =
            sql_is_integer(whole) ? share_of(home, (descending >> i & 1) != 0 ? ~whole : whole) : (struct sql_gap){0};
        int64_t quarter = (share.high - share.low) / 4;
        if (quarter < HOME_MIN) {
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

/* 1 + the number of leading items that two nodes share, or 0 without a neighbour. */
static size_t kinship(const struct sql_values *values, const struct sql_label *node,
                      const struct sql_label *neighbour) {
    size_t shared = 0;
    while (neighbour != NULL && shared < node->count && shared < neighbour->count &&
           (node->items[shared] == neighbour->items[shared] ||
            sql_value_order(values, node->items[shared], neighbour->items[shared]) == 0)) {
        shared++;
    }
    return shared + (neighbour != NULL);
}

/* a - b for two numbers or two moments, and otherwise 0. */
static double distance(const struct sql_values *values, int64_t a, int64_t b) {
    enum sql_kind kind = sql_kind_of(values, a), other = sql_kind_of(values, b);
    if (sql_kind_is_number(kind) && sql_kind_is_number(other)) {
        return sql_decimal_estimate(values, a) - sql_decimal_estimate(values, b);
    }
    return kind == other && (kind == SQL_DATE || kind == SQL_TIMESTAMP) ? (double)sql_time_distance_us(values, a, b)
                                                                        : 0;
}

/* A new label lies 1 / `shares` of the gap from the lower end if `is_low`, and otherwise from the upper end. */
struct sql_spot {
    double shares;
    bool is_low;
};

/* Improves the spot that the path predicts, by the values of the node and its neighbours. */
static struct sql_spot refine(const struct sql_values *values, struct sql_labels *labels, const struct sql_label *node,
                              const struct sql_label *below, const struct sql_label *above, int64_t room,
                              struct sql_spot spot) {
    size_t to_below = kinship(values, node, below), to_above = kinship(values, node, above);
    if (to_below != to_above) {
        int64_t wanted = 2 * (int64_t)++labels->edges[to_below < to_above ? to_below : to_above];
        int64_t most = INT64_C(2) << (63 - __builtin_clzll((uint64_t)room | 1)) / 3; /* about the cube root */
        struct sql_spot edge = {(double)(wanted < most ? wanted : most), to_below > to_above};
        return edge.is_low == spot.is_low && edge.shares < spot.shares ? spot : edge;
    }
    size_t item = to_below - 1;
    if (to_below == 0 || spot.shares > TRUSTED_SHARES || item >= node->count || item >= below->count ||
        item >= above->count) {
        return spot;
    }
    double sign = (labels->descending >> item & 1) != 0 ? -1 : 1;
    double down = sign * distance(values, node->items[item], below->items[item]);
    double up = sign * distance(values, above->items[item], node->items[item]);
    if (down <= 0 || up <= 0) {
        return spot;
    }
    double shares = (down + up) / (down < up ? down : up);
    return (struct sql_spot){shares < INTERPOLATED_SHARES_MAX ? shares : INTERPOLATED_SHARES_MAX, down < up};
}

/* Returns false if no number is left between the neighbours. Either may be NULL.
 *
 * A bound beside a sequence that it encloses stays close to it, and takes no step. Otherwise the bounds around each key
 * would double the length of every path. */
static bool place(struct sql_values *values, struct sql_labels *labels, struct sql_label *node,
                  const struct sql_label *below, const struct sql_label *above) {
    int64_t low = below != NULL ? below->label : all_labels.low, high = above != NULL ? above->label : all_labels.high;
    struct sql_gap home = home_of(values, labels->descending, node);
    if ((high < home.high ? high : home.high) - (low > home.low ? low : home.low) >= ROOM_MIN) {
        below = low > home.low ? below : NULL;
        above = high < home.high ? above : NULL;
        low = below != NULL ? low : home.low;
        high = above != NULL ? high : home.high;
    }
    const struct sql_label *inner = node->side == SQL_BEFORE ? above : node->side == SQL_BEHIND ? below : NULL;
    struct sql_spot spot = {.is_low = true};
    if (begins_with(values, inner, node)) {
        node->path = inner->path;
        spot.shares = (double)(8 * predict(&node->path, &spot.is_low));
        spot.is_low = node->side == SQL_BEHIND;
    } else {
        bool goes_up = below != NULL && (above == NULL || below->path.age > above->path.age);
        const struct sql_label *parent = goes_up ? below : above;
        for (int p = 0; parent != NULL && p < PERIODS; p++) {
            node->path.streak[p] = (parent->path.steps >> p & 1) == goes_up ? parent->path.streak[p] + 1 : 0;
        }
        node->path.steps = (uint8_t)(parent != NULL ? parent->path.steps << 1 | goes_up : 0);
        node->path.age = labels->count + 1;
        spot.shares = (double)predict(&node->path, &spot.is_low);
        spot = refine(values, labels, node, below, above, high - low, spot);
    }
    int64_t step = (int64_t)((double)(high - low) / spot.shares);
    step = step > 0 ? step : 1;
    node->label = spot.is_low ? low + step : high - step;
    return high - low >= 2;
}

static struct sql_label *node_of(const struct sql_labels *labels, int64_t label) {
    const struct btree_entry *entry = labels != NULL ? btree_floor(&labels->tree, label) : NULL;
    return entry != NULL && entry->key == label ? entry->item : NULL;
}

/* Marks a node as used. It avoids a needless write, because a forked run copies each memory page that it writes. */
static void mark(struct sql_label *node) {
    if (node != NULL && !node->is_used) {
        node->is_used = true;
    }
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

/* ---- Hints ---- */

/* A hint spells the start of a sequence in bytes whose order is that of the sequences. So most comparisons of a search
 * read neither a node nor a text. It stops before anything that it cannot spell, and its last byte is its length. Two
 * hints decide a comparison only if they differ within both lengths. */
struct sql_hint {
    uint64_t words[2];
    unsigned length;
};

enum { TAG_BEFORE, TAG_NULL_FIRST, TAG_ZERO = 0x40, TAG_TEXT = 0x80, TAG_NULL_LAST = 0xfe, TAG_BEHIND };

/* Returns false if the hint is full. */
static bool spell(struct sql_hint *hint, uint64_t byte) {
    if (hint->length < HINT_BYTES) {
        hint->words[hint->length / 8] |= (byte & 0xff) << (56 - hint->length % 8 * 8);
        hint->length++;
    }
    return hint->length < HINT_BYTES;
}

/* The tag tells the sign and the number of bytes. */
static bool spell_integer(struct sql_hint *hint, int64_t integer) {
    int size = (71 - __builtin_clzll((uint64_t)(integer < 0 ? ~integer : integer) | 1)) / 8;
    bool has_room = spell(hint, integer < 0 ? TAG_ZERO - (unsigned)size : TAG_ZERO + (unsigned)size);
    while (size-- > 0) {
        has_room = spell(hint, (uint64_t)integer >> 8 * size);
    }
    return has_room;
}

/* Only ASCII has the same order in all collations, apart from case, punctuation and padding. */
static bool spell_text(struct sql_hint *hint, enum sql_dialect dialect, const struct sql_object *text) {
    const char *bytes = text->bytes;
    bool folds = sql_collation_folds(dialect, text->kind, text->detail), has_room = spell(hint, TAG_TEXT + text->kind);
    size_t size = sql_collation_pads(dialect, text->kind, text->detail) ? sql_collation_unpadded(text) : text->size;
    for (size_t i = 0; has_room && i < size; i++) {
        has_room = (signed char)bytes[i] > 0 &&
                   spell(hint, (uint64_t)(folds ? sql_collation_weigh(dialect, text->detail, bytes[i]) : bytes[i]));
    }
    return has_room && spell(hint, 0);
}

static struct sql_hint hint_of(const struct sql_values *values, struct sql_labels *labels, const int64_t *items,
                               size_t count, enum sql_side side) {
    struct sql_hint hint = {0};
    bool goes_on = true;
    for (size_t i = 0; goes_on && i < count; i++) {
        if ((labels->descending >> i & 1) != 0) {
            goes_on = false;
        } else if (sql_is_integer(items[i])) {
            goes_on = spell_integer(&hint, items[i]);
        } else if (items[i] == SQL_NULL) {
            goes_on = spell(&hint, sql_nulls_last(values->dialect) ? TAG_NULL_LAST : TAG_NULL_FIRST);
        } else {
            const struct sql_object *object = sql_object_of(values, items[i]);
            goes_on = object->kind == SQL_TEXT || object->kind == SQL_UUID;
            if (goes_on) {
                labels->mixes_collations |= labels->collations[i] != 0 && labels->collations[i] != object->detail + 1;
                labels->collations[i] = object->detail + 1;
                goes_on = !labels->mixes_collations && spell_text(&hint, values->dialect, object);
            }
        }
    }
    if (goes_on && side != SQL_AT) {
        spell(&hint, side == SQL_BEFORE ? TAG_BEFORE : TAG_BEHIND);
    }
    hint.words[1] |= hint.length;
    return hint;
}

/* Returns 0 if the hints do not decide. */
static int compare_hints(const uint64_t *a, const uint64_t *b) {
    size_t word = a[0] == b[0];
    uint64_t place = 8 * word + (uint64_t)__builtin_clzll((a[word] ^ b[word]) | 1) / 8;
    return place >= (a[1] & 0xff) || place >= (b[1] & 0xff) ? 0 : a[word] < b[word] ? -1 : 1;
}

/* ---- Searches ---- */

/* Sets the neighbours if there is no such node. It tries the last entry of a page first, because keys often ascend. It
 * skips the first entry of a child, which it has compared in the parent. */
static struct sql_label *search(const struct sql_values *values, const struct sql_labels *labels, const int64_t *items,
                                size_t count, enum sql_side side, const uint64_t *hint,
                                const struct sql_label **neighbours) {
    const struct btree_page *page = labels->tree.root, *above = NULL;
    size_t above_slot = 0;
    for (size_t low = 0; page != NULL; page = low > 0 ? btree_child(page, low - 1) : NULL, low = 1) {
        for (size_t high = page->count, middle = high - 1; low < high; middle = (low + high) / 2) {
            int order = compare_hints(hint, page->entries[middle].hint);
            if (order == 0 &&
                (order = compare(values, labels->descending, items, count, side, btree_item(page, middle))) == 0) {
                return btree_item(page, middle);
            }
            low = order > 0 ? middle + 1 : low;
            high = order > 0 ? high : middle;
        }
        if (low < page->count) {
            above = page;
            above_slot = low;
        }
        neighbours[0] = page->height == 0 && low > 0 ? btree_item(page, low - 1) : NULL;
    }
    neighbours[1] = above != NULL ? btree_item(above, above_slot) : NULL;
    return NULL;
}

static struct sql_labels *open_labels(struct sql_labels **labels) {
    if (*labels == NULL) {
        *labels = mem_new(1, sizeof **labels);
        btree_init(&(*labels)->tree);
        for (size_t count = 0; count <= SQL_LABEL_ITEMS_MAX; count++) {
            pool_init(&(*labels)->nodes[count], size_of(count));
        }
    }
    return *labels;
}

void sql_labels_reverse(struct sql_labels **labels, uint64_t descending) {
    open_labels(labels)->descending = descending;
}

int64_t sql_label_of(struct sql_values *values, struct sql_labels **labels, const int64_t *items, size_t count,
                     enum sql_side side, bool is_row) {
    struct sql_labels *all = open_labels(labels);
    const struct sql_label *neighbours[2] = {NULL, NULL};
    struct sql_hint hint = hint_of(values, all, items, count, side);
    struct sql_label *node = search(values, all, items, count, side, hint.words, neighbours);
    if (node != NULL) {
        if (is_row && !node->is_row) {
            respell(all, node, items);
        }
        mark(node);
        return node->label;
    }
    CHECK(count <= SQL_LABEL_ITEMS_MAX);
    node = pool_get(&all->nodes[count]);
    *node = (struct sql_label){.count = (uint8_t)count, .is_row = is_row, .is_used = true, .side = side};
    memcpy(node->items, items, count * sizeof *items);
    if (!place(values, all, node, neighbours[0], neighbours[1])) {
        sql_value_limit(values,
                        "ccsim cannot number its keys, because too many fall between two others. Shorten the run");
        pool_put(&all->nodes[count], node);
        return 0;
    }
    CHECK(neighbours[0] == NULL || neighbours[0]->label < node->label);
    CHECK(neighbours[1] == NULL || node->label < neighbours[1]->label);
    all->count++;
    btree_insert(&all->tree, (struct btree_entry){node->label, node, {hint.words[0], hint.words[1]}});
    values->bytes += size_of(count) + sizeof(struct btree_entry);
    if (all->is_kept) {
        vector_push(&all->added, node);
    }
    return node->label;
}

const int64_t *sql_label_items(struct sql_labels *labels, int64_t label, size_t *count) {
    const struct sql_label *at = node_of(labels, label);
    *count = at != NULL ? at->count : 0;
    return at != NULL ? at->items : NULL;
}

/* ---- Collection ---- */

static void unmark(void *context, const struct btree_entry *entry) {
    (void)context;
    ((struct sql_label *)entry->item)->is_used = false;
}

void sql_labels_unmark(struct sql_labels *labels) {
    btree_visit(labels != NULL ? labels->tree.root : NULL, unmark, NULL);
}

void sql_label_keep(struct sql_labels *labels, int64_t label) { mark(node_of(labels, label)); }

struct sql_sweep {
    struct sql_values *values;
    struct sql_labels *labels;
    const struct key_order *records;
};

static void sweep_node(void *context, const struct btree_entry *entry) {
    struct sql_sweep *sweep = context;
    struct sql_label *node = entry->item;
    if (!node->is_used && key_order_find(sweep->records, node->label) == NULL) {
        sweep->values->bytes -= size_of(node->count) + sizeof *entry;
        pool_put(&sweep->labels->nodes[node->count], node);
        return;
    }
    for (size_t i = 0; i < node->count; i++) {
        sql_value_keep(sweep->values, node->items[i]);
    }
    btree_insert(&sweep->labels->tree, *entry);
}

/* The nodes that stay go into a new tree, whose pages are full again. */
void sql_labels_sweep(struct sql_values *values, struct sql_labels *labels, const struct key_order *records) {
    if (labels != NULL) {
        struct btree old = labels->tree;
        btree_init(&labels->tree);
        btree_visit(old.root, sweep_node, &(struct sql_sweep){values, labels, records});
        btree_free(&old);
    }
}

/* ---- Rewinding ---- */

void sql_labels_keep(struct sql_labels **labels) {
    struct sql_labels *all = open_labels(labels);
    all->is_kept = true;
    memcpy(all->kept_edges, all->edges, sizeof all->edges);
}

void sql_labels_rewind(struct sql_labels *labels) {
    while (labels->respelled.count > 0) {
        struct sql_respelled before = labels->respelled.items[--labels->respelled.count];
        memcpy(before.node->items, before.items, before.node->count * sizeof *before.items);
        before.node->is_row = false;
        mem_free(before.items);
    }
    memcpy(labels->edges, labels->kept_edges, sizeof labels->edges);
    for (; labels->added.count > 0; labels->count--) {
        struct sql_label *node = labels->added.items[--labels->added.count];
        btree_remove(&labels->tree, node->label);
        pool_put(&labels->nodes[node->count], node);
    }
}

void sql_labels_free(struct sql_labels *labels) {
    if (labels != NULL) {
        sql_labels_rewind(labels);
        vector_free(&labels->added);
        vector_free(&labels->respelled);
        btree_free(&labels->tree);
        for (size_t count = 0; count <= SQL_LABEL_ITEMS_MAX; count++) {
            pool_free(&labels->nodes[count]);
        }
        mem_free(labels);
    }
}

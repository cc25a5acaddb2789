#include "sim/store/key_order.h"

#include <string.h>

#include "sim/base/assertion.h"
#include "sim/base/memory.h"
#include "sim/base/random/random.h"

enum { LEVELS = 14, FIRST_BUCKETS = 16 };

struct key_order {
    struct key_node **buckets;
    size_t bucket_count; /* a power of two, at least twice `count` */
    size_t count;
    size_t record_size;
    uint32_t levels;               /* the most levels that a node has had */
    struct key_links ends[LEVELS]; /* next: the first node of the level; previous: the last one */
    struct pool pools[LEVELS];     /* nodes by their number of levels */
    struct key_node *finger;       /* the node that was last added or found by its order; may be NULL */
    struct key_order *shown;       /* its records point to the shown nodes; NULL: no node was ever hidden */
    void (*report)(void *watcher, struct key_node *node);
    void *watcher;
};

/* A quarter of the nodes of each level are also in the next level. */
static uint32_t levels_of(int64_t key) {
    uint64_t bits = random_mix((uint64_t)key + UINT64_C(0x9e3779b97f4a7c15)) | (UINT64_C(1) << 2 * (LEVELS - 1));
    return (uint32_t)__builtin_ctzll(bits) / 2 + 1;
}

static struct key_links *links_of(struct key_node *node, uint32_t level) {
    return (struct key_links *)(void *)((char *)node - level * sizeof(struct key_links));
}

/* NULL stands for the ends of the list. */
static struct key_links *links_or_ends(struct key_order *order, struct key_node *node, uint32_t level) {
    return node != NULL ? links_of(node, level) : &order->ends[level];
}

struct key_order *key_order_new(size_t record_size) {
    struct key_order *order = mem_new(1, sizeof *order);
    order->record_size = record_size;
    order->bucket_count = FIRST_BUCKETS;
    order->buckets = mem_new(FIRST_BUCKETS, sizeof(struct key_node *));
    for (size_t level = 0; level < LEVELS; level++) {
        pool_init(&order->pools[level], level * sizeof(struct key_links) + sizeof(struct key_node) + record_size);
    }
    return order;
}

static void free_map(struct key_order *order) {
    for (size_t level = 0; level < LEVELS; level++) {
        pool_free(&order->pools[level]);
    }
    mem_free(order->buckets);
    mem_free(order);
}

void key_order_free(struct key_order *order) {
    if (order->shown != NULL) {
        free_map(order->shown);
    }
    free_map(order);
}

/* ---- The hash table ---- */

/* Eight consecutive keys get consecutive buckets, so a scan touches few cache lines. */
static struct key_node **bucket_of(const struct key_order *order, int64_t key) {
    uint64_t hash = random_mix((uint64_t)key / 8) + (uint64_t)key % 8;
    return &order->buckets[hash & (order->bucket_count - 1)];
}

static void add_to_bucket(struct key_order *order, struct key_node *node) {
    struct key_node **bucket = bucket_of(order, node->key);
    node->same_hash = *bucket;
    *bucket = node;
}

static void grow_buckets(struct key_order *order) {
    mem_free(order->buckets);
    order->bucket_count *= 4;
    order->buckets = mem_new(order->bucket_count, sizeof(struct key_node *));
    for (struct key_node *node = order->ends[0].next; node != NULL; node = node->links.next) {
        add_to_bucket(order, node);
    }
}

/* Keys from a sequence lie behind all others. They need no bucket, which is seldom cached. */
static bool is_behind_all(const struct key_order *order, int64_t key) {
    return order->count == 0 || key > order->ends[0].previous->key;
}

/* Whether the finger is the last node before `key`. Some node must have this key or a greater one. */
static bool follows_finger(const struct key_order *order, int64_t key) {
    return order->finger != NULL && order->finger->key < key && key <= order->finger->links.next->key;
}

struct key_node *key_order_find(const struct key_order *order, int64_t key) {
    if (is_behind_all(order, key)) {
        return NULL;
    }
    if (order->finger != NULL && order->finger->key == key) {
        return order->finger;
    }
    struct key_node *node = *bucket_of(order, key);
    while (node != NULL && node->key != key) {
        node = node->same_hash;
    }
    return node;
}

/* ---- The skip list ---- */

struct key_node *key_order_before(const struct key_order *order, int64_t key) {
    if (is_behind_all(order, key)) {
        return order->ends[0].previous;
    }
    if (key <= order->ends[0].next->key) {
        return NULL;
    }
    struct key_node *before = follows_finger(order, key) ? order->finger : key_order_find(order, key - 1);
    if (before != NULL) {
        return before;
    }
    for (uint32_t level = order->levels; level-- > 0;) {
        struct key_node *next = before != NULL ? links_of(before, level)->next : order->ends[level].next;
        for (; next != NULL && next->key < key; next = links_of(next, level)->next) {
            before = next;
        }
    }
    return before;
}

struct key_node *key_order_from(struct key_order *order, int64_t key) {
    if (is_behind_all(order, key)) {
        return NULL;
    }
    struct key_node *node = follows_finger(order, key) ? order->finger->links.next : key_order_find(order, key);
    if (node == NULL) {
        node = links_or_ends(order, key_order_before(order, key), 0)->next;
    }
    return order->finger = node;
}

static struct key_node *add_node(struct key_order *order, int64_t key) {
    if (order->count * 2 == order->bucket_count) {
        grow_buckets(order);
    }
    struct key_node *before = key_order_before(order, key);
    uint32_t levels = levels_of(key);
    struct key_links *highest = pool_get(&order->pools[levels - 1]);
    struct key_node *node = (void *)(highest + levels - 1);
    *node = (struct key_node){.key = key, .levels = (uint16_t)levels};
    memset(key_node_record(node), 0, order->record_size);
    for (uint32_t level = 0; level < levels; level++) {
        while (before != NULL && before->levels <= level) {
            before = links_of(before, level - 1)->previous;
        }
        struct key_node *next = links_or_ends(order, before, level)->next;
        CHECK(next == NULL || next->key > key);
        *links_of(node, level) = (struct key_links){.next = next, .previous = before};
        links_or_ends(order, before, level)->next = node;
        links_or_ends(order, next, level)->previous = node;
    }
    order->levels = levels > order->levels ? levels : order->levels;
    order->count++;
    add_to_bucket(order, node);
    return order->finger = node;
}

static void remove_node(struct key_order *order, struct key_node *node) {
    struct key_node **link = bucket_of(order, node->key);
    for (; *link != node; link = &(*link)->same_hash) {
        CHECK(*link != NULL);
    }
    *link = node->same_hash;
    for (uint32_t level = 0; level < node->levels; level++) {
        struct key_links links = *links_of(node, level);
        links_or_ends(order, links.previous, level)->next = links.next;
        links_or_ends(order, links.next, level)->previous = links.previous;
    }
    order->count--;
    order->finger = node->links.previous;
    pool_put(&order->pools[node->levels - 1], links_of(node, node->levels - 1U));
}

/* ---- Shown and hidden nodes ---- */

static void add_shown(struct key_order *order, struct key_node *node) {
    *(struct key_node **)key_node_record(add_node(order->shown, node->key)) = node;
}

static void remove_shown(struct key_order *order, const struct key_node *node) {
    remove_node(order->shown, key_order_find(order->shown, node->key));
}

static struct key_node *node_of_entry(struct key_node *entry) {
    return entry != NULL ? *(struct key_node **)key_node_record(entry) : NULL;
}

struct key_node *key_order_insert(struct key_order *order, int64_t key) {
    struct key_node *node = add_node(order, key);
    if (order->shown != NULL) {
        add_shown(order, node);
    }
    return node;
}

void key_order_remove(struct key_order *order, struct key_node *node) {
    if (order->shown != NULL && !node->is_hidden) {
        remove_shown(order, node);
    }
    remove_node(order, node);
}

void key_order_hide(struct key_order *order, struct key_node *node) {
    CHECK(!node->is_hidden);
    if (order->shown == NULL) {
        order->shown = key_order_new(sizeof(struct key_node *));
        for (struct key_node *each = order->ends[0].next; each != NULL; each = each->links.next) {
            add_shown(order, each);
        }
    }
    remove_shown(order, node);
    node->is_hidden = true;
}

void key_order_show(struct key_order *order, struct key_node *node) {
    if (node->is_hidden) {
        add_shown(order, node);
        node->is_hidden = false;
    }
}

struct key_node *key_order_shown_from(struct key_order *order, int64_t key) {
    return order->shown != NULL ? node_of_entry(key_order_from(order->shown, key)) : key_order_from(order, key);
}

struct key_node *key_order_shown_after(const struct key_order *order, const struct key_node *node) {
    return order->shown != NULL ? node_of_entry(key_order_find(order->shown, node->key)->links.next) : node->links.next;
}

/* ---- The watcher ---- */

void key_order_watch(struct key_order *order, void (*report)(void *watcher, struct key_node *node), void *watcher) {
    order->report = report;
    order->watcher = watcher;
}

bool key_order_is_watched(const struct key_order *order) { return order->report != NULL; }

void *key_order_use(const struct key_order *order, struct key_node *node) {
    if (order->report != NULL && !node->is_reported) {
        node->is_reported = true;
        order->report(order->watcher, node);
    }
    return key_node_record(node);
}

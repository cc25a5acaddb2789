#include "sim/core/store/key_order.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/btree.h"
#include "sim/core/base/random/random.h"

enum { FIRST_BUCKETS = 16, KEYS_PER_SAMPLE = 4 };

struct key_order {
    struct key_node **buckets;
    size_t bucket_count; /* a power of two, at least twice `count` */
    size_t count;
    size_t record_size;
    struct key_links ends; /* next: the first node; previous: the last one */
    struct pool nodes;
    struct btree sample;
    struct key_node *finger; /* the node that was last added or found by its order; may be NULL */
    struct key_order *shown; /* its records point to the shown nodes; NULL: no node was ever hidden */
    void (*report)(void *watcher, struct key_node *node);
    void *watcher;
};

/* NULL stands for the ends of the list. */
static struct key_links *links_of(struct key_order *order, struct key_node *node) {
    return node != NULL ? &node->links : &order->ends;
}

struct key_order *key_order_new(size_t record_size) {
    struct key_order *order = mem_new(1, sizeof *order);
    order->record_size = record_size;
    order->bucket_count = FIRST_BUCKETS;
    order->buckets = mem_map(FIRST_BUCKETS, sizeof(struct key_node *));
    pool_init(&order->nodes, sizeof(struct key_node) + record_size);
    btree_init(&order->sample);
    return order;
}

static void free_map(struct key_order *order) {
    pool_free(&order->nodes);
    btree_free(&order->sample);
    mem_unmap(order->buckets, order->bucket_count, sizeof(struct key_node *));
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
    mem_unmap(order->buckets, order->bucket_count, sizeof(struct key_node *));
    order->bucket_count *= 4;
    order->buckets = mem_map(order->bucket_count, sizeof(struct key_node *));
    for (struct key_node *node = order->ends.next; node != NULL; node = node->links.next) {
        add_to_bucket(order, node);
    }
}

void key_order_prefetch(const struct key_order *order, int64_t key) { __builtin_prefetch(bucket_of(order, key)); }

/* Keys from a sequence lie behind all others. They need no bucket, which is seldom cached. */
static bool is_behind_all(const struct key_order *order, int64_t key) {
    return order->count == 0 || key > order->ends.previous->key;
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
    if (follows_finger(order, key)) {
        struct key_node *next = order->finger->links.next;
        return next->key == key ? next : NULL;
    }

    struct key_node *node = *bucket_of(order, key);
    while (node != NULL && node->key != key) {
        node = node->same_hash;
    }
    return node;
}

/* ---- The order ---- */

/* Returns the node with the largest key below `key`, or NULL. */
struct key_node *key_order_before(const struct key_order *order, int64_t key) {
    if (is_behind_all(order, key)) {
        return order->ends.previous; /* the last node, or NULL if there is none */
    }
    struct key_node *first = order->ends.next;
    if (key <= first->key) {
        return NULL;
    }

    /* Two shortcuts: the node that was last added or found (the finger), and a hash lookup of the adjacent key. */
    if (follows_finger(order, key)) {
        return order->finger;
    }
    struct key_node *before = key_order_find(order, key - 1);
    if (before != NULL) {
        return before;
    }

    /* The B-tree holds only a sample of the keys. The list leads on from the nearest of them. */
    const struct btree_entry *sampled = btree_floor(&order->sample, key - 1);
    before = sampled != NULL ? sampled->item : first;
    while (before->links.next->key < key) {
        before = before->links.next;
    }
    return before;
}

struct key_node *key_order_from(struct key_order *order, int64_t key) {
    if (is_behind_all(order, key)) {
        return NULL;
    }

    struct key_node *node = follows_finger(order, key) ? order->finger->links.next : key_order_find(order, key);
    if (node == NULL) {
        node = links_of(order, key_order_before(order, key))->next;
    }
    order->finger = node;
    return node;
}

struct key_node *key_order_step(struct key_order *order, struct key_node *node) {
    order->finger = node;
    struct key_node *next = node->links.next;
    if (next != NULL) {
        __builtin_prefetch(next->links.next);
    }
    return next;
}

static struct key_node *add_node(struct key_order *order, int64_t key) {
    bool is_half_full = order->count * 2 == order->bucket_count;
    if (is_half_full) {
        grow_buckets(order);
    }

    key_order_prefetch(order, key);
    struct key_node *before = key_order_before(order, key);
    struct key_node *next = links_of(order, before)->next;
    CHECK(next == NULL || next->key > key);

    struct key_node *node = pool_get(&order->nodes);
    *node = (struct key_node){.links = {.next = next, .previous = before}, .key = key};
    memset(key_node_record(node), 0, order->record_size);
    links_of(order, before)->next = node;
    links_of(order, next)->previous = node;

    node->is_sampled = random_mix((uint64_t)key) % KEYS_PER_SAMPLE == 0;
    if (node->is_sampled) {
        btree_insert(&order->sample, (struct btree_entry){.key = key, .item = node});
    }
    order->count++;
    add_to_bucket(order, node);
    order->finger = node;
    return node;
}

static void remove_node(struct key_order *order, struct key_node *node) {
    struct key_node **link = bucket_of(order, node->key);
    for (; *link != node; link = &(*link)->same_hash) {
        CHECK(*link != NULL);
    }
    *link = node->same_hash;

    links_of(order, node->links.previous)->next = node->links.next;
    links_of(order, node->links.next)->previous = node->links.previous;
    if (node->is_sampled) {
        btree_remove(&order->sample, node->key);
    }

    order->count--;
    order->finger = node->links.previous;
    pool_put(&order->nodes, node);
}

/* ---- Shown and hidden nodes ---- */

static void add_shown(struct key_order *order, struct key_node *node) {
    struct key_node **target = key_node_record(add_node(order->shown, node->key));
    *target = node;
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
        for (struct key_node *each = order->ends.next; each != NULL; each = each->links.next) {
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
    if (order->shown == NULL) {
        return key_order_from(order, key);
    }
    return node_of_entry(key_order_from(order->shown, key));
}

struct key_node *key_order_shown_after(const struct key_order *order, const struct key_node *node) {
    if (order->shown == NULL) {
        return node->links.next;
    }
    return node_of_entry(key_order_find(order->shown, node->key)->links.next);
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

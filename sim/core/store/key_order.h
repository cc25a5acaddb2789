/* key_order.h - a map from keys to records that also keeps the keys in order.
 *
 * A hash table finds a key, and a list that is linked in both directions keeps the order. A B+tree holds a *sample* of
 * the keys, which a hash chooses. A search for an absent key starts at the sampled key before it.
 *
 * Expected time: O(1) to find a key, and to step to its neighbours. key_order_from takes O(1) if the key or key - 1 is
 * in the map, or if the key follows all others. Other searches, insertions and removals take O(log n).
 *
 * A *finger* stays on the node of the latest key_order_from, key_order_step or key_order_insert. A search for this key,
 * or for a key in the gap behind it, needs neither the hash table nor the tree. This serves scans and
 * sorted loads.
 *
 * A node can be hidden from key_order_shown_from and key_order_shown_after. These functions search a second map, which
 * holds only the shown keys. The first key_order_hide builds that map in O(n), so other users do not pay for it. */
#ifndef CCSIM_CORE_STORE_KEY_ORDER_H
#define CCSIM_CORE_STORE_KEY_ORDER_H

#include <stddef.h>
#include <stdint.h>

struct key_order;

struct key_links {
    struct key_node *next, *previous; /* NULL at the ends */
};

/* The record lies behind the node. */
struct key_node {
    alignas(8) struct key_links links;
    struct key_node *same_hash;
    alignas(8) int64_t key;
    uint32_t pins; /* attempts that hold the record */
    bool is_sampled, is_hidden;
    bool is_reported; /* the watcher knows of this node, and later clears the flag */
};

static inline void *key_node_record(struct key_node *node) { return node + 1; }
static inline struct key_node *key_node_of(void *record) { return (struct key_node *)record - 1; }

/* `record_size`: bytes of a record, which is zeroed when its key is inserted. */
struct key_order *key_order_new(size_t record_size);
void key_order_free(struct key_order *order);

struct key_node *key_order_find(const struct key_order *order, int64_t key);
void key_order_prefetch(const struct key_order *order, int64_t key);     /* prefetches for a later key_order_find */
struct key_node *key_order_insert(struct key_order *order, int64_t key); /* the key must be new */
void key_order_remove(struct key_order *order, struct key_node *node);
/* The first node with a key >= `key`, or NULL. */
struct key_node *key_order_from(struct key_order *order, int64_t key);
/* The node behind `node`, or NULL. It puts the finger on `node`. */
struct key_node *key_order_step(struct key_order *order, struct key_node *node);
/* The last node with a key < `key`, or NULL. */
struct key_node *key_order_before(const struct key_order *order, int64_t key);

void key_order_hide(struct key_order *order, struct key_node *node); /* the node must be shown, as a new node is */
void key_order_show(struct key_order *order, struct key_node *node); /* the node may be shown already */
/* The first shown node with a key >= `key`, or NULL. */
struct key_node *key_order_shown_from(struct key_order *order, int64_t key);
/* The next shown node after the shown `node`, or NULL. */
struct key_node *key_order_shown_after(const struct key_order *order, const struct key_node *node);

/* A watcher learns of each node before its first use, so that it can restore the record later. It owns the map, so
 * table_free leaves a watched map alone. */
void key_order_watch(struct key_order *order, void (*report)(void *watcher, struct key_node *node), void *watcher);
bool key_order_is_watched(const struct key_order *order);
/* Returns the record of a node, for a caller that may change it. */
void *key_order_use(const struct key_order *order, struct key_node *node);

#endif

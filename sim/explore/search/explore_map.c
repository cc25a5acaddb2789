/* explore_map.c - lists the orders of whole statements with the kinds of their facts.
 *
 * Each path through the graph of the first pass is one order. If there are too many, or some are unknown, the orders
 * with the same kinds share a tile. The tiles always add up to the counts of the answer. */
#include "sim/explore/search/explore_private.h"

enum { KIND_SETS = 1 << (EXPLORE_RETRY + 1) };

static unsigned kinds_of(const struct explore *search, const struct explore_node *leaf) {
    unsigned kinds = 0;
    for (uint32_t i = 0; i < leaf->count; i++) {
        kinds |= 1u << explore_fact_kind(search->facts.items[search->graph.links.items[leaf->first + i]]);
    }
    return kinds % KIND_SETS;
}

static void add_tile(struct explore *search, const struct explore_path *path, unsigned kinds, uint64_t orders) {
    struct explore_tile tile = {.kinds = kinds, .orders = orders};
    explore_playout_example(search, path, &(struct explore_playout){.example = &tile.example, .turns = &tile.turns});
    vector_push(&search->answer.map, tile);
}

/* Adds the orders that begin with `path`, which leads to the node `number`. The lowest options come first. */
static void list_orders(struct explore *search, uint32_t number, struct explore_path *path) {
    const struct explore_node *node = &search->graph.nodes.items[number];
    if (explore_node_is_leaf(node)) {
        add_tile(search, path, kinds_of(search, node), 1);
    }
    uint32_t link = node->first;
    for (uint64_t left = node->options; left != 0; left &= left - 1, link++) {
        vector_push(path, (uint8_t)__builtin_ctzll(left));
        list_orders(search, search->graph.links.items[link], path);
        path->count--;
    }
}

/* Adds one tile for each set of kinds that occurs. The order with the fewest switches is its example. */
static void list_groups(struct explore *search, const uint32_t *sorted, struct explore_path *path) {
    const struct explore_graph *graph = &search->graph;
    const struct explore_node *nodes = graph->nodes.items;
    uint64_t *paths = explore_paths_count(graph, sorted);
    uint64_t orders[KIND_SETS] = {0};
    for (size_t i = 0; i < graph->nodes.count; i++) {
        if (explore_node_is_leaf(&nodes[i])) {
            unsigned kinds = kinds_of(search, &nodes[i]);
            orders[kinds] = explore_paths_add(orders[kinds], paths[i]);
        }
    }

    bool *is_member = mem_new(graph->nodes.count, sizeof *is_member);
    for (unsigned kinds = 0; kinds < KIND_SETS; kinds++) {
        if (orders[kinds] == 0) {
            continue;
        }
        for (size_t i = 0; i < graph->nodes.count; i++) {
            is_member[i] = explore_node_is_leaf(&nodes[i]) && kinds_of(search, &nodes[i]) == kinds;
        }
        (void)explore_paths_simplest(graph, sorted, is_member, path);
        add_tile(search, path, kinds, orders[kinds]);
    }

    mem_free(is_member);
    mem_free(paths);
}

void explore_map_draw(struct explore *search, const uint32_t *sorted) {
    struct explore_path path = {0};
    if (search->graph.branch_count == 0 && search->answer.orders <= search->request.map_size) {
        list_orders(search, search->graph.links.items[0], &path);
    } else {
        list_groups(search, sorted, &path);
    }
    vector_free(&path);
}

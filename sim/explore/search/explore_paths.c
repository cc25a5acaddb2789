/* explore_paths.c - counts the paths of a graph of states, and finds the simplest one to a goal. */
#include "sim/core/base/assertion.h"
#include "sim/explore/search/explore_graph.h"

/* The number of the node's links that lead to other nodes. It is 0 for a leaf, whose links are the numbers of facts. */
static uint32_t exits_of(const struct explore_node *node) { return node->options != 0 ? node->count : 0; }

/* Returns the numbers of the nodes in topological order (Kahn's algorithm). */
uint32_t *explore_paths_sort(const struct explore_graph *graph) {
    uint32_t *in_degree = mem_new(graph->nodes.count, sizeof *in_degree);
    for (size_t at = 0; at < graph->nodes.count; at++) {
        const struct explore_node *node = &graph->nodes.items[at];
        for (uint32_t i = 0; i < exits_of(node); i++) {
            in_degree[graph->links.items[node->first + i]]++;
        }
    }

    /* The root, node 0, comes first. The nodes to which no link leads follow it (explore_graph.h, invariant 2). */
    uint32_t *sorted = mem_new(graph->nodes.count, sizeof *sorted);
    size_t count = 1; /* sorted[0] is 0 already */
    for (uint32_t i = 1; i < graph->nodes.count; i++) {
        if (in_degree[i] == 0) {
            sorted[count++] = i;
        }
    }

    for (size_t at = 0; at < count; at++) {
        const struct explore_node *node = &graph->nodes.items[sorted[at]];
        for (uint32_t i = 0; i < exits_of(node); i++) {
            uint32_t next = graph->links.items[node->first + i];
            if (next == 0) { /* an unplayed branch */
                continue;
            }
            in_degree[next]--;
            if (in_degree[next] == 0) {
                sorted[count++] = next;
            }
        }
    }

    CHECK(count == graph->nodes.count); /* the graph has no cycle (invariant 1) */
    mem_free(in_degree);
    return sorted;
}

uint64_t explore_paths_add(uint64_t a, uint64_t b) { return a + b < INT64_MAX ? a + b : INT64_MAX; }

uint64_t *explore_paths_count(const struct explore_graph *graph, const uint32_t *sorted) {
    uint64_t *paths = mem_new(graph->nodes.count, sizeof *paths);
    paths[0] = 1;
    for (size_t at = 0; at < graph->nodes.count; at++) {
        const struct explore_node *node = &graph->nodes.items[sorted[at]];
        for (uint32_t i = 0; i < exits_of(node); i++) {
            uint32_t next = graph->links.items[node->first + i];
            if (next != 0) {
                paths[next] = explore_paths_add(paths[next], paths[sorted[at]]);
            }
        }
    }
    return paths;
}

/* ---- The simplest path ---- */

enum { UNREACHABLE = INT32_MAX };
enum { ROOT_LINK = 0 }; /* the root's only link, which leads to the first state */

struct way {
    uint32_t switches, link;
    uint8_t choice, session;
};

/* Returns the node's option that reaches a goal with the fewest switches, if `session` has moved last. For each link,
 * `costs` has the fewest switches that are needed after it. */
static struct way best_way(const struct explore_node *node, const uint32_t *costs, uint8_t session) {
    struct way best = {.switches = UNREACHABLE};
    uint32_t link = node->first;
    for (uint64_t left = node->options; left != 0; left &= left - 1, link++) {
        uint8_t choice = (uint8_t)__builtin_ctzll(left);
        uint8_t mover = node->is_value ? session : choice;
        uint32_t switches = costs[link];
        if (mover != session && session != EXPLORE_NO_SESSION) {
            switches++;
        }
        if (switches < best.switches) {
            best = (struct way){.switches = switches, .link = link, .choice = choice, .session = mover};
        }
    }
    return best;
}

static uint32_t cost_of(const struct explore_graph *graph, uint32_t number, const bool *is_goal, const uint32_t *costs,
                        uint8_t session) {
    if (is_goal[number]) {
        return 0;
    }
    return number != 0 ? best_way(&graph->nodes.items[number], costs, session).switches : UNREACHABLE;
}

/* Finds the path to a goal with the fewest switches between sessions, and returns their number. */
uint32_t explore_paths_simplest(const struct explore_graph *graph, const uint32_t *sorted, const bool *is_goal,
                                struct explore_path *path) {
    /* From the leaves back to the root: the fewest switches that are needed after each link. */
    uint32_t *costs = mem_new(graph->links.count, sizeof *costs);
    for (size_t at = graph->nodes.count; at-- > 0;) {
        const struct explore_node *node = &graph->nodes.items[sorted[at]];
        uint32_t link = node->first;
        /* The node has one link for each set bit of `options`, from the lowest bit on. */
        for (uint64_t remaining = node->options; remaining != 0; remaining &= remaining - 1, link++) {
            /* An option is usually the session that moves next. At a node that chooses a value, the same session
             * goes on. */
            uint8_t mover = node->is_value ? node->session : (uint8_t)__builtin_ctzll(remaining);
            costs[link] = cost_of(graph, graph->links.items[link], is_goal, costs, mover);
        }
    }
    uint32_t switches = costs[ROOT_LINK];
    CHECK(switches < UNREACHABLE);

    /* From the first state to a goal: follow the cheapest links. */
    path->count = 0;
    uint8_t session = EXPLORE_NO_SESSION;
    const struct explore_node *node = &graph->nodes.items[graph->links.items[ROOT_LINK]];
    while (!explore_node_is_leaf(node)) {
        struct way way = best_way(node, costs, session);
        vector_push(path, way.choice);
        session = way.session;
        node = &graph->nodes.items[graph->links.items[way.link]];
    }

    mem_free(costs);
    return switches;
}

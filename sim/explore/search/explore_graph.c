#include "sim/explore/search/explore_graph.h"

#include "sim/core/base/assertion.h"

static uint32_t *link_of(const struct explore_graph *graph, struct explore_branch branch) {
    const struct explore_node *node = &graph->nodes.items[branch.node];
    uint64_t lower = node->options & ((UINT64_C(1) << branch.choice) - 1);
    return &graph->links.items[node->first + (uint32_t)__builtin_popcountll(lower)];
}

static uint8_t session_after(const struct explore_graph *graph, struct explore_branch branch) {
    const struct explore_node *node = &graph->nodes.items[branch.node];
    return node->is_value ? node->session : branch.choice;
}

static uint8_t switches_after(const struct explore_graph *graph, struct explore_branch branch) {
    const struct explore_node *node = &graph->nodes.items[branch.node];
    bool is_switch = session_after(graph, branch) != node->session;
    if (is_switch && node->switches < EXPLORE_QUEUES - 1) {
        return (uint8_t)(node->switches + 1);
    }
    return node->switches;
}

/* ---- Nodes ---- */

static uint32_t *slot_of(const struct explore_graph *graph, uint64_t state) {
    size_t at = (size_t)(state * UINT64_C(0x9e3779b97f4a7c15) >> 32) & (graph->slot_count - 1);
    while (graph->slots[at] != 0 && graph->nodes.items[graph->slots[at]].state != state) {
        at = (at + 1) & (graph->slot_count - 1);
    }
    return &graph->slots[at];
}

static void grow_slots(struct explore_graph *graph) {
    mem_free(graph->slots);
    graph->slot_count = graph->slot_count > 0 ? 4 * graph->slot_count : 256;
    graph->slots = mem_new(graph->slot_count, sizeof *graph->slots);
    for (uint32_t i = 1; i < graph->nodes.count; i++) {
        *slot_of(graph, graph->nodes.items[i].state) = i;
    }
}

static uint32_t add_node(struct explore_graph *graph, struct explore_node node, const uint32_t *facts) {
    bool is_half_full = 2 * graph->nodes.count >= graph->slot_count;
    if (is_half_full) {
        grow_slots(graph);
    }

    uint32_t number = (uint32_t)graph->nodes.count;
    bool is_leaf = explore_node_is_leaf(&node);
    node.first = (uint32_t)graph->links.count;
    if (!is_leaf) {
        node.count = (uint32_t)__builtin_popcountll(node.options);
    }
    vector_push(&graph->nodes, node);
    *slot_of(graph, node.state) = number;

    /* A leaf's links hold its facts. Another node has a link for each option, which is 0 until that option is played. */
    for (uint32_t i = 0; i < node.count; i++) {
        vector_push(&graph->links, is_leaf ? facts[i] : 0);
    }
    /* Queue a branch for each set bit of `options`, from the lowest on. */
    for (uint64_t remaining_options = node.options; remaining_options != 0;
         remaining_options &= remaining_options - 1) {
        explore_graph_queue(
            graph, (struct explore_branch){.node = number, .choice = (uint8_t)__builtin_ctzll(remaining_options)});
        graph->branch_count++;
    }
    return number;
}

void explore_graph_init(struct explore_graph *graph) {
    static const uint32_t no_facts = 0;
    *graph = (struct explore_graph){0};
    add_node(graph, (struct explore_node){.options = 1, .session = EXPLORE_NO_SESSION, .is_value = true}, &no_facts);
}

void explore_graph_free(struct explore_graph *graph) {
    vector_free(&graph->nodes);
    vector_free(&graph->links);
    mem_free(graph->slots);
    for (size_t i = 0; i < EXPLORE_QUEUES; i++) {
        vector_free(&graph->queues[i]);
    }
}

uint32_t explore_graph_find(const struct explore_graph *graph, uint64_t state) { return *slot_of(graph, state); }

uint32_t explore_graph_link(struct explore_graph *graph, struct explore_branch from, struct explore_node point,
                            const uint32_t *facts) {
    uint32_t number = explore_graph_find(graph, point.state);
    if (number == 0) {
        point.origin = from;
        point.session = session_after(graph, from);
        point.switches = switches_after(graph, from);
        number = add_node(graph, point, facts);
    }
    /* Equal states must offer equal options (law 2 in explore_subject.h). */
    CHECK(graph->nodes.items[number].options == point.options);

    if (*link_of(graph, from) == 0) {
        *link_of(graph, from) = number;
        graph->branch_count--;
    }
    return number;
}

/* ---- Branches ---- */

void explore_graph_queue(struct explore_graph *graph, struct explore_branch branch) {
    struct explore_branches *queue = &graph->queues[switches_after(graph, branch)];
    vector_push(queue, branch);
}

bool explore_graph_take(struct explore_graph *graph, struct explore_branch *branch) {
    for (struct explore_branches *queue = graph->queues; queue < graph->queues + EXPLORE_QUEUES; queue++) {
        while (queue->count > 0) {
            *branch = queue->items[--queue->count];
            if (*link_of(graph, *branch) == 0) {
                return true;
            }
        }
    }
    return false;
}

void explore_graph_path(const struct explore_graph *graph, struct explore_branch branch, struct explore_path *path) {
    path->count = 0;
    for (; branch.node != 0; branch = graph->nodes.items[branch.node].origin) {
        vector_push(path, branch.choice);
    }
    for (size_t i = 0; i < path->count / 2; i++) {
        uint8_t choice = path->items[i];
        path->items[i] = path->items[path->count - 1 - i];
        path->items[path->count - 1 - i] = choice;
    }
}

/* components.c - Tarjan's algorithm of 1972. The array `path` replaces the recursion. */
#include "sim/core/base/components.h"

#include <sys/param.h>

#include "sim/core/base/memory.h"

enum { UNVISITED = 0 }; /* the visited nodes are numbered from 1 */

struct tarjan {
    uint32_t *number, *low, *stack, *path;
    size_t *next;
    size_t stack_count, path_count;
    uint32_t numbered, components;
};

static void enter(struct tarjan *tarjan, const struct components_graph *graph, uint32_t node) {
    tarjan->numbered++;
    tarjan->number[node] = tarjan->numbered;
    tarjan->low[node] = tarjan->numbered;
    tarjan->next[node] = graph->begin[node];
    tarjan->stack[tarjan->stack_count++] = node;
    tarjan->path[tarjan->path_count++] = node;
}

static void leave(struct tarjan *tarjan, uint32_t node, uint32_t *component) {
    tarjan->path_count--;
    if (tarjan->path_count > 0) {
        uint32_t above = tarjan->path[tarjan->path_count - 1];
        tarjan->low[above] = MIN(tarjan->low[above], tarjan->low[node]);
    }

    if (tarjan->low[node] == tarjan->number[node]) {
        uint32_t member;
        do {
            member = tarjan->stack[--tarjan->stack_count];
            component[member] = tarjan->components;
        } while (member != node);
        tarjan->components++;
    }
}

uint32_t components_find(const struct components_graph *graph, uint32_t *component) {
    size_t count = graph->node_count;
    struct tarjan tarjan = {.number = mem_new(count, sizeof *tarjan.number),
                            .low = mem_new(count, sizeof *tarjan.low),
                            .stack = mem_new(count, sizeof *tarjan.stack),
                            .path = mem_new(count, sizeof *tarjan.path),
                            .next = mem_new(count, sizeof *tarjan.next)};
    for (size_t i = 0; i < count; i++) {
        component[i] = COMPONENTS_NO_NODE;
    }

    for (uint32_t root = 0; root < count; root++) {
        if (tarjan.number[root] == UNVISITED) {
            enter(&tarjan, graph, root);
        }
        while (tarjan.path_count > 0) {
            uint32_t node = tarjan.path[tarjan.path_count - 1];
            bool has_followed_all_edges = tarjan.next[node] == graph->begin[node + 1];
            if (has_followed_all_edges) {
                leave(&tarjan, node, component);
                continue;
            }

            uint32_t target = graph->target(graph->context, tarjan.next[node]++);
            if (target == COMPONENTS_NO_NODE) {
                continue;
            }
            if (tarjan.number[target] == UNVISITED) {
                enter(&tarjan, graph, target);
            } else if (component[target] == COMPONENTS_NO_NODE) { /* the target is still on the stack */
                tarjan.low[node] = MIN(tarjan.low[node], tarjan.number[target]);
            }
        }
    }

    mem_free(tarjan.number);
    mem_free(tarjan.low);
    mem_free(tarjan.stack);
    mem_free(tarjan.path);
    mem_free(tarjan.next);
    return tarjan.components;
}

/* components.h - the strongly connected components of a directed graph, in linear time.
 *
 * An edge is on a cycle exactly if both of its ends are in the same component. */
#ifndef CCSIM_CORE_BASE_COMPONENTS_H
#define CCSIM_CORE_BASE_COMPONENTS_H

#include <stddef.h>
#include <stdint.h>

#define COMPONENTS_NO_NODE UINT32_MAX

struct components_graph {
    size_t node_count;
    const size_t *begin; /* the edges from node n have the numbers begin[n] to begin[n + 1] - 1 */
    /* Returns the node to which the edge leads, or COMPONENTS_NO_NODE to leave the edge out. */
    uint32_t (*target)(const void *context, size_t edge);
    const void *context;
};

/* Gives each node the number of its component, and returns how many components there are. */
uint32_t components_find(const struct components_graph *graph, uint32_t *component);

#endif

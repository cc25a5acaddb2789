/* explore_graph.h - the states of one pass of a search, and the choices that lead from one to the next.
 *
 * A *branch* is an option of a state that no playout has taken yet. A *leaf* is a state without options.
 *
 * Invariants
 *  1. The graph has no cycle. Node 0 is its root: it has one option, which leads to the first state of each playout.
 *  2. Each path from the root to a leaf is one playout, so counting paths counts orders that were never played.
 *     If two processes play one branch and reach different digests, the first counts. No path leads to the other.
 *  3. Each branch is in `queues`. An entry there may have been played since. */
#ifndef CCSIM_EXPLORE_SEARCH_EXPLORE_GRAPH_H
#define CCSIM_EXPLORE_SEARCH_EXPLORE_GRAPH_H

#include "sim/core/base/memory.h"
#include "sim/explore/search/explore_subject.h"

enum { EXPLORE_NO_SESSION = 255, EXPLORE_QUEUES = 32 };

struct explore_branch {
    uint32_t node;
    uint8_t choice;
};
struct explore_branches {
    struct explore_branch *items;
    size_t count, capacity;
};
struct explore_path {
    uint8_t *items;
    size_t count, capacity;
};

struct explore_node {
    uint64_t state, options;
    /* links[first ..] has the next node for each option, or 0 for a branch. For a leaf, it has the numbers of its facts. */
    uint32_t first, count;
    struct explore_branch origin; /* the choice that led here first */
    uint8_t session;              /* the session that moved last on the first path to this node */
    uint8_t switches;             /* the number of switches on that path, at most EXPLORE_QUEUES - 1 */
    bool is_value;                /* the node chooses among values, not among sessions */
};

static inline bool explore_node_is_leaf(const struct explore_node *node) { return node->options == 0; }

struct explore_graph {
    VECTOR(struct explore_node) nodes;
    VECTOR(uint32_t) links;
    uint32_t *slots; /* a hash table of nodes by state; 0: free */
    size_t slot_count;
    struct explore_branches queues[EXPLORE_QUEUES]; /* the unplayed branches, indexed by their number of switches */
    size_t branch_count;
};

void explore_graph_init(struct explore_graph *graph);
void explore_graph_free(struct explore_graph *graph);

/* The node of a state, or 0 if it is new. */
uint32_t explore_graph_find(const struct explore_graph *graph, uint64_t state);
/* Lets the choice `from` lead to the state of `point`, and returns its node. A new node takes `state`, `options` and
 * `is_value` from `point`, and a new leaf also point.count `facts`. */
uint32_t explore_graph_link(struct explore_graph *graph, struct explore_branch from, struct explore_node point,
                            const uint32_t *facts);
void explore_graph_queue(struct explore_graph *graph, struct explore_branch branch);
/* Takes a branch with the fewest switches off its queue. Returns false if none is left. */
bool explore_graph_take(struct explore_graph *graph, struct explore_branch *branch);
/* Lists the choices that lead from the first state to the branch, followed by the branch's own choice. */
void explore_graph_path(const struct explore_graph *graph, struct explore_branch branch, struct explore_path *path);

/* ---- explore_paths.c ---- */

/* Returns all nodes in topological order. Free the array with mem_free. */
uint32_t *explore_paths_sort(const struct explore_graph *graph);
/* For each node, the number of paths from the root to it. Free the array with mem_free. */
uint64_t *explore_paths_count(const struct explore_graph *graph, const uint32_t *sorted);
uint64_t explore_paths_add(uint64_t a, uint64_t b); /* returns a + b, but at most INT64_MAX */
/* Finds the path with the fewest switches to a leaf that is a goal, and returns their number. Among equal paths it
 * takes the lowest options, so the numbers of the nodes do not matter. `is_goal` has an entry for each node. */
uint32_t explore_paths_simplest(const struct explore_graph *graph, const uint32_t *sorted, const bool *is_goal,
                                struct explore_path *path);

#endif

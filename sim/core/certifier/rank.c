/* rank.c - shortens the searches from a reader of a past state, which reaches most commits since that state.
 *
 * Each committed node has a rank, and no edge leads to a lower rank. A node starts with its commit number. A reader of
 * the past starts with the highest rank of the writers that it saw. A search can then skip the nodes whose rank is above
 * that of its goal. The verdicts do not depend on ranks.
 *
 * Uncommitted versions can add edges between old nodes later. The first such case turns the ranks off. */
#include <string.h>
#include <sys/param.h>

#include "sim/core/certifier/certifier_private.h"

void rank_start(struct graph *graph, struct node *node) {
    node->rank = node->seq;

    if (node->waiting.count > 0) {
        graph->has_ranks = false;
    }
    for (size_t i = 0; i < node->installs.count; i++) {
        const struct install *install = &node->installs.items[i];
        if (install->under != 0 || install->undecided != 0) {
            graph->has_ranks = false;
        }
    }
}

/* The number of steps with a commit number below `seq`. */
static size_t steps_before(const struct graph *graph, uint64_t seq) {
    size_t low = 0, high = graph->rank_steps.count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (graph->rank_steps.items[middle].seq < seq) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* No node that committed before `seq` has a higher rank than the result. */
static uint64_t rank_before(const struct graph *graph, uint64_t seq) {
    size_t count = steps_before(graph, seq);
    if (count == 0) {
        return seq;
    }
    return MAX(seq, graph->rank_steps.items[count - 1].rank);
}

/* Whether a scan of the reader depends on one of the writer's versions without having visited its row. */
static inline bool saw_row_leave(const struct node *reader, const struct node *writer) {
    for (size_t i = 0; i < writer->installs.count; i++) {
        if (predicate_saw_leave(reader, &writer->installs.items[i])) {
            return true;
        }
    }
    return false;
}

/* The highest rank among the writers that the reader saw. */
static uint64_t rank_of_writers(struct graph *graph, const struct node *reader) {
    uint64_t rank = 0;
    for (size_t i = 0; i < reader->accesses.count; i++) {
        struct install *seen;
        chains_after(&graph->chains, &reader->accesses.items[i], &seen);
        if (seen != NULL) {
            rank = MAX(rank, seen->writer->rank);
        }
    }

    /* A scan also depends on the writers that took rows out of its result. */
    if (reader->scans.count == 0) {
        return rank;
    }

    for (const struct node *node = graph->committed.last; node != NULL; node = node->previous) {
        if (node->seq < rank && rank_before(graph, node->seq + 1) <= rank) {
            break; /* neither this node nor an earlier one has a higher rank */
        }
        if (node->rank > rank && saw_row_leave(reader, node)) {
            rank = node->rank;
        }
    }
    return rank;
}

/* Drops the older half of the steps if it bounds no kept node. */
static inline void drop_old_steps(struct graph *graph) {
    struct rank_step *steps = graph->rank_steps.items;
    size_t half = graph->rank_steps.count / 2;
    if (half > 0 && steps[half - 1].rank <= graph->committed.first->seq) {
        graph->rank_steps.count -= half;
        memmove(steps, steps + half, graph->rank_steps.count * sizeof *steps);
    }
}

/* rank_steps is a rising step function, from which rank_before reads an upper bound for the ranks of earlier commits.
 * Adds a step if the node's new rank exceeds that bound. */
static void add_step(struct graph *graph, const struct node *node) {
    bool is_already_bounded = node->rank <= rank_before(graph, node->seq + 1);
    if (is_already_bounded) {
        return;
    }

    /* The new step replaces the steps from .. to - 1, which come no earlier and are no higher. */
    size_t count = graph->rank_steps.count;
    size_t from = steps_before(graph, node->seq);
    size_t to = from;
    while (to < count && graph->rank_steps.items[to].rank <= node->rank) {
        to++;
    }

    struct rank_step step = {.seq = node->seq, .rank = node->rank};
    vector_push(&graph->rank_steps, step); /* makes room, in case it replaces none */
    struct rank_step *steps = graph->rank_steps.items;
    memmove(steps + from + 1, steps + to, (count - to) * sizeof *steps);
    steps[from] = step;
    graph->rank_steps.count = count + 1 - (to - from);

    drop_old_steps(graph);
}

static void raise_target(void *context, const struct edge *edge) {
    struct graph *graph = context;
    if (edge->to->rank < edge->from->rank) {
        edge->to->rank = edge->from->rank;
        add_step(graph, edge->to);
        struct visit visit = {.by = *edge};
        vector_push(&graph->visits, visit);
    }
}

void rank_spread(struct graph *graph, struct node *node) {
    if (node->reads_past && node->installs.count == 0) {
        node->rank = rank_of_writers(graph, node);
    }

    graph_index(graph);
    graph->visits.count = 0;
    graph_edges(graph, node, raise_target, graph);
    for (size_t i = 0; i < graph->visits.count; i++) {
        graph_edges(graph, graph->visits.items[i].by.to, raise_target, graph);
    }
}

/* The start of such a path has a commit number of at most node->rank. Its end committed even earlier. */
uint64_t rank_of_reverses(const struct graph *graph, const struct node *node) {
    return node->rank < node->seq ? rank_before(graph, node->rank) : node->rank;
}

/* real_time.c - finds stale reads and causal reverses at a commit (certifier_sites.h).
 *
 * Transactions are intervals of time. So if a cycle has several real-time edges, another cycle has only one. It is
 * therefore enough to find a path of dependencies from Y to an X that precedes Y.
 *
 * A new path leads through the node that commits. One search finds the earliest answer that this node reaches. A second
 * search starts at the nodes that began after that answer, and looks for the committing node. A path can also grow
 * elsewhere when the writer of a dirty read commits after its reader. Such a path is not searched, and the counts
 * are marked as incomplete. */
#include "sim/core/certifier/certifier_private.h"

static bool precedes(const struct node *earlier, const struct node *later) {
    return earlier->answer_id < later->id && !later->reads_past;
}

/* ---- Stale reads ---- */

bool real_time_is_beyond_lookback(struct graph *graph, const struct read *access) {
    struct install *seen;
    const struct install *after = chains_after(&graph->chains, access, &seen);
    bool successor_is_kept = after != NULL && after->behind == access->writer;
    return access->dead && seen == NULL && !successor_is_kept;
}

static void note_stale(void *context, const struct edge *edge) {
    struct edge *stale = context;
    if (stale->from == NULL && precedes(edge->to, edge->from)) {
        *stale = *edge;
    }
}

/* Checks the versions above the one that was read. If `scan` passed over the row, only the matching versions count. */
static void note_newer(struct graph *graph, struct node *node, const struct read *access, const struct graph_scan *scan,
                       struct edge *stale) {
    bool matches = false;
    struct install *seen;
    for (struct install *after = chains_after(&graph->chains, access, &seen); after != NULL; after = after->newer) {
        if (scan != NULL && predicate_changes(scan, after)) {
            matches = !matches;
        }
        if (scan == NULL || matches) {
            struct edge edge = {.from = node, .to = after->writer, .table = access->table, .key = access->key};
            note_stale(stale, &edge);
        }
    }
}

/* Returns an edge to a preceding writer that the node missed. `from` is NULL if there is none. `to` is NULL if the
 * writer was discarded. */
static struct edge find_stale_read(struct graph *graph, struct node *node) {
    struct edge stale = {0};
    for (size_t i = 0; i < node->accesses.count; i++) {
        const struct read *access = &node->accesses.items[i];
        if (access->dead && real_time_is_beyond_lookback(graph, access)) {
            return (struct edge){.from = node, .table = access->table, .key = access->key};
        }
        if (read_gives_edges(access)) {
            const struct graph_scan *no_scan = NULL;
            note_newer(graph, node, access, no_scan, &stale);
        }
        bool is_found = stale.from != NULL;
        if (is_found) {
            break;
        }
    }

    for (size_t i = 0; i < node->scans.count; i++) {
        const struct graph_scan *scan = &node->scans.items[i];
        if (!scan->has_peeks) {
            continue;
        }

        for (size_t j = scan->from; j < scan->to; j++) {
            const struct read *access = &node->accesses.items[j];
            if (read_is_committed_peek(access)) {
                note_newer(graph, node, access, scan, &stale);
            }
        }
    }

    predicate_edges(graph, node, note_stale, &stale);
    return stale;
}

/* ---- Causal reverses ---- */

/* A breadth-first search. Its queue is graph->visits. */
struct traversal {
    struct graph *graph;
    bool only_serializable;
    uint64_t rank_max;
    size_t at;
};

static void traversal_restart(struct traversal *traversal) {
    traversal->graph->search++;
    traversal->graph->visits.count = 0;
    traversal->at = 0;
}

/* An edge without `from` adds a starting point. */
static void traversal_add(void *context, const struct edge *edge) {
    struct traversal *traversal = context;
    if (traversal->only_serializable && edge->to->level != CERTIFIER_SER) {
        return;
    }

    if (edge->to->marks[0] != traversal->graph->search && edge->to->rank <= traversal->rank_max) {
        edge->to->marks[0] = traversal->graph->search;
        struct visit visit = {.by = *edge, .parent = traversal->at};
        vector_push(&traversal->graph->visits, visit);
    }
}

/* Returns true if the search reaches `goal`. traversal->at is then its visit. */
static bool traversal_to(struct traversal *traversal, const struct node *goal) {
    for (; traversal->at < traversal->graph->visits.count; traversal->at++) {
        struct node *node = traversal->graph->visits.items[traversal->at].by.to;
        if (node == goal) {
            return true;
        }
        graph_edges(traversal->graph, node, traversal_add, traversal);
    }
    return false;
}

static void add_path_backwards(const struct graph *graph, size_t at, struct cycle *path) {
    for (; graph->visits.items[at].by.from != NULL; at = graph->visits.items[at].parent) {
        vector_push(&path->edges, graph->visits.items[at].by);
    }
}

/* The index of the visit whose node was answered first. */
static size_t earliest_answer(const struct graph *graph) {
    const struct visit *visits = graph->visits.items;
    size_t earliest = 0;
    for (size_t i = 1; i < graph->visits.count; i++) {
        if (visits[i].by.to->answer_id < visits[earliest].by.to->answer_id) {
            earliest = i;
        }
    }
    return earliest;
}

/* Whether a path against real time leads through `node`. With `needs_path`, certifier->cycle then holds its
 * edges, from the last to the first. Otherwise the first search stops at a node that precedes `node`, so it visits only
 * the nodes that overlap `node`. */
static bool find_reverse(struct certifier *certifier, struct node *node, bool only_serializable, bool needs_path) {
    struct graph *graph = &certifier->graph;
    struct cycle *path = &certifier->cycle;
    struct traversal traversal = {.graph = graph, .only_serializable = only_serializable};
    traversal.rank_max = graph->has_ranks ? rank_of_reverses(graph, node) : UINT64_MAX;
    graph_index(graph);

    /* The first search visits all that `node` reaches. Visit 0 is `node` itself. */
    traversal_restart(&traversal);
    traversal_add(&traversal, &(struct edge){.to = node});
    for (; traversal.at < graph->visits.count; traversal.at++) {
        struct node *reached = graph->visits.items[traversal.at].by.to;
        if (!needs_path && precedes(reached, node)) {
            return true;
        }
        graph_edges(graph, reached, traversal_add, &traversal);
    }

    /* Find the reached node whose client got the answer to its commit first. */
    size_t earliest_at = earliest_answer(graph);
    bool reaches_earlier_answer = earliest_at != 0;
    if (!reaches_earlier_answer) {
        return false;
    }
    const struct node *earliest = graph->visits.items[earliest_at].by.to;
    path->edges.count = 0;
    add_path_backwards(graph, earliest_at, path);

    /* The second search starts at the nodes that began after that answer. */
    traversal_restart(&traversal);
    for (struct node *later = node; later != earliest; later = later->previous) {
        if (precedes(earliest, later)) {
            traversal_add(&traversal, &(struct edge){.to = later});
        }
    }
    if (!traversal_to(&traversal, node)) {
        return false;
    }
    add_path_backwards(graph, traversal.at, path);
    return true;
}

/* Counts a causal reverse through `node`, and then decides whether it breaks the promise. */
static void judge_reverse(struct certifier *certifier, struct node *node) {
    bool is_strict = certifier->real_time == CERTIFIER_STRICT;
    const struct witness *witness = &certifier->real_time_witness;

    bool any_reverse_breaks = is_strict && !certifier->mixed;
    bool needs_path = witness_is_wanted(witness, any_reverse_breaks);
    if (!find_reverse(certifier, node, /*only_serializable=*/false, needs_path)) {
        return;
    }

    certifier->counts.causal_reverses++;
    witness_causal_reverse(certifier, /*breaks=*/false);
    if (!is_strict) {
        return;
    }

    /* With mixed levels, only a path of SER transactions breaks the promise. */
    if (certifier->mixed) {
        bool needs_breaking_path = witness_is_wanted(witness, /*breaks=*/true);
        if (!find_reverse(certifier, node, /*only_serializable=*/true, needs_breaking_path)) {
            return;
        }
    }
    certifier->counts.broken_real_time++;
    witness_causal_reverse(certifier, /*breaks=*/true); /* replaces a witness that breaks no promise */
}

void real_time_judge(struct certifier *certifier, struct node *node, bool has_backward_edge) {
    struct edge stale = {0};
    if (!node->reads_past) {
        stale = find_stale_read(&certifier->graph, node);
    }

    if (stale.from != NULL) {
        bool breaks = certifier->real_time != CERTIFIER_ANY_TIME;
        certifier->counts.stale_reads++;
        if (breaks) {
            certifier->counts.broken_real_time++;
        }
        witness_stale_read(certifier, &stale, breaks);
    } else if (has_backward_edge) {
        judge_reverse(certifier, node);
    }
}

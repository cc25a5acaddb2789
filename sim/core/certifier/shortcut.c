/* shortcut.c - recognises the commits that need no lookup in the graph.
 *
 * A committing node has no outgoing edge if it wrote only the newest versions of its rows, and no other commit has
 * replaced a version that it read. Such a node closes no cycle, so its versions can stay unlinked (graph.h).
 *
 * A node that wrote nothing has incoming edges only from the writers that it saw. Unless it made a dead read, its
 * outgoing edges lead to commits after its begin. So if it saw only earlier commits, and no edge can ever lead back to
 * these, it need not enter the graph. That is the usual end of a long reader of a snapshot. */
#include "sim/core/certifier/certifier.h"
#include "sim/core/certifier/certifier_private.h"

enum { READS_MAX = 63 }; /* a set of reads fits in one word */

void certifier_share_paths(struct certifier *certifier, struct fast_paths *fast) { certifier->fast = fast; }

void certifier_consult(struct certifier *certifier, certifier_newest_writer *newest_writer, void *context) {
    certifier->newest_writer = newest_writer;
    certifier->newest_context = context;
}

/* Whether one of the list's updates replaces the version that `access` read. */
static bool is_updated(const struct read_list *list, const struct read *access) {
    for (size_t i = 0; i < list->updates.count; i++) {
        if (read_is_of(&list->items[list->updates.items[i].read], access->table, access->key, access->writer)) {
            return true;
        }
    }
    return false;
}

/* Whether each version that was read is still the newest, or is replaced by the reader itself. Reads and updates
 * alternate at random, so a bit set is faster than a branch for each read. */
static bool reads_are_current(const struct certifier *certifier, const struct read_list *list) {
    if (certifier->newest_writer == NULL || list->count > READS_MAX) {
        return false;
    }

    uint64_t unchecked = (UINT64_C(1) << list->count) - 1;
    for (size_t i = 0; i < list->updates.count; i++) {
        unchecked &= ~(UINT64_C(1) << list->updates.items[i].read);
    }

    for (; unchecked != 0; unchecked &= unchecked - 1) {
        const struct read *access = &list->items[__builtin_ctzll(unchecked)];
        uint64_t newest = certifier->newest_writer(certifier->newest_context, access->table, access->key);
        if (newest != access->writer && !is_updated(list, access)) {
            return false;
        }
    }
    return true;
}

/* Whether each version that the node read is known to have been committed up to `seq`. */
static bool saw_only_up_to(const struct graph *graph, const struct node *node, uint64_t seq) {
    for (size_t i = 0; i < node->accesses.count; i++) {
        if (recent_may_follow(&graph->recent, node->accesses.items[i].writer, seq)) {
            return false;
        }
    }
    return true;
}

/* Whether the committing node is known to have no outgoing edge and to respect its snapshot. */
bool shortcut_applies(const struct certifier *certifier, const struct node *node) {
    const struct read_list *list = &node->accesses;
    if (!fast_path_is_on(certifier->fast, FAST_SHORTCUT)) {
        return false;
    }
    bool needs_lookups = node->asks_chains || node->waiting.count > 0 || node->scans.count > 0;
    if (needs_lookups) {
        return false;
    }

    bool checks_snapshot = node->level == CERTIFIER_SI;

    /* A version that the node has replaced itself gives no rw edge. */
    bool updates_all_reads = list->updates.count == list->count;
    if (updates_all_reads && !checks_snapshot) {
        return true;
    }
    if (!list->is_noted || node->reads_dirty || certifier->distributed) {
        return false;
    }

    /* An empty graph has no node to which an edge could lead. */
    if (certifier->graph.kept == 0) {
        return true;
    }

    if (!updates_all_reads && !reads_are_current(certifier, list)) {
        return false;
    }
    if (!checks_snapshot) {
        return true;
    }
    return certifier->graph.chains.gaps == 0 && saw_only_up_to(&certifier->graph, node, node->snapshot_seq);
}

/* Whether the graph has no node up to `seq` that is the target of a backward edge. The next graph_prune removes the
 * nodes that this loop passes, because the caller has checked that they are closed. */
static bool has_no_backward_target_up_to(const struct graph *graph, uint64_t seq) {
    for (const struct node *node = graph->committed.first; node != NULL && node->seq <= seq; node = node->next) {
        if (node->held) {
            return false;
        }
    }
    return true;
}

/* Whether the committing node respects its snapshot, and no node that can join a cycle will ever have an edge to it. */
bool shortcut_is_unreachable(const struct certifier *certifier, const struct node *node) {
    const struct graph *graph = &certifier->graph;
    const struct node *oldest = certifier->active.first;
    bool has_older_attempt = oldest != NULL && oldest->begin_seq < node->begin_seq;
    if (has_older_attempt || certifier->refused.first != NULL) {
        return false; /* the commits before its begin may still be open */
    }

    bool has_written = node->installs.count + node->accesses.updates.count + node->overwrites.count > 0;
    bool has_dirty_or_dead_reads = node->seen_dirty || node->reads_dirty || node->reads_dead;
    if (has_written || has_dirty_or_dead_reads) {
        return false;
    }
    if (graph->has_late_edges || certifier->distributed || !fast_path_is_on(certifier->fast, FAST_SHORTCUT)) {
        return false;
    }
    if (graph->stripped_seq > node->begin_seq) {
        return false; /* a sweep may have removed the target of a lost backward edge */
    }

    for (size_t i = 0; i < node->scans.count; i++) {
        if (node->scans.items[i].has_unvisited) {
            return false; /* the scan can depend on a writer that none of its reads names */
        }
    }
    return has_no_backward_target_up_to(graph, node->begin_seq) && saw_only_up_to(graph, node, node->begin_seq);
}

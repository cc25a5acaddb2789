#include "sim/check/certifier/graph.h"

#include "sim/base/assertion.h"

enum { SWEEP_LEAST = 512, CLOSED_LEAST = 1024, CLOSED_PER_OPEN = 8, READS_FIRST = 2 };

void graph_init(struct graph *graph) {
    *graph = (struct graph){.sweep_at = SWEEP_LEAST};
    chains_init(&graph->chains);
    recent_init(&graph->recent);
    pool_init(&graph->nodes, sizeof(struct node));
    pool_init(&graph->readers, sizeof(struct reader));
}

static void free_vectors(struct node *node) {
    vector_free(&node->accesses);
    vector_free(&node->accesses.updates);
    vector_free(&node->installs);
    vector_free(&node->scans);
    vector_free(&node->rereads);
    vector_free(&node->waiting);
    vector_free(&node->overwrites);
}

void graph_free(struct graph *graph) {
    struct node *lists[] = {graph->committed.first, graph->free_nodes};
    for (int i = 0; i < 2; i++) {
        for (struct node *node = lists[i]; node != NULL; node = node->next) {
            free_vectors(node);
        }
    }
    chains_free(&graph->chains);
    recent_free(&graph->recent);
    pool_free(&graph->nodes);
    pool_free(&graph->readers);
    vector_free(&graph->visits);
    vector_free(&graph->rank_steps);
}

/* ---- Nodes ---- */

/* Prefetches the fields that every attempt uses. After a long transaction, the free nodes are not in the cache. */
static inline void prefetch_node(const struct node *node) {
    for (size_t at = 0; at < offsetof(struct node, scan_previous); at += MEMORY_LINE) {
        __builtin_prefetch((const char *)node + at, 1);
    }
}

struct node *graph_node(struct graph *graph) {
    struct node *node = graph->free_nodes;
    if (node == NULL) {
        node = pool_get(&graph->nodes);
        *node = (struct node){0};
        read_list_reserve(&node->accesses, READS_FIRST);
        return node;
    }
    graph->free_nodes = node->next;
    prefetch_node(node->next != NULL ? node->next : node);
    mem_expect(node->accesses.items, node);
    mem_expect(node->accesses.updates.items, node);
    node->snapshot_seq = node->seq = 0;
    node->end_ns = 0;
    node->state = NODE_ACTIVE;
    node->held = node->indexed = node->leads_back = false;
    node->seen_dirty = node->reads_dirty = node->reads_dead = false;
    node->counted = node->owed = node->broke = false;
    node->has_snapshot = node->asks_chains = false;
    node->named = 0;
    node->statement_from = 0;
    node->statement_seq = 0;
    node->accesses.updates.count = 0;
    node->accesses.is_noted = false;
    node->accesses.count = node->installs.count = node->scans.count = node->waiting.count = node->rereads.count = 0;
    return node;
}

void graph_recycle(struct graph *graph, struct node *node) {
    node->next = graph->free_nodes;
    graph->free_nodes = node;
}

void node_list_append(struct node_list *list, struct node *node) {
    node->next = NULL;
    node->previous = list->last;
    if (list->last != NULL) {
        list->last->next = node;
    } else {
        list->first = node;
    }
    list->last = node;
}

void node_list_remove(struct node_list *list, struct node *node) {
    if (node->previous != NULL) {
        node->previous->next = node->next;
    } else {
        list->first = node->next;
    }
    if (node->next != NULL) {
        node->next->previous = node->previous;
    } else {
        list->last = node->previous;
    }
}

/* ---- Versions ---- */

void graph_unfold(struct node *node) {
    read_list_reserve(&node->installs, node->accesses.updates.count);
    for (size_t i = 0; i < node->accesses.updates.count; i++) {
        const struct read_update *update = &node->accesses.updates.items[i];
        const struct read *access = &node->accesses.items[update->read];
        struct install install = {.key = access->key,
                                  .number = update->number,
                                  .table = access->table,
                                  .writer = node,
                                  .behind = access->writer,
                                  .before = update->before,
                                  .after = update->after};
        vector_push(&node->installs, install);
    }
    node->accesses.updates.count = 0;
}

void graph_link_all(struct graph *graph) {
    for (struct node *node = graph->unlinked; node != NULL; node = node->next) {
        graph_unfold(node);
        for (size_t i = 0; i < node->installs.count; i++) {
            CHECK(chains_link(&graph->chains, &node->installs.items[i]));
        }
    }
    graph->unlinked = NULL;
}

static void unlink_install(struct graph *graph, struct install *install) {
    for (struct reader *reader = install->readers, *next; reader != NULL; reader = next) {
        next = reader->next;
        pool_put(&graph->readers, reader);
    }
    chains_unlink(&graph->chains, install);
}

/* ---- The index of readers ---- */

static void add_reader(struct graph *graph, struct install *install, struct node *node) {
    struct reader *reader = pool_get(&graph->readers);
    *reader = (struct reader){.next = install->readers, .node = node, .key = install->key};
    install->readers = reader;
}

static void index_access(struct graph *graph, struct node *node, const struct read *access,
                         const struct graph_scan *scan) {
    struct install *source;
    if (scan != NULL) {
        source = predicate_last_change(graph, scan, access);
    } else {
        chains_after(&graph->chains, access, &source);
    }
    if (source != NULL && source->writer != node) {
        add_reader(graph, source, node);
    }
}

/* Returns the node's own version that directly follows the version that `access` read, or NULL. That saves a lookup.
 * Reads and installs usually have the same order, so only install number *next is tried. */
static inline struct install *own_after(const struct graph *graph, struct node *node, const struct read *access,
                                        size_t *next) {
    if (*next == node->installs.count || graph->chains.gaps > 0 || node->state != NODE_COMMITTED) {
        return NULL;
    }
    struct install *own = &node->installs.items[*next];
    if (own->key != access->key || own->table != access->table) {
        return NULL;
    }
    ++*next;
    return own->behind == access->writer ? own : NULL;
}

static void index_node(struct graph *graph, struct node *node) {
    for (size_t i = 0, next = 0; i < node->accesses.count; i++) {
        const struct read *access = &node->accesses.items[i];
        if (!read_counts(access)) {
            continue;
        }
        struct install *own = own_after(graph, node, access, &next);
        if (own == NULL) {
            index_access(graph, node, access, NULL);
        } else if (own->older != NULL) {
            add_reader(graph, own->older, node);
        }
    }
    for (size_t i = 0; i < node->scans.count; i++) {
        const struct graph_scan *scan = &node->scans.items[i];
        for (size_t j = scan->from; j < scan->to; j++) {
            const struct read *access = &node->accesses.items[j];
            if (read_is_committed_peek(access)) {
                index_access(graph, node, access, scan);
            }
        }
    }
    node->indexed = true;
}

void graph_index(struct graph *graph) {
    graph_link_all(graph);
    for (struct node *node = graph->unindexed; node != NULL; node = node->next) {
        index_node(graph, node);
    }
    graph->unindexed = NULL;
}

void graph_index_late(struct graph *graph, struct node *node, size_t number) {
    const struct read *access = &node->accesses.items[number];
    if (!node->indexed) {
        return;
    }
    if (read_counts(access)) {
        index_access(graph, node, access, NULL);
        return;
    }
    for (size_t i = 0; i < node->scans.count; i++) {
        const struct graph_scan *scan = &node->scans.items[i];
        if (access->kind == READ_PEEK && scan->from <= number && number < scan->to) {
            index_access(graph, node, access, scan);
        }
    }
}

static void remove_reader(struct graph *graph, struct install *install, const struct node *node) {
    for (struct reader **link = &install->readers; *link != NULL;) {
        struct reader *reader = *link;
        if (reader->node == node) {
            *link = reader->next;
            pool_put(&graph->readers, reader);
        } else {
            link = &reader->next;
        }
    }
}

bool graph_is_read_by(struct graph *graph, const struct install *install, const struct node *node) {
    for (size_t i = 0; i < node->accesses.count; i++) {
        const struct read *access = &node->accesses.items[i];
        if (access->writer == install->writer->id && access->key == install->key && access->table == install->table &&
            read_counts(access)) {
            return true;
        }
    }
    return predicate_passed_over(graph, node, install);
}

bool graph_index_again(struct graph *graph, struct install *install, struct node *scanner) {
    if (scanner == install->writer) {
        return false;
    }
    remove_reader(graph, install, scanner);
    if (scanner->indexed && graph_is_read_by(graph, install, scanner)) {
        add_reader(graph, install, scanner);
    }
    bool depends = predicate_passed_over(graph, scanner, install) || predicate_saw_leave(scanner, install);
    scanner->held |= depends;
    return depends;
}

void graph_index_beneath(struct graph *graph, struct install *install) {
    struct install *above = install->newer;
    graph->has_late_edges = true;
    above->before = install->after;
    above->before_absent = install->after_absent;
    for (struct node *scanner = graph->scanners.first; scanner != NULL; scanner = scanner->scan_next) {
        if (predicate_concerns(scanner, install)) {
            graph_index_again(graph, install, scanner);
            scanner->gained_at = graph_index_again(graph, above, scanner) ? install->writer->seq : scanner->gained_at;
        }
    }
}

/* ---- Committed nodes ---- */

void graph_add(struct graph *graph, struct node *node, bool is_linked) {
    if (graph->kept * 2 > graph->recent.count) {
        recent_grow(&graph->recent);
    }
    recent_add(&graph->recent, node->id, node->seq);
    node_list_append(&graph->committed, node);
    graph->kept++;
    if (node->seq - node->begin_seq > graph->span_most) {
        graph->span_most = node->seq - node->begin_seq;
    }
    if (graph->unlinked == NULL && !is_linked) {
        graph->unlinked = node;
    }
    if (graph->unindexed == NULL) {
        graph->unindexed = node;
    }
    if (node->scans.count > 0) {
        for (size_t i = 0; i < node->scans.count; i++) {
            const struct graph_scan *scan = &node->scans.items[i];
            graph->has_conditions |= scan->condition.operator!= CONDITION_TRUE || scan->also.operator!= CONDITION_TRUE;
            graph->has_index_scans |= scan->uses_index;
        }
        node->scan_next = NULL;
        node->scan_previous = graph->scanners.last;
        if (graph->scanners.last != NULL) {
            graph->scanners.last->scan_next = node;
        } else {
            graph->scanners.first = node;
        }
        graph->scanners.last = node;
    }
}

static void leave_scanners(struct graph *graph, struct node *node) {
    if (node->scan_previous != NULL) {
        node->scan_previous->scan_next = node->scan_next;
    } else {
        graph->scanners.first = node->scan_next;
    }
    if (node->scan_next != NULL) {
        node->scan_next->scan_previous = node->scan_previous;
    } else {
        graph->scanners.last = node->scan_previous;
    }
}

/* Prefetches the installs of the node that is probably removed next. They are old, so they are rarely in the cache. */
static inline void prefetch_installs(const struct node *node) {
    const char *installs = (const char *)node->installs.items;
    size_t size = node->installs.count * sizeof *node->installs.items;
    for (size_t at = 0; at < size; at += MEMORY_LINE) {
        __builtin_prefetch(installs + at, 1);
    }
}

static __attribute__((noinline)) void unlink_installs(struct graph *graph, struct node *node) {
    struct install *installs = node->installs.items;
    size_t install_count = node->installs.count;
    for (size_t i = 0; i < install_count; i++) {
        unlink_install(graph, &installs[i]);
    }
    if (node->next != NULL) {
        prefetch_installs(node->next);
    }
}

ALWAYS_INLINE void forget(struct graph *graph, struct node *node) {
    if (graph->unlinked == node) {
        graph->unlinked = node->next;
    } else {
        unlink_installs(graph, node);
    }
    if (node->scans.count > 0) {
        leave_scanners(graph, node);
    }
    if (graph->unindexed == node) {
        graph->unindexed = node->next;
    }
    node_list_remove(&graph->committed, node);
    graph->kept--;
    graph_recycle(graph, node);
}

/* Removes a node that still has incoming edges from all lists of readers. A scan can also be listed at versions
 * older than the one that it saw. The second loop finds these through their writers, which were running when the
 * node committed. */
static void leave_readers(struct graph *graph, struct node *node) {
    for (size_t i = 0; node->indexed && i < node->accesses.count; i++) {
        struct install *seen;
        chains_after(&graph->chains, &node->accesses.items[i], &seen);
        if (seen != NULL) {
            remove_reader(graph, seen, node);
        }
    }
    if (!node->held || node->scans.count == 0) {
        return;
    }
    for (struct node *other = node->next; other != NULL && other->seq < node->seq + graph->span_most;
         other = other->next) {
        for (size_t i = 0; other->begin_seq < node->seq && i < other->installs.count; i++) {
            remove_reader(graph, &other->installs.items[i], node);
        }
    }
}

static void mark(void *context, const struct edge *edge) {
    struct graph *graph = context;
    if (edge->to->marks[0] != graph->search) {
        edge->to->marks[0] = graph->search;
        struct visit visit = {.by = *edge};
        vector_push(&graph->visits, visit);
    }
}

/* Marks all nodes that the queued nodes reach, and empties the queue. */
static void mark_reachable(struct graph *graph) {
    for (size_t i = 0; i < graph->visits.count; i++) {
        graph_edges(graph, graph->visits.items[i].by.to, mark, graph);
    }
    graph->visits.count = 0;
}

/* Marks the nodes after the first marked one. A future reader of a past state can connect them to an earlier node. */
static void mark_sources(struct graph *graph) {
    struct node *node = graph->committed.first;
    while (node != NULL && node->marks[0] != graph->search) {
        node = node->next;
    }
    for (; node != NULL; node = node->next) {
        mark(graph, &(struct edge){.to = node});
    }
    mark_reachable(graph);
}

/* Marks the closed nodes that the open nodes reach. It stops when all nodes are marked, because the edges of a scan cost
 * a walk through all later commits. Beside a long transaction, the first few open nodes reach all closed nodes that
 * the previous sweep has left. */
static void mark_closed(struct graph *graph, struct node *first_open) {
    const struct node *unmarked = graph->committed.first;
    for (struct node *node = first_open; node != NULL && unmarked != NULL; node = node->next) {
        if (node->leads_back || graph->has_late_edges) {
            graph_edges(graph, node, mark, graph);
            mark_reachable(graph);
        }
        while (unmarked != NULL && unmarked->marks[0] == graph->search) {
            unmarked = unmarked->next;
        }
    }
    if (unmarked != NULL && graph->keeps_sources) {
        mark_sources(graph);
    }
}

/* Marks the open nodes and the nodes that they reach. Returns the number of open nodes. An open node reaches a closed
 * node only through a backward edge. */
static size_t mark_from_open(struct graph *graph, uint64_t closed_seq) {
    graph->search++;
    graph->visits.count = 0;
    size_t open = 0;
    struct node *first_open = NULL;
    bool leads_back = false;
    for (struct node *node = graph->committed.last; node != NULL && node->seq > closed_seq; node = node->previous) {
        node->marks[0] = graph->search;
        leads_back |= node->leads_back;
        first_open = node;
        open++;
    }
    if ((leads_back && open < graph->kept) || graph->has_late_edges) {
        graph_index(graph);
        mark_closed(graph, first_open);
    }
    return open;
}

/* Garbage-collects the graph: removes the nodes that cannot join a new cycle (see "Pruning" in graph.h). If too many
 * closed nodes remain, also drops the oldest of them. */
static __attribute__((noinline)) void sweep(struct graph *graph, uint64_t closed_seq) {
    size_t open = mark_from_open(graph, closed_seq);
    struct node *next;
    for (struct node *node = graph->committed.first; node != NULL && node->seq <= closed_seq; node = next) {
        next = node->next;
        if (node->marks[0] != graph->search) {
            forget(graph, node);
        }
    }
    size_t closed_most = open * CLOSED_PER_OPEN > CLOSED_LEAST ? open * CLOSED_PER_OPEN : CLOSED_LEAST;
    while (graph->kept - open > closed_most) {
        struct node *oldest = graph->committed.first;
        CHECK(oldest != NULL);
        leave_readers(graph, oldest);
        forget(graph, oldest);
        graph->dropped++;
    }
    graph->sweep_at = graph->kept * 2 > SWEEP_LEAST ? graph->kept * 2 : SWEEP_LEAST;
}

void graph_prune(struct graph *graph, uint64_t closed_seq) {
    struct node *first;
    while ((first = graph->committed.first) != NULL && first->seq <= closed_seq && !first->held) {
        forget(graph, first);
    }
    if (graph->kept > graph->sweep_at) {
        sweep(graph, closed_seq);
    }
}

/* ---- Edges ---- */

ALWAYS_INLINE void edges_of_install(struct install *install, void (*visit)(void *context, const struct edge *edge),
                                    void *context) {
    struct edge edge = {.from = install->writer, .table = install->table, .key = install->key};
    if (install->newer != NULL && install->newer->writer != install->writer) {
        edge.to = install->newer->writer;
        edge.kind = EDGE_WW;
        visit(context, &edge);
    }
    for (const struct reader *reader = install->readers; reader != NULL; reader = reader->next) {
        edge.to = reader->node;
        edge.kind = EDGE_WR;
        visit(context, &edge);
    }
}

void graph_flow_edges(struct graph *graph, struct node *node, void (*visit)(void *context, const struct edge *edge),
                      void *context) {
    for (size_t i = 0; i < node->installs.count; i++) {
        edges_of_install(&node->installs.items[i], visit, context);
    }
    if (graph->scanners.first != NULL) {
        predicate_seen(graph, node, visit, context);
    }
}

void graph_edges(struct graph *graph, struct node *node, void (*visit)(void *context, const struct edge *edge),
                 void *context) {
    for (size_t i = 0; i < node->installs.count; i++) {
        edges_of_install(&node->installs.items[i], visit, context);
    }
    for (size_t i = 0, next = 0; i < node->accesses.count; i++) {
        const struct read *access = &node->accesses.items[i];
        if (!read_counts(access) || own_after(graph, node, access, &next) != NULL) {
            continue;
        }
        struct install *seen, *after = chains_after(&graph->chains, access, &seen);
        if (after != NULL && after->writer != node) {
            struct edge edge = {.from = node,
                                .to = after->writer,
                                .kind = access->kind == READ_VERSION ? EDGE_RW : EDGE_RW_PREDICATE,
                                .table = access->table,
                                .key = access->key};
            visit(context, &edge);
        }
    }
    if (graph->scanners.first != NULL || node->scans.count > 0) {
        predicate_edges(graph, node, visit, context);
        predicate_seen(graph, node, visit, context);
    }
}

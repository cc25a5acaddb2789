/* judge_cycle.c - finds a serial order of the conflict graph, or else a short cycle for each of Adya's G0, G1c,
 * G-single, G2-item and G2 that occurs.
 *
 * An edge is on a cycle exactly if both ends are in the same strongly connected component. This decides every class
 * except G-single, which needs an rw edge u -> v and a path of ww and wr edges from v back to u. One pass over the
 * ww/wr components searches such paths for 64 edges at once, with one bit per edge. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/schedules/judge/judge_private.h"

enum { WORK_MAX = 1000000, BATCH = 64 };

struct judge_search {
    const struct judge_graph *graph;
    unsigned path_kinds;
    uint32_t *component;          /* the component of each node; a path stays within one component */
    uint32_t *queue, *stamp, *by; /* by[node] is the edge by which the search reached the node */
    uint32_t round;
    size_t work;
};

static inline bool is_reached(const struct judge_search *search, uint32_t node) {
    return search->stamp[node] == search->round;
}

/* Finds the shortest cycle through `edge` with at most `longest` edges. If there is one, stores it in `cycle` in
 * reverse order. */
static bool close_cycle(struct judge_search *search, uint32_t edge, size_t longest, struct judge_cycle *cycle) {
    const struct judge_graph *graph = search->graph;
    uint32_t edge_source = graph->edges[edge].from;
    uint32_t edge_target = graph->edges[edge].to;
    size_t head = 0, tail = 0;
    search->round++; /* a node counts as reached only if its stamp is the current round */
    search->stamp[edge_target] = search->round;
    search->queue[tail++] = edge_target;

    /* Search breadth-first for a way back to `edge_source`. Each level of the search adds an edge to the cycle. */
    size_t level_end = tail;
    size_t length = 1;
    while (head < tail && length < longest && !is_reached(search, edge_source)) {
        uint32_t node = search->queue[head++];
        for (size_t e = graph->begin[node]; e < graph->begin[node + 1]; e++) {
            uint32_t to = graph->edges[e].to;
            search->work++; /* beyond WORK_MAX, judge_cycle_find stops looking for a shorter cycle */
            bool is_allowed = (graph->edges[e].kind & search->path_kinds) != 0;
            if (!is_allowed || is_reached(search, to) || search->component[to] != search->component[edge_source]) {
                continue;
            }
            search->stamp[to] = search->round;
            search->by[to] = (uint32_t)e; /* the edge by which it was reached */
            search->queue[tail++] = to;
        }
        if (head == level_end) {
            level_end = tail;
            length++;
        }
    }
    if (!is_reached(search, edge_source)) {
        return false;
    }

    cycle->count = 0;
    for (uint32_t node = edge_source; node != edge_target; node = graph->edges[search->by[node]].from) {
        vector_push(cycle, search->by[node]);
    }
    vector_push(cycle, edge);
    return true;
}

/* Reverses the edges from close_cycle, and rotates the cycle so that it begins at the lowest transaction number. */
static void normalize_cycle(const struct judge_graph *graph, struct judge_cycle *cycle) {
    size_t count = cycle->count, first = 0;
    uint32_t *items = mem_new(count, sizeof *items);
    for (size_t i = 0; i < count; i++) {
        items[i] = cycle->items[count - 1 - i];
        if (graph->edges[items[i]].from < graph->edges[items[first]].from) {
            first = i;
        }
    }

    for (size_t i = 0; i < count; i++) {
        cycle->items[i] = items[(first + i) % count];
    }
    mem_free(items);
}

static void open_search(struct judge_search *search, const struct judge_graph *graph, unsigned path) {
    *search = (struct judge_search){.graph = graph, .path_kinds = path};
    search->component = mem_new(graph->node_count, sizeof *search->component);
    search->queue = mem_new(graph->node_count + 1, sizeof *search->queue);
    search->stamp = mem_new(graph->node_count, sizeof *search->stamp);
    search->by = mem_new(graph->node_count, sizeof *search->by);
}

static void close_search(struct judge_search *search) {
    mem_free(search->component);
    mem_free(search->queue);
    mem_free(search->stamp);
    mem_free(search->by);
}

/* Returns the first of up to BATCH edges that a path of ww and wr edges closes to a cycle, or OPERATIONS_NONE. `order`
 * comes from sort_by_component. */
static uint32_t first_on_cycle(const struct judge_graph *graph, const uint32_t *component, const uint32_t *order,
                               const uint32_t *edges, size_t count, uint64_t *reached) {
    /* Bit i of reached[c] says that a path leads from the target of edges[i] to the component c. */
    memset(reached, 0, graph->node_count * sizeof *reached);
    for (size_t i = 0; i < count; i++) {
        reached[component[graph->edges[edges[i]].to]] |= UINT64_C(1) << i;
    }

    /* The components are visited in topological order, so one pass carries each bit along all paths. */
    for (size_t i = 0; i < graph->node_count; i++) {
        uint32_t node = order[i];
        uint64_t bits = reached[component[node]];
        if (bits == 0) {
            continue;
        }
        for (size_t e = graph->begin[node]; e < graph->begin[node + 1]; e++) {
            if ((graph->edges[e].kind & JUDGE_DEPENDENCY) != 0) {
                reached[component[graph->edges[e].to]] |= bits;
            }
        }
    }

    for (size_t i = 0; i < count; i++) {
        uint32_t source = graph->edges[edges[i]].from;
        if ((reached[component[source]] & (UINT64_C(1) << i)) != 0) {
            return edges[i];
        }
    }
    return OPERATIONS_NONE;
}

/* Sorts the nodes by descending component number, which is a topological order of the components. */
static void sort_by_component(const struct judge_graph *graph, const uint32_t *component, uint32_t count,
                              uint32_t *order) {
    size_t *begin = mem_new((size_t)count + 1, sizeof *begin);
    for (size_t i = 0; i < graph->node_count; i++) {
        begin[count - component[i]]++;
    }
    for (size_t i = 1; i <= count; i++) {
        begin[i] += begin[i - 1];
    }
    for (uint32_t i = 0; i < graph->node_count; i++) {
        order[begin[count - 1 - component[i]]++] = i;
    }
    mem_free(begin);
}

/* Returns an edge of a kind in `need` that a path of ww and wr edges closes to a cycle, or OPERATIONS_NONE. */
static uint32_t find_single(const struct judge_graph *graph, unsigned need, const uint32_t *whole_component) {
    uint32_t *component = mem_new(graph->node_count, sizeof *component);
    uint32_t *order = mem_new(graph->node_count, sizeof *order);
    uint64_t *reached = mem_new(graph->node_count, sizeof *reached);
    uint32_t components = judge_graph_components(graph, JUDGE_DEPENDENCY, component);
    sort_by_component(graph, component, components, order);

    /* Only an edge within a component of the whole graph can be on a cycle. */
    uint32_t batch[BATCH];
    size_t count = 0;
    uint32_t found = OPERATIONS_NONE;
    for (uint32_t e = 0; e < graph->edge_count && found == OPERATIONS_NONE; e++) {
        if ((graph->edges[e].kind & need) != 0 &&
            whole_component[graph->edges[e].from] == whole_component[graph->edges[e].to]) {
            batch[count++] = e;
        }
        if (count == BATCH) {
            found = first_on_cycle(graph, component, order, batch, count, reached);
            count = 0;
        }
    }
    if (found == OPERATIONS_NONE && count > 0) {
        found = first_on_cycle(graph, component, order, batch, count, reached);
    }

    mem_free(component);
    mem_free(order);
    mem_free(reached);
    return found;
}

/* Finds a short cycle with one edge of a kind in `need`, and otherwise edges of the kinds in `path`. */
bool judge_cycle_find(const struct judge_graph *graph, unsigned need, unsigned path, struct judge_cycle *cycle) {
    struct judge_search search;
    cycle->count = 0;
    open_search(&search, graph, path);
    judge_graph_components(graph, need | path, search.component);

    /* If the sets share no kind, the cycle has exactly one needed edge, and find_single finds the first candidate. If
     * there is none, `start` becomes OPERATIONS_NONE, which exceeds every index and so skips the loop. */
    uint32_t start = 0;
    bool needs_exactly_one = (need & path) == 0;
    if (needs_exactly_one) {
        start = find_single(graph, need, search.component);
    }
    for (uint32_t e = start; e < graph->edge_count; e++) {
        const struct judge_edge *edge = &graph->edges[e];
        if ((edge->kind & need) != 0 && search.component[edge->from] == search.component[edge->to]) {
            size_t longest = cycle->count > 0 ? cycle->count : SIZE_MAX;
            close_cycle(&search, e, longest, cycle);
        }

        bool is_shortest_possible = cycle->count == 2;
        bool has_searched_enough = cycle->count > 0 && search.work > WORK_MAX;
        if (is_shortest_possible || has_searched_enough) {
            break;
        }
    }

    close_search(&search);
    if (cycle->count > 0) {
        normalize_cycle(graph, cycle);
    }
    return cycle->count > 0;
}

/* --- describing a cycle --- */

static void add_edge_text(const struct judge_graph *graph, const struct judge_edge *edge, struct text *out) {
    const struct operations *history = graph->history;
    uint32_t a = edge->first;
    uint32_t b = edge->second;
    switch (edge->kind) {
    case JUDGE_WW: judge_say(history, out, "%T wrote %R (%S) before %T did (%S)", a, a, a, b, b); break;
    case JUDGE_RW: judge_say(history, out, "%T read %R (%S) before %T wrote it (%S)", a, a, a, b, b); break;
    default:
        if (edge->kind == JUDGE_PREDICATE_RW || history->ops[a].kind == OPERATION_SCAN) {
            judge_say(history, out, "%T scanned %P (%S) before %T changed whether %R matches (%S)", a, a, a, b, b, b);
        } else if (history->ops[b].kind == OPERATION_SCAN) {
            judge_say(history, out, "%T changed whether %R matches %P (%S) before %T scanned it (%S)", a, a, b, a, b,
                      b);
        } else {
            judge_say(history, out, "%T wrote %R (%S) before %T read it (%S)", a, a, a, b, b);
        }
    }
}

void judge_cycle_text(const struct judge_graph *graph, const struct judge_cycle *cycle, struct text *out) {
    enum { SHOWN_MAX = 12 };
    for (size_t i = 0; i < cycle->count && i < SHOWN_MAX; i++) {
        if (i > 0) {
            text_add(out, "; ");
        }
        add_edge_text(graph, &graph->edges[cycle->items[i]], out);
    }
    if (cycle->count > SHOWN_MAX) {
        text_add(out, "; and so on, %zu transactions in all", cycle->count);
    }
}

/* --- verdicts --- */

static uint64_t members_of(const struct judge_graph *graph, const struct judge_cycle *cycle) {
    uint64_t members = 0;
    for (size_t i = 0; i < cycle->count; i++) {
        members += judge_member(graph->history, graph->lives[graph->edges[cycle->items[i]].from]);
    }
    return members;
}

static size_t count_edges(const struct judge_graph *graph, const struct judge_cycle *cycle, unsigned kinds) {
    size_t count = 0;
    for (size_t i = 0; i < cycle->count; i++) {
        if ((graph->edges[cycle->items[i]].kind & kinds) != 0) {
            count++;
        }
    }
    return count;
}

static bool has_closer_name(const struct judge_graph *graph, const struct judge_cycle *cycle, enum anomaly_name name) {
    size_t items = count_edges(graph, cycle, JUDGE_RW);
    size_t predicates = count_edges(graph, cycle, JUDGE_PREDICATE_RW);
    switch (name) {
    case ANOMALY_G1C: return count_edges(graph, cycle, JUDGE_WR) == 0;
    case ANOMALY_G2_ITEM: return items == 1;
    case ANOMALY_G2: return items + predicates == 1 || predicates == 0;
    default: return false;
    }
}

static void set_order_or_cycle(const struct judge_graph *graph, struct verdict *verdict) {
    const struct operations *history = graph->history;
    uint32_t *order = mem_new(graph->node_count, sizeof *order);
    struct judge_cycle cycle = {0};
    struct text *reason = &verdict->reasons[JUDGE_CONFLICT_SERIALIZABLE];

    bool is_acyclic = judge_graph_order(graph, order);
    verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] = is_acyclic ? JUDGE_YES : JUDGE_NO;
    if (is_acyclic) {
        verdict->order_count = graph->node_count;
        text_add(reason, "the conflict graph has no cycle");
    } else {
        bool found = judge_cycle_find(graph, /*need=*/JUDGE_CONFLICTS, /*path=*/JUDGE_CONFLICTS, &cycle);
        CHECK(found);
        verdict->order_count = cycle.count;
        verdict->cycle_members = members_of(graph, &cycle);
        judge_cycle_text(graph, &cycle, reason);
    }

    verdict->order = mem_new(verdict->order_count, sizeof *verdict->order);
    for (size_t i = 0; i < verdict->order_count; i++) {
        uint32_t node = is_acyclic ? order[i] : graph->edges[cycle.items[i]].from;
        verdict->order[i] = history->schedule->txns[history->lives[graph->lives[node]].txn];
    }
    vector_free(&cycle);
    mem_free(order);
}

/* Whether the cycle consists of one rw edge and one wr edge. If so, sets `rw` and `wr`. */
static bool split_cycle(const struct judge_graph *graph, const struct judge_cycle *cycle, const struct judge_edge **rw,
                        const struct judge_edge **wr) {
    if (cycle->count != 2) {
        return false;
    }
    const struct judge_edge *a = &graph->edges[cycle->items[0]];
    const struct judge_edge *b = &graph->edges[cycle->items[1]];
    *wr = a->kind == JUDGE_WR ? a : b;
    *rw = a->kind == JUDGE_WR ? b : a;
    return (*wr)->kind == JUDGE_WR && ((*rw)->kind & (JUDGE_RW | JUDGE_PREDICATE_RW)) != 0;
}

/* Sets `rereads` and `is_phantom`. */
static void judge_reads(const struct judge_graph *graph, const struct judge_cycle *cycle,
                        struct judge_finding *finding) {
    const struct operation *ops = graph->history->ops;
    const struct judge_edge *rw, *wr;
    finding->rereads = split_cycle(graph, cycle, &rw, &wr) && ops[rw->second].row == ops[wr->first].row;

    /* A scan has read the row that later leaves its predicate, so that edge is a plain rw edge. */
    bool leaves_between_scans = finding->rereads && ops[wr->second].kind == OPERATION_SCAN &&
                                ops[rw->first].predicate == ops[wr->second].predicate;
    finding->is_phantom = leaves_between_scans || count_edges(graph, cycle, JUDGE_PREDICATE_RW) > 0;
}

void judge_cycles(const struct judge_graph *graph, struct verdict *verdict) {
    static const struct {
        enum anomaly_name name;
        unsigned need, path; /* the arguments of judge_cycle_find */
    } kinds[] = {
        {ANOMALY_G0, JUDGE_WW, JUDGE_WW},
        {ANOMALY_G1C, JUDGE_DEPENDENCY, JUDGE_DEPENDENCY},
        {ANOMALY_G_SINGLE, JUDGE_RW | JUDGE_PREDICATE_RW, JUDGE_DEPENDENCY},
        {ANOMALY_G2_ITEM, JUDGE_RW, JUDGE_ITEMS},
        {ANOMALY_G2, JUDGE_RW | JUDGE_PREDICATE_RW, JUDGE_ALL},
    };

    set_order_or_cycle(graph, verdict);
    for (size_t i = 0; i < graph->edge_count; i++) {
        struct judge_arrow arrow = {verdict->members[graph->edges[i].from], verdict->members[graph->edges[i].to]};
        vector_push(&verdict->arrows, arrow);
    }
    if (verdict->properties[JUDGE_CONFLICT_SERIALIZABLE] != JUDGE_NO) {
        return;
    }

    for (size_t i = 0; i < sizeof kinds / sizeof kinds[0]; i++) {
        struct judge_cycle cycle = {0};
        struct judge_finding *finding = &verdict->anomalies[kinds[i].name];
        if (judge_cycle_find(graph, kinds[i].need, kinds[i].path, &cycle)) {
            finding->found = true;
            finding->members = members_of(graph, &cycle);
            finding->has_closer_name = has_closer_name(graph, &cycle, kinds[i].name);
            judge_reads(graph, &cycle, finding);
            judge_cycle_text(graph, &cycle, &finding->witness);
        }
        vector_free(&cycle);
    }
}

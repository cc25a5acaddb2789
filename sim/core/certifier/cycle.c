/* cycle.c - finds cycles by a breadth-first search over pairs of node and state.
 *
 * The state counts the rw edges so far, or records whether the first and the latest edge were rw edges. The shortest
 * closed walk of a given sort is a simple cycle, provided that the searches for the narrower sorts found nothing. */
#include "sim/core/certifier/cycle.h"

#include "sim/core/certifier/certifier.h"

struct search {
    struct graph *graph;
    struct node *start;
    enum cycle_sort sort;
    const struct edge *row; /* if not NULL, the search follows only edges on the row of this edge */
    size_t at;              /* the index of the visit whose edges are being followed */
    bool found;
    bool met_predicate; /* an rw edge on a predicate was offered */
    struct edge last;   /* the edge that closes the cycle */
};

enum {
    STATE_NONE = -1,
    STATE_PLAIN = 0,
    STATE_HAS_RW = 1, /* CYCLE_SINGLE: the path has used its one rw edge */
    /* Bits for CYCLE_APART and CYCLE_APART_OWED: */
    STATE_LAST_RW = 1,
    STATE_FIRST_RW = 2
};

static bool is_rw(enum edge_kind kind) { return kind >= EDGE_RW; }

static bool is_owed(const struct edge *edge) {
    switch (edge->kind) {
    case EDGE_WW: return true;
    case EDGE_WR: return edge->to->level >= CERTIFIER_RC;
    case EDGE_RW: return edge->from->level == CERTIFIER_RR || edge->from->level == CERTIFIER_SER;
    case EDGE_RW_PREDICATE: break;
    }
    return edge->from->level == CERTIFIER_SER;
}

static bool is_serial(const struct edge *edge) {
    return edge->from->level == CERTIFIER_SER && edge->to->level == CERTIFIER_SER;
}

static inline int step_single(int state, enum edge_kind kind) {
    if (!is_rw(kind)) {
        return state;
    }
    return state == STATE_PLAIN ? STATE_HAS_RW : STATE_NONE;
}

static inline int step_apart(const struct search *search, int state, enum edge_kind kind) {
    bool is_first_edge = search->at == 0;
    if (is_first_edge) {
        return is_rw(kind) ? STATE_FIRST_RW | STATE_LAST_RW : STATE_PLAIN;
    }

    if (!is_rw(kind)) {
        return state & STATE_FIRST_RW;
    }
    bool follows_rw_edge = (state & STATE_LAST_RW) != 0;
    return follows_rw_edge ? STATE_NONE : state | STATE_LAST_RW;
}

/* Returns the search state after following `edge`, or STATE_NONE if the wanted kind of cycle cannot use this edge. */
static int step(const struct search *search, int state, const struct edge *edge) {
    enum edge_kind kind = edge->kind;
    switch (search->sort) {
    case CYCLE_OWED: /* only the edges that count at the requested levels */
        return is_owed(edge) ? STATE_PLAIN : STATE_NONE;
    case CYCLE_SERIAL: return is_serial(edge) ? STATE_PLAIN : STATE_NONE;
    case CYCLE_ANY: return STATE_PLAIN;
    case CYCLE_WRITES: return kind == EDGE_WW ? STATE_PLAIN : STATE_NONE;
    case CYCLE_FLOW: return is_rw(kind) ? STATE_NONE : STATE_PLAIN;
    case CYCLE_ITEMS: return kind == EDGE_RW_PREDICATE ? STATE_NONE : STATE_PLAIN;
    case CYCLE_SINGLE: return step_single(state, kind);
    case CYCLE_APART: /* no two rw edges in a row */ break;
    case CYCLE_APART_OWED:
        if (is_rw(kind) && edge->from->level < CERTIFIER_SI) {
            return STATE_NONE;
        }
        break;
    }

    return step_apart(search, state, kind);
}

/* Follows one edge: it closes the cycle, queues its target, or is ignored. */
static void visit(void *context, const struct edge *edge) {
    struct search *search = context;
    int before = search->graph->visits.items[search->at].state;
    search->met_predicate |= edge->kind == EDGE_RW_PREDICATE;
    bool is_on_other_row = search->row != NULL && (edge->table != search->row->table || edge->key != search->row->key);
    if (search->found || is_on_other_row) {
        return;
    }

    int state = step(search, before, edge);
    if (state == STATE_NONE) {
        return;
    }
    if (search->graph->has_ranks && edge->to->rank > search->start->rank) {
        return; /* no edge leads back to a lower rank */
    }

    if (edge->to == search->start) {
        bool forbids_adjacent_rw = search->sort == CYCLE_APART || search->sort == CYCLE_APART_OWED;
        bool joins_two_rw = is_rw(edge->kind) && (state & STATE_FIRST_RW) != 0; /* the last edge and the first */
        if (!forbids_adjacent_rw || !joins_two_rw) {
            search->found = true;
            search->last = *edge;
        }
        return;
    }

    bool is_first_visit = edge->to->marks[state] != search->graph->search;
    if (is_first_visit) {
        edge->to->marks[state] = search->graph->search;
        struct visit next = {.by = *edge, .parent = search->at, .state = state};
        vector_push(&search->graph->visits, next);
    }
}

/* Whether the search can follow an rw edge from a node that it reached in `state`. */
static bool follows_rw(enum cycle_sort sort, int state) {
    switch (sort) {
    case CYCLE_WRITES:
    case CYCLE_FLOW: return false;
    case CYCLE_SINGLE: return state == STATE_PLAIN;
    case CYCLE_APART:
    case CYCLE_APART_OWED: return (state & STATE_LAST_RW) == 0;
    default: return true;
    }
}

static void follow_parents(const struct search *search, struct cycle *cycle) {
    cycle->edges.count = 0;
    vector_push(&cycle->edges, search->last);
    for (size_t at = search->at; at > 0; at = search->graph->visits.items[at].parent) {
        vector_push(&cycle->edges, search->graph->visits.items[at].by);
    }

    for (size_t i = 0, j = cycle->edges.count - 1; i < j; i++, j--) {
        struct edge swap = cycle->edges.items[i];
        cycle->edges.items[i] = cycle->edges.items[j];
        cycle->edges.items[j] = swap;
    }
}

/* Searches breadth first for a cycle through search->start. Returns whether it has found one and stored it in
 * `cycle`. */
static bool run(struct search *search, struct cycle *cycle) {
    struct graph *graph = search->graph;
    graph_index(graph);
    graph->search++; /* a new number unmarks all nodes */
    graph->visits.count = 0;
    struct visit first = {.by = {.to = search->start}};
    vector_push(&graph->visits, first);
    if (search->row != NULL && search->row->to != NULL) {
        visit(search, search->row);
    }

    for (; search->at < graph->visits.count; search->at++) {
        const struct visit *from = &graph->visits.items[search->at];
        if (follows_rw(search->sort, from->state)) {
            graph_edges(graph, from->by.to, visit, search);
        } else {
            graph_flow_edges(graph, from->by.to, visit, search);
        }
        if (search->found) {
            follow_parents(search, cycle);
            return true;
        }
    }
    return false;
}

bool cycle_find(struct graph *graph, struct node *start, enum cycle_sort sort, struct cycle *cycle) {
    return run(&(struct search){.graph = graph, .start = start, .sort = sort}, cycle);
}

bool cycle_find_on_row(struct graph *graph, const struct edge *edge, struct cycle *cycle) {
    return run(&(struct search){.graph = graph, .start = edge->from, .sort = CYCLE_SINGLE, .row = edge}, cycle);
}

enum flaw cycle_classify(struct graph *graph, struct node *start, struct cycle *cycle) {
    static const struct {
        enum cycle_sort sort;
        enum flaw name;
    } stages[] = {{CYCLE_WRITES, FLAW_G0},
                  {CYCLE_FLOW, FLAW_G1C},
                  {CYCLE_SINGLE, FLAW_G_SINGLE},
                  {CYCLE_ITEMS, FLAW_G2_ITEM},
                  {CYCLE_ANY, FLAW_G2}};

    for (size_t i = 0; i < sizeof stages / sizeof stages[0]; i++) {
        struct search search = {.graph = graph, .start = start, .sort = stages[i].sort};
        if (run(&search, cycle)) {
            return stages[i].name;
        }
        if (search.sort == CYCLE_ITEMS && !search.met_predicate) {
            break; /* the last stage would repeat this one */
        }
    }
    return FLAW_COUNT; /* no cycle */
}

static size_t count_edges(const struct cycle *cycle, enum edge_kind kind) {
    size_t count = 0;
    for (size_t i = 0; i < cycle->edges.count; i++) {
        if (cycle->edges.items[i].kind == kind) {
            count++;
        }
    }
    return count;
}

enum flaw cycle_flaw(const struct cycle *cycle) {
    size_t predicates = count_edges(cycle, EDGE_RW_PREDICATE);
    size_t rw = count_edges(cycle, EDGE_RW) + predicates;
    if (rw == 0) {
        return count_edges(cycle, EDGE_WR) == 0 ? FLAW_G0 : FLAW_G1C;
    }
    if (rw == 1) {
        return FLAW_G_SINGLE;
    }
    return predicates == 0 ? FLAW_G2_ITEM : FLAW_G2;
}

static bool is_on_one_row(const struct cycle *cycle) {
    const struct edge *edges = cycle->edges.items;
    for (size_t i = 1; i < cycle->edges.count; i++) {
        if (edges[i].table != edges[0].table || edges[i].key != edges[0].key) {
            return false;
        }
    }
    return true;
}

enum flaw cycle_nickname(const struct cycle *cycle) {
    if (count_edges(cycle, EDGE_RW_PREDICATE) > 0) {
        return FLAW_PHANTOM;
    }

    size_t length = cycle->edges.count;
    size_t rw = count_edges(cycle, EDGE_RW);
    if (rw == 1 && count_edges(cycle, EDGE_WW) == length - 1 && is_on_one_row(cycle)) {
        return FLAW_LOST_UPDATE;
    }
    if (length == 2 && rw == 2 && !is_on_one_row(cycle)) {
        return FLAW_WRITE_SKEW;
    }
    return FLAW_COUNT;
}

struct flaw_split cycle_split(const struct cycle *cycle) {
    if (cycle->edges.count != 2 || count_edges(cycle, EDGE_RW) != 1 || count_edges(cycle, EDGE_WR) != 1) {
        return (struct flaw_split){0};
    }
    const struct edge *edges = cycle->edges.items;
    return (struct flaw_split){
        .found = true, .is_on_one_row = is_on_one_row(cycle), .tables = {edges[0].table, edges[1].table}};
}

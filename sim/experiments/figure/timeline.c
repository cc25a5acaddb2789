/* timeline.c - makes trace.csv and the wait-for graph from a trace. */
#include "sim/experiments/figure/timeline.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/components.h"
#include "sim/core/base/text/encoding.h"
#include "sim/experiments/config/look.h"
#include "sim/experiments/csv/rows.h"

static void add_name(const struct trace_name *name, struct text *out) {
    if (name->terminal > 0) {
        text_add(out, "T%" PRIu64 ".%" PRIu64, name->terminal, name->number);
    } else {
        text_add(out, "T%" PRIu64, name->number);
    }
}

static void add_row(const char *table, int64_t key, struct text *out) {
    if (table != NULL && key == TRACE_NO_KEY) {
        encoding_add_plain(table, out);
    } else if (table != NULL) {
        text_add(out, "%s %" PRId64, table, key);
    }
}

/* ---- trace.csv ---- */

static void add_site_cells(const struct trace *trace, const struct trace_span *span, struct text *line) {
    if (trace->sites.count == 0) { /* another algorithm has several sites */
        text_add(line, ",,,,");
        return;
    }

    rows_cell(line, span->attempt > 0 ? trace->sites.items[span->who.site] : "");
    rows_cell(line, span->who.is_branch ? "branch" : "coordinator");
    if (span->message != NULL) {
        text_add(line, ",%s,%" PRIu32, span->message, trace->names.items[span->first].lane);
    } else {
        text_add(line, ",,");
    }
}

/* Adds the first cells of a span. Its blockers, or the receiver of its message, are the span->count
 * names from span->first on. */
static void add_span(const struct trace *trace, const struct trace_span *span, struct text *out) {
    const double ns_per_ms = 1e6;
    SCOPED_TEXT(line);
    SCOPED_TEXT(name);
    SCOPED_TEXT(row);
    SCOPED_TEXT(others);
    add_name(&span->who, &name);
    add_row(span->table, span->key, &row);
    for (size_t i = 0; i < span->count; i++) {
        if (i > 0) {
            text_add(&others, " ");
        }
        add_name(&trace->names.items[span->first + i], &others);
    }

    /* The cells have the order of TIMELINE_COLUMNS. */
    text_add(&line, "%" PRIu32, span->who.lane);
    rows_cell(&line, text_string(&name));
    rows_cell_number(&line, (double)span->attempt);
    rows_cell(&line, trace_words[span->what]);
    text_add(&line, ",%.6f,%.6f", (double)span->from_ns / ns_per_ms, (double)span->to_ns / ns_per_ms);
    rows_cell(&line, text_string(&row));
    rows_cell(&line, text_string(&others));
    text_add(&line, ",");
    if (span->count > 0) {
        text_add(&line, "%" PRIu32, trace->names.items[span->first].lane);
    }
    rows_cell(&line, span->reason != NULL ? span->reason : "");
    text_add(out, "%s", text_string(&line));
}

void timeline_csv(const struct timeline_run *runs, size_t count, struct text *out) {
    bool has_sites = false;
    for (size_t i = 0; i < count; i++) {
        has_sites = has_sites || runs[i].trace->sites.count > 0;
    }

    text_add(out, TIMELINE_COLUMNS);
    if (has_sites) {
        text_add(out, TIMELINE_SITE_COLUMNS);
    }
    if (count > 1) {
        text_add(out, TIMELINE_PANEL_COLUMN);
    }
    text_add(out, "\n");

    for (const struct timeline_run *run = runs; run < runs + count; run++) {
        for (size_t i = 0; i < run->trace->spans.count; i++) {
            const struct trace_span *span = &run->trace->spans.items[i];
            add_span(run->trace, span, out);
            if (has_sites) {
                add_site_cells(run->trace, span, out);
            }
            if (count > 1) {
                rows_cell(out, run->algorithm);
            }
            text_add(out, "\n");
        }
    }
}

/* ---- The wait-for graph ---- */

static uint32_t blocker_at(const void *blockers, size_t edge) { return ((const uint32_t *)blockers)[edge]; }

/* Returns the strongly connected component of each lane. The caller frees the array. */
static uint32_t *find_components(const struct trace *trace) {
    size_t lanes = trace->open.count + 1; /* they count from 1 */
    const struct trace_edge *edges = trace->edges.items;

    /* Sort the blockers by the lanes of their waiters. Each entry of `begin` moves from the end of its range to the start. */
    size_t *begin = mem_new(lanes + 1, sizeof *begin);
    for (size_t i = 0; i < trace->edges.count; i++) {
        begin[edges[i].from.lane]++;
    }
    for (size_t lane = 1; lane <= lanes; lane++) {
        begin[lane] += begin[lane - 1];
    }
    uint32_t *blockers = mem_new(trace->edges.count + 1, sizeof *blockers);
    for (size_t i = 0; i < trace->edges.count; i++) {
        blockers[--begin[edges[i].from.lane]] = edges[i].to.lane;
    }

    uint32_t *components = mem_new(lanes, sizeof *components);
    components_find(&(struct components_graph){lanes, begin, blocker_at, blockers}, components);
    mem_free(blockers);
    mem_free(begin);
    return components;
}

bool *timeline_find_cycles(const struct trace *trace) {
    uint32_t *components = find_components(trace);
    bool *is_on_cycle = mem_new(trace->edges.count + 1, sizeof *is_on_cycle);
    for (size_t i = 0; i < trace->edges.count; i++) {
        const struct trace_edge *edge = &trace->edges.items[i];
        is_on_cycle[i] = components[edge->from.lane] == components[edge->to.lane];
    }
    mem_free(components);
    return is_on_cycle;
}

bool timeline_has_cycle(const struct trace *trace) {
    bool *is_on_cycle = timeline_find_cycles(trace);
    bool has_cycle = false;
    for (size_t i = 0; i < trace->edges.count && !has_cycle; i++) {
        has_cycle = is_on_cycle[i];
    }
    mem_free(is_on_cycle);
    return has_cycle;
}

/* A transaction of the graph, indexed by lane. */
struct timeline_node {
    const struct trace_name *name;
    const struct trace_edge *wait, *cycle; /* one of the transaction's edges, and one of its edges that is on a cycle */
    bool has_holder;                       /* one of its blockers does not wait for the same row */
    VECTOR(const struct trace_edge *) boxes; /* an edge for each box that points to the transaction */
};

static bool have_same_row(const struct trace_edge *a, const struct trace_edge *b) {
    if (a->table == NULL || b->table == NULL) {
        return a->table == b->table;
    }
    return a->key == b->key && strcmp(a->table, b->table) == 0;
}

static bool has_box(const struct timeline_node *blocker, const struct trace_edge *edge) {
    for (size_t i = 0; i < blocker->boxes.count; i++) {
        if (have_same_row(blocker->boxes.items[i], edge)) {
            return true;
        }
    }
    return false;
}

/* Whether the edge's blocker itself waits for the same row. */
static bool blocker_is_queued(const struct timeline_node *nodes, const struct trace_edge *edge) {
    const struct trace_edge *next = nodes[edge->to.lane].wait;
    return next != NULL && edge->table != NULL && have_same_row(edge, next);
}

static const char *colour_of(const struct trace_name *name) {
    static const enum look_hue hues[] = {LOOK_GREEN, LOOK_BLUE, LOOK_VIOLET, LOOK_AMBER, LOOK_PINK, LOOK_GREY};
    uint64_t number = name->terminal > 0 ? name->terminal : name->lane;
    enum look_hue hue = hues[number % (sizeof hues / sizeof *hues)];
    return look_colours[hue].text;
}

static void add_node(const struct trace_name *name, struct text *out) {
    text_add(out, "  \"");
    add_name(name, out);
    text_add(out, "\"");
}

/* Adds the name of the box that the edge passes. Waits for the same row and blocker share a box. */
static void add_box(const struct trace_edge *edge, struct text *out) {
    SCOPED_TEXT(words);
    add_row(edge->table, edge->key, &words);
    text_add(&words, " of ");
    add_name(&edge->to, &words);
    text_add(out, "  ");
    encoding_add_label(text_string(&words), out);
}

static void add_box_style(const struct trace_edge *edge, bool is_queued, struct text *out) {
    SCOPED_TEXT(row);
    add_row(edge->table, edge->key, &row);

    add_box(edge, out);
    text_add(out, " [label=");
    encoding_add_label(row.length > 0 ? text_string(&row) : "waits for", out);
    text_add(out, ", color=\"%s\"", colour_of(&edge->to));
    if (is_queued) {
        text_add(out, ", style=\"rounded,dashed\"");
    }
    text_add(out, "];\n");
}

/* Adds a wait to the Graphviz graph. Waiters may share a box, so only the first of them adds the box and its arrow
 * to the blocker. */
static void add_edge(struct timeline_node *nodes, const struct trace_edge *edge, bool is_on_cycle, struct text *out) {
    /* A wait is drawn as waiter -> box -> blocker. The box names the awaited row. */
    SCOPED_TEXT(box);
    add_box(edge, &box);
    struct timeline_node *blocker = &nodes[edge->to.lane];
    bool is_new_box = !has_box(blocker, edge);

    add_node(&edge->from, out);
    text_add(out, " ->%s [color=\"%s\"", text_string(&box), colour_of(&edge->from));
    if (is_new_box) {
        text_add(out, ", dir=none");
    }
    if (is_on_cycle) {
        text_add(out, ", penwidth=4");
    }
    text_add(out, "];\n");
    if (!is_new_box) {
        return;
    }

    vector_push(&blocker->boxes, edge);
    add_box_style(edge, blocker_is_queued(nodes, edge), out);
    text_add(out, "%s ->", text_string(&box));
    add_node(&edge->to, out);
    text_add(out, " [");
    if (is_on_cycle) {
        text_add(out, "penwidth=4, ");
    }
    text_add(out, "color=\"%s\"];\n", colour_of(&edge->from));
}

/* Fixes the positions of a deadlock's nodes on an ellipse. The cycle is found by following the waits from `edge`. A
 * node's `cycle` is its outgoing wait on a cycle. The leftmost place gets a box, so that further waiters fill the
 * sides. */
static void add_ring(const struct timeline_node *nodes, uint32_t lanes, const struct trace_edge *edge,
                     struct text *out) {
    for (uint32_t i = 0; i < lanes; i++) { /* a path of `lanes` waits must have entered a cycle */
        edge = nodes[edge->to.lane].cycle;
    }

    /* Each wait of the cycle takes two places: one for its box, and one for its blocker. */
    int places = 2;
    for (uint32_t lane = edge->to.lane; lane != edge->from.lane; lane = nodes[lane].cycle->to.lane) {
        places += 2;
    }

    text_add(out, "  layout=neato; overlap=false; sep=\"+12\"; splines=true;\n"
                  "  deadlock [shape=plain, label=<<b>deadlock</b>>, fontsize=22, pos=\"0,0!\"];\n");
    for (int i = 0; i < places; i++) {
        double angle = 2 * M_PI * i / places;
        double radius_inches = 0.6 + 0.25 * places;
        if (i % 2 == 0) {
            add_box(edge, out);
        } else {
            add_node(&edge->to, out);
            edge = nodes[edge->to.lane].cycle;
        }
        const double x_stretch = 1.35;
        text_add(out, " [pos=\"%.2f,%.2f!\"];\n", -x_stretch * radius_inches * cos(angle), radius_inches * sin(angle));
    }
}

/* Adds the edges, and completes the nodes. Returns an edge that is on a cycle, or NULL. */
static const struct trace_edge *add_edges(const struct trace *trace, struct timeline_node *nodes, struct text *out) {
    const struct trace_edge *edges = trace->edges.items;
    const struct trace_edge *cycle = NULL;
    bool *is_on_cycle = timeline_find_cycles(trace);

    /* The waits on cycles come first. The first wait for a box draws the arrow from the box to the blocker, and
     * that arrow must be bold on a cycle. */
    for (size_t i = 0; i < trace->edges.count; i++) {
        struct timeline_node *waiter = &nodes[edges[i].from.lane];
        bool is_queued = blocker_is_queued(nodes, &edges[i]);
        if (!is_queued) {
            waiter->has_holder = true;
        }

        if (is_on_cycle[i]) {
            if (waiter->cycle == NULL) {
                waiter->cycle = &edges[i];
            }
            cycle = waiter->cycle;
            add_edge(nodes, &edges[i], is_on_cycle[i], out);
        }
    }

    /* A wait within a row's queue is left out if a holder blocks the waiter too. */
    for (size_t i = 0; i < trace->edges.count; i++) {
        bool is_queued = blocker_is_queued(nodes, &edges[i]);
        bool is_left_out = is_queued && nodes[edges[i].from.lane].has_holder;
        if (!is_on_cycle[i] && !is_left_out) {
            add_edge(nodes, &edges[i], is_on_cycle[i], out);
        }
    }

    mem_free(is_on_cycle);
    return cycle;
}

static void add_node_style(const struct trace_name *name, struct text *out) {
    add_node(name, out);
    if (name->terminal > 0) {
        text_add(out, " [label=<<b>Client<br/>%" PRIu64 "</b>>", name->terminal);
    } else {
        text_add(out, " [label=<<b>T%" PRIu64 "</b>>", name->number);
    }
    text_add(out, ", shape=circle, style=filled, width=1.1, margin=0, fontcolor=white, color=\"%s\"];\n",
             colour_of(name));
}

void timeline_graph(const struct trace *trace, struct text *out) {
    enum { RING_NODES_MAX = 8 }; /* a larger graph is easier to read in layers */
    uint32_t lanes = (uint32_t)trace->open.count;
    struct timeline_node *nodes = mem_new(lanes + 1, sizeof *nodes); /* indexed by lane, from 1 */
    for (size_t i = 0; i < trace->edges.count; i++) {
        const struct trace_edge *edge = &trace->edges.items[i];
        nodes[edge->from.lane] = (struct timeline_node){.name = &edge->from, .wait = edge};
        nodes[edge->to.lane].name = &edge->to;
    }

    const struct trace_edge *cycle = add_edges(trace, nodes, out);

    uint32_t node_count = 0;
    bool has_outer_blocker = false; /* neato may lay a chain of waits across the ring */
    for (uint32_t lane = 0; lane <= lanes; lane++) {
        if (nodes[lane].name != NULL) {
            add_node_style(nodes[lane].name, out);
            node_count++;
        }
        if (nodes[lane].boxes.count > 0 && nodes[lane].cycle == NULL) {
            has_outer_blocker = true;
        }
        vector_free(&nodes[lane].boxes);
    }

    if (cycle != NULL && node_count <= RING_NODES_MAX && !has_outer_blocker) {
        add_ring(nodes, lanes, cycle, out);
    }
    mem_free(nodes);
}

/* ---- The busiest instant ---- */

struct timeline_change {
    int64_t at_ns;
    int by;
};

/* Orders by time. Within one instant, the ends of waits come first. */
static int by_time(const void *left, const void *right) {
    const struct timeline_change *a = left, *b = right;
    if (a->at_ns != b->at_ns) {
        return a->at_ns < b->at_ns ? -1 : 1;
    }
    return a->by - b->by;
}

/* Returns the middle of the first period with the most waiters, or the middle of the trace if it has no
 * waits. */
int64_t timeline_busiest_ns(const struct trace *trace) {
    VECTOR(struct timeline_change) changes = {0};
    for (size_t i = 0; i < trace->spans.count; i++) {
        const struct trace_span *span = &trace->spans.items[i];
        if (span->what == TRACE_WAIT) {
            vector_push(&changes, ((struct timeline_change){.at_ns = span->from_ns, .by = 1}));
            vector_push(&changes, ((struct timeline_change){.at_ns = span->to_ns, .by = -1}));
        }
    }
    if (changes.count > 0) {
        qsort(changes.items, changes.count, sizeof *changes.items, by_time);
    }

    int64_t best_ns = trace->from_ns + (trace->to_ns - trace->from_ns) / 2;
    int waiting = 0, waiting_max = 0;
    for (size_t i = 0; i + 1 < changes.count; i++) {
        waiting += changes.items[i].by;
        if (waiting > waiting_max) {
            waiting_max = waiting;
            best_ns = changes.items[i].at_ns + (changes.items[i + 1].at_ns - changes.items[i].at_ns) / 2;
        }
    }
    vector_free(&changes);
    return best_ns;
}

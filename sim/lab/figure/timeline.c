/* timeline.c - makes trace.csv and the wait-for graph from a trace. */
#include "sim/lab/figure/timeline.h"

#include <inttypes.h>
#include <stdlib.h>

#include "sim/lab/csv/rows.h"
#include "sim/play/sql_show/sql_show.h"

static void add_name(const struct trace_name *name, struct text *out) {
    if (name->terminal > 0) {
        text_add(out, "T%" PRIu64 ".%" PRIu64, name->terminal, name->number);
    } else {
        text_add(out, "T%" PRIu64, name->number);
    }
}

static void add_row(const char *table, int64_t key, struct text *out) {
    if (table != NULL && key == TRACE_NO_KEY) {
        sql_show_add_plain(table, out);
    } else if (table != NULL) {
        text_add(out, "%s %" PRId64, table, key);
    }
}

/* ---- trace.csv ---- */

static void add_site_cells(const struct trace *trace, const struct trace_span *span, struct text *line) {
    rows_cell(line, span->attempt > 0 ? trace->sites.items[span->who.site] : "");
    rows_cell(line, span->who.is_branch ? "branch" : "coordinator");
    if (span->message != NULL) {
        text_add(line, ",%s,%" PRIu32, span->message, trace->names.items[span->first].lane);
    } else {
        text_add(line, ",,");
    }
}

static void add_span(const struct trace *trace, const struct trace_span *span, struct text *out) {
    struct text line = {0}, name = {0}, row = {0}, others = {0};
    add_name(&span->who, &name);
    add_row(span->table, span->key, &row);
    for (size_t i = 0; i < span->count; i++) {
        text_add(&others, i > 0 ? " " : "");
        add_name(&trace->names.items[span->first + i], &others);
    }
    text_add(&line, "%" PRIu32, span->who.lane);
    rows_cell(&line, text_string(&name));
    rows_cell_number(&line, (double)span->attempt);
    rows_cell(&line, trace_words[span->what]);
    text_add(&line, ",%.6f,%.6f", (double)span->from_ns / 1e6, (double)span->to_ns / 1e6);
    rows_cell(&line, text_string(&row));
    rows_cell(&line, text_string(&others));
    text_add(&line, ",");
    if (span->count > 0) {
        text_add(&line, "%" PRIu32, trace->names.items[span->first].lane);
    }
    rows_cell(&line, span->reason != NULL ? span->reason : "");
    if (trace->sites.count > 0) {
        add_site_cells(trace, span, &line);
    }
    text_add(out, "%s\n", text_string(&line));
    text_free(&line);
    text_free(&name);
    text_free(&row);
    text_free(&others);
}

void timeline_csv(const struct trace *trace, struct text *out) {
    text_add(out, TIMELINE_COLUMNS "%s\n", trace->sites.count > 0 ? TIMELINE_SITE_COLUMNS : "");
    for (size_t i = 0; i < trace->spans.count; i++) {
        add_span(trace, &trace->spans.items[i], out);
    }
}

/* ---- The wait-for graph ---- */

/* Returns true if the wait-for graph has a path from `from` to `goal`. `seen` is indexed by lane. The edges of one
 * waiter are adjacent. */
static bool reaches(const struct trace *trace, uint32_t from, uint32_t goal, bool *seen) {
    if (from == goal) {
        return true;
    }
    VECTOR(uint32_t) todo = {0};
    vector_push(&todo, from);
    bool found = false;
    while (todo.count > 0 && !found) {
        uint32_t lane = todo.items[--todo.count];
        for (size_t i = 0; i < trace->edges.count && !found && !seen[lane]; i++) {
            if (trace->edges.items[i].from.lane == lane) {
                found = trace->edges.items[i].to.lane == goal;
                vector_push(&todo, trace->edges.items[i].to.lane);
            }
        }
        seen[lane] = true;
    }
    vector_free(&todo);
    return found;
}

static bool on_cycle(const struct trace *trace, const struct trace_edge *edge, uint32_t lanes) {
    bool *seen = mem_new(lanes + 1, sizeof *seen);
    bool found = reaches(trace, edge->to.lane, edge->from.lane, seen);
    mem_free(seen);
    return found;
}

static void add_node(const struct trace_name *name, bool waits, struct text *out) {
    struct text word = {0};
    add_name(name, &word);
    text_add(out, "  \"%s\"%s;\n", text_string(&word),
             waits ? " [style=filled, fillcolor=\"#F6C7A6\"]" : " [style=\"filled,bold\", fillcolor=\"#A6CEE3\"]");
    text_free(&word);
}

/* Adds a node for each transaction: first the waiters, then the blockers that do not wait. */
static void add_nodes(const struct trace *trace, uint32_t lanes, struct text *out) {
    char *state = mem_new(lanes + 1, 1);
    for (size_t i = 0; i < trace->edges.count; i++) {
        const struct trace_name *from = &trace->edges.items[i].from;
        if (state[from->lane] == 0) {
            state[from->lane] = 1;
            add_node(from, true, out);
        }
    }
    for (size_t i = 0; i < trace->edges.count; i++) {
        const struct trace_name *to = &trace->edges.items[i].to;
        if (state[to->lane] == 0) {
            state[to->lane] = 1;
            add_node(to, false, out);
        }
    }
    mem_free(state);
}

static void add_edge(const struct trace *trace, const struct trace_edge *edge, uint32_t lanes, struct text *out) {
    struct text from = {0}, to = {0}, row = {0};
    add_name(&edge->from, &from);
    add_name(&edge->to, &to);
    add_row(edge->table, edge->key, &row);
    text_add(out, "  \"%s\" -> \"%s\" [label=", text_string(&from), text_string(&to));
    sql_show_add_label(text_string(&row), out);
    text_add(out, "%s];\n", on_cycle(trace, edge, lanes) ? ", style=bold, color=\"#D55E00\", penwidth=4" : "");
    text_free(&from);
    text_free(&to);
    text_free(&row);
}

void timeline_graph(const struct trace *trace, struct text *out) {
    uint32_t lanes = (uint32_t)trace->open.count;
    add_nodes(trace, lanes, out);
    for (size_t i = 0; i < trace->edges.count; i++) {
        add_edge(trace, &trace->edges.items[i], lanes, out);
    }
}

/* ---- The busiest instant ---- */

struct timeline_change {
    int64_t at_ns;
    int by;
};

static int compare(const void *left, const void *right) {
    const struct timeline_change *a = left, *b = right;
    return a->at_ns != b->at_ns ? (a->at_ns < b->at_ns ? -1 : 1) : a->by - b->by;
}

int64_t timeline_busiest_ns(const struct trace *trace) {
    VECTOR(struct timeline_change) changes = {0};
    for (size_t i = 0; i < trace->spans.count; i++) {
        const struct trace_span *span = &trace->spans.items[i];
        if (span->what == TRACE_WAIT) {
            vector_push(&changes, ((struct timeline_change){span->from_ns, 1}));
            vector_push(&changes, ((struct timeline_change){span->to_ns, -1}));
        }
    }
    if (changes.count > 0) {
        qsort(changes.items, changes.count, sizeof *changes.items, compare);
    }
    int64_t best_ns = trace->from_ns + (trace->to_ns - trace->from_ns) / 2;
    int waiting = 0, most = 0;
    for (size_t i = 0; i + 1 < changes.count; i++) {
        waiting += changes.items[i].by;
        if (waiting > most) {
            most = waiting;
            best_ns = changes.items[i].at_ns + (changes.items[i + 1].at_ns - changes.items[i].at_ns) / 2;
        }
    }
    vector_free(&changes);
    return best_ns;
}

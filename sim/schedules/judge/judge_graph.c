/* judge_graph.c - builds the conflict graph of the committed projection (judge_private.h), and finds its serial order
 * and components.
 *
 * Rows: a read gets an edge from the last write. A write gets edges from the last write and from the reads since
 * then.
 *
 * Predicates: a write *changes* P if it moves its row into or out of P. It gets edges from the scans of P since the
 * row's previous change. A scan of P gets an edge from the last change of each row. Earlier changes reach it through
 * ww edges.
 *
 * Adya's graph considers only committed versions, so two kinds of conflict get the kind JUDGE_STEPS instead: a read
 * that saw a write outside the projection, and a change that the same transaction reverses before it commits. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/components.h"
#include "sim/core/base/sort.h"
#include "sim/schedules/judge/judge_private.h"

struct judge_reader {
    uint32_t node, op;
};
struct row_now {
    uint32_t write; /* the last write in the committed projection, or OPERATIONS_NONE */
    uint32_t top;   /* the newest write, committed or not; undone writes are skipped on access */
    struct judge_reader *items;
    size_t count, capacity; /* the reads since `write`; consecutive reads of one transaction count once */
};
/* The writes that moved one row into or out of one predicate. */
struct judge_change {
    uint32_t write;  /* the last write that changed whether the row matches, or OPERATIONS_NONE */
    uint32_t linked; /* the number of scans of the predicate before `write` */
    /* Like `write` and `linked`, but only for changes that their transaction did not reverse. */
    uint32_t lasting, lasting_linked;
};
/* A transaction's final write of a row. */
struct judge_version {
    uint32_t write, before; /* `before` is the previous writer's final write, or OPERATIONS_NONE */
};
struct predicate_now {
    struct judge_change *changes; /* indexed by row; NULL if the predicate is never scanned */
    struct judge_reader *items;
    size_t count, capacity; /* the scans of the predicate so far */
};
struct building {
    struct judge_graph *graph;
    const struct operations *history;
    struct row_now *rows;
    struct predicate_now *predicates;
    struct judge_version *versions; /* indexed like history->touches, which has an entry for each attempt and row */
    uint32_t *scanned;
    size_t scanned_count;
    uint64_t *known; /* hash set of the edges, keyed by both nodes and the kind; 0: free slot */
    size_t known_count, known_size;
};

static uint64_t *known_slot(const struct building *building, uint64_t key) {
    size_t mask = building->known_size - 1;
    size_t at = (size_t)(key * UINT64_C(0x9E3779B97F4A7C15) >> 32) & mask;
    while (building->known[at] != 0 && building->known[at] != key) {
        at = (at + 1) & mask;
    }
    return &building->known[at];
}

static void grow_known(struct building *building) {
    uint64_t *old = building->known;
    size_t size = building->known_size;
    building->known_size = size == 0 ? 1024 : size * 2;
    building->known = mem_new(building->known_size, sizeof *building->known);
    for (size_t i = 0; i < size; i++) {
        if (old[i] != 0) {
            *known_slot(building, old[i]) = old[i];
        }
    }
    mem_free(old);
}

/* Registers an edge. Returns false if the two nodes already have an edge of this kind. */
static bool register_edge(struct building *building, uint64_t from, uint64_t to, uint64_t kind) {
    if (building->known_count * 2 >= building->known_size) {
        grow_known(building);
    }

    uint64_t key = (from << 29 | to) << 5 | kind; /* nodes are far below 2^29, kinds are not 0 */
    uint64_t *slot = known_slot(building, key);
    if (*slot != 0) {
        return false;
    }
    *slot = key;
    building->known_count++;
    return true;
}

static void add_edge(struct building *building, uint32_t first, uint32_t second, uint32_t kind) {
    struct judge_graph *graph = building->graph;
    const struct operations *history = building->history;
    uint32_t from = graph->nodes[history->ops[first].life];
    uint32_t to = graph->nodes[history->ops[second].life];
    if (from == to || !register_edge(building, from, to, kind)) {
        return;
    }

    if (graph->edge_count == graph->edge_capacity) {
        graph->edges = mem_vector_grow(graph->edges, &graph->edge_capacity, sizeof *graph->edges);
    }
    graph->edges[graph->edge_count++] =
        (struct judge_edge){.from = from, .to = to, .kind = kind, .first = first, .second = second};
}

static void follow_read(struct building *building, uint32_t index) {
    const struct operation *op = &building->history->ops[index];
    struct row_now *row = &building->rows[op->row];
    uint32_t node = building->graph->nodes[op->life];
    if (row->write != OPERATIONS_NONE) {
        add_edge(building, row->write, index, op->seen == row->write ? JUDGE_WR : JUDGE_STEPS);
    }
    if (row->count == 0 || row->items[row->count - 1].node != node) {
        vector_push(row, ((struct judge_reader){.node = node, .op = index}));
    }
}

/* Whether the writer's final version moves the row into or out of the predicate. */
static bool lasts(const struct building *building, uint32_t predicate, const struct operation *op) {
    const struct operations *history = building->history;
    const struct judge_version *version = &building->versions[op->touch];
    return operations_changes(history, predicate, op->row, operations_image_of(history, op->row, version->before),
                              history->ops[version->write].after);
}

static void add_change_edges(struct building *building, uint32_t predicate, uint32_t index) {
    const struct operation *op = &building->history->ops[index];
    struct predicate_now *now = &building->predicates[predicate];
    struct judge_change *changed = &now->changes[op->row];
    if (lasts(building, predicate, op)) {
        for (size_t i = changed->lasting_linked; i < now->count; i++) {
            add_edge(building, now->items[i].op, index, JUDGE_PREDICATE_RW);
        }
        changed->lasting = index;
        changed->lasting_linked = (uint32_t)now->count;
    } else {
        for (size_t i = changed->linked; i < now->count; i++) {
            add_edge(building, now->items[i].op, index, JUDGE_STEPS);
        }
    }

    changed->write = index;
    changed->linked = (uint32_t)now->count;
}

static void follow_change(struct building *building, uint32_t index) {
    const struct operations *history = building->history;
    const struct operation *op = &history->ops[index];
    struct operations_image before = operations_image_of(history, op->row, building->rows[op->row].write);
    for (size_t i = 0; i < building->scanned_count; i++) {
        if (operations_changes(history, building->scanned[i], op->row, before, op->after)) {
            add_change_edges(building, building->scanned[i], index);
        }
    }
}

static void follow_write(struct building *building, uint32_t index) {
    struct row_now *row = &building->rows[building->history->ops[index].row];
    follow_change(building, index);
    if (row->write != OPERATIONS_NONE) {
        add_edge(building, row->write, index, JUDGE_WW);
    }
    for (size_t i = 0; i < row->count; i++) {
        add_edge(building, row->items[i].op, index, JUDGE_RW);
    }
    row->count = 0;
    row->write = index;
}

/* Whether the row holds its initial content or a write of the committed projection at `time`. */
static bool holds_committed(struct building *building, size_t row, uint32_t time) {
    const struct operations *history = building->history;
    uint32_t *top = &building->rows[row].top;
    while (*top != OPERATIONS_NONE && history->ops[*top].gone <= time) { /* OPERATIONS_NONE exceeds every time */
        *top = history->ops[*top].seen;
    }
    return *top == OPERATIONS_NONE || operations_counts(history, &history->ops[*top]);
}

static void follow_scan(struct building *building, uint32_t index) {
    const struct operation *op = &building->history->ops[index];
    struct predicate_now *now = &building->predicates[op->predicate];
    size_t rows = building->history->schedule->row_count;
    for (size_t i = 0; i < rows; i++) {
        const struct judge_change *changed = &now->changes[i];
        bool seen = holds_committed(building, i, index);
        if (seen && changed->lasting != OPERATIONS_NONE) {
            add_edge(building, changed->lasting, index, JUDGE_WR);
        }
        bool has_edge = seen && changed->write == changed->lasting;
        if (changed->write != OPERATIONS_NONE && !has_edge) {
            add_edge(building, changed->write, index, JUDGE_STEPS);
        }
    }
    vector_push(now, ((struct judge_reader){.node = building->graph->nodes[op->life], .op = index}));
}

/* Finds each transaction's final write of each row, and the final write that precedes it. A *touch* is a pair of an
 * attempt and a row. Only committed writes count. */
static void find_versions(struct building *building) {
    const struct operations *history = building->history;
    uint32_t *newest = mem_new(history->schedule->row_count, sizeof *newest);
    building->versions = mem_new(history->touch_count, sizeof *building->versions);
    for (uint32_t i = 0; i < history->op_count; i++) {
        if (history->ops[i].kind == OPERATION_WRITE && operations_counts(history, &history->ops[i])) {
            building->versions[history->ops[i].touch].write = i;
        }
    }

    for (size_t i = 0; i < history->schedule->row_count; i++) {
        newest[i] = OPERATIONS_NONE;
    }
    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind == OPERATION_WRITE && operations_counts(history, op) && building->versions[op->touch].write == i) {
            building->versions[op->touch].before = newest[op->row];
            newest[op->row] = i;
        }
    }
    mem_free(newest);
}

/* Collects the predicates that committed transactions scan. They are needed in advance, because writes before a scan
 * make edges too. */
static void prepare_predicates(struct building *building) {
    const struct operations *history = building->history;
    size_t rows = history->schedule->row_count;
    for (size_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind != OPERATION_SCAN || !operations_counts(history, op) ||
            building->predicates[op->predicate].changes != NULL) {
            continue;
        }

        struct judge_change *changes = mem_new(rows, sizeof *changes);
        for (size_t k = 0; k < rows; k++) {
            changes[k].write = changes[k].lasting = OPERATIONS_NONE;
        }
        building->predicates[op->predicate].changes = changes;
        building->scanned[building->scanned_count++] = op->predicate;
    }
}

struct numbered_life {
    int64_t number;
    uint32_t life;
};

static int by_number(const void *a, const void *b) {
    const struct numbered_life *left = a, *right = b;
    return (left->number > right->number) - (left->number < right->number);
}

/* Makes a node for each committed life (an attempt of a transaction), in the order of the transaction numbers. */
void judge_graph_init(struct judge_graph *graph, const struct operations *history) {
    *graph = (struct judge_graph){.history = history};
    struct numbered_life *sorted = mem_new(history->life_count, sizeof *sorted);
    graph->nodes = mem_new(history->life_count, sizeof *graph->nodes);
    graph->lives = mem_new(history->life_count, sizeof *graph->lives);
    for (uint32_t i = 0; i < history->life_count; i++) {
        graph->nodes[i] = OPERATIONS_NONE;
        if (history->lives[i].state == OPERATIONS_COMMITTED) {
            sorted[graph->node_count++] =
                (struct numbered_life){.number = history->schedule->txns[history->lives[i].txn], .life = i};
        }
    }

    sort_stable(sorted, graph->node_count, sizeof *sorted, by_number);
    for (uint32_t i = 0; i < graph->node_count; i++) {
        graph->lives[i] = sorted[i].life;
        graph->nodes[sorted[i].life] = i;
    }
    mem_free(sorted);
}

/* Counting sort by `from`. The counts are shifted by two places: begin[n + 1] is first the place for the next edge of
 * node n, and so ends up as the start of node n + 1. */
void judge_graph_index(struct judge_graph *graph) {
    struct judge_edge *sorted = mem_new(graph->edge_count, sizeof *sorted);
    graph->begin = mem_new(graph->node_count + 2, sizeof *graph->begin);
    for (size_t i = 0; i < graph->edge_count; i++) {
        graph->begin[graph->edges[i].from + 2]++;
    }
    for (size_t i = 2; i < graph->node_count + 2; i++) {
        graph->begin[i] += graph->begin[i - 1];
    }

    for (size_t i = 0; i < graph->edge_count; i++) {
        sorted[graph->begin[graph->edges[i].from + 1]++] = graph->edges[i];
    }
    mem_free(graph->edges);
    graph->edges = sorted;
}

void judge_graph_build(struct judge_graph *graph, const struct operations *history) {
    const struct schedule *schedule = history->schedule;
    struct building building = {.graph = graph, .history = history};
    judge_graph_init(graph, history);
    building.rows = mem_new(schedule->row_count, sizeof *building.rows);
    building.predicates = mem_new(schedule->predicate_count, sizeof *building.predicates);
    building.scanned = mem_new(schedule->predicate_count, sizeof *building.scanned);
    prepare_predicates(&building);
    for (size_t i = 0; i < schedule->row_count; i++) {
        building.rows[i].write = building.rows[i].top = OPERATIONS_NONE;
    }
    find_versions(&building);

    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind == OPERATION_WRITE) {
            building.rows[op->row].top = i; /* the newest write, even if it never commits */
        }
        if (!operations_counts(history, op)) {
            continue;
        }
        switch ((enum operation_kind)op->kind) {
        case OPERATION_READ: follow_read(&building, i); break;
        case OPERATION_WRITE: follow_write(&building, i); break;
        case OPERATION_SCAN: follow_scan(&building, i); break;
        default: break;
        }
    }
    judge_graph_index(graph);

    for (size_t i = 0; i < schedule->row_count; i++) {
        mem_free(building.rows[i].items);
    }
    for (size_t i = 0; i < schedule->predicate_count; i++) {
        mem_free(building.predicates[i].items);
        mem_free(building.predicates[i].changes);
    }
    mem_free(building.rows);
    mem_free(building.predicates);
    mem_free(building.scanned);
    mem_free(building.versions);
    mem_free(building.known);
}

void judge_graph_free(struct judge_graph *graph) {
    mem_free(graph->lives);
    mem_free(graph->nodes);
    mem_free(graph->edges);
    mem_free(graph->begin);
    *graph = (struct judge_graph){0};
}

/* --- a serial order --- */

/* A heap of nodes, the smallest on top. */
static void heap_push(uint32_t *heap, size_t *count, uint32_t node) {
    size_t at = (*count)++;
    while (at > 0) {
        size_t parent = (at - 1) / 2;
        if (heap[parent] <= node) {
            break;
        }
        heap[at] = heap[parent];
        at = parent;
    }
    heap[at] = node;
}

static uint32_t heap_pop(uint32_t *heap, size_t *count) {
    uint32_t top = heap[0];
    uint32_t moving = heap[--*count];
    size_t at = 0;
    for (size_t child = 1; child < *count; child = at * 2 + 1) {
        if (child + 1 < *count && heap[child + 1] < heap[child]) {
            child++;
        }
        if (heap[child] >= moving) {
            break;
        }
        heap[at] = heap[child];
        at = child;
    }
    heap[at] = moving;
    return top;
}

/* Sorts the nodes topologically. Returns false if the graph has a cycle. */
bool judge_graph_order(const struct judge_graph *graph, uint32_t *order) {
    size_t *in_degree = mem_new(graph->node_count, sizeof *in_degree); /* each node's edges from unplaced nodes */
    uint32_t *heap = mem_new(graph->node_count + 1, sizeof *heap);     /* the nodes that can be placed next */
    size_t heap_count = 0;
    for (size_t i = 0; i < graph->edge_count; i++) {
        in_degree[graph->edges[i].to]++;
    }
    for (uint32_t i = 0; i < graph->node_count; i++) {
        if (in_degree[i] == 0) {
            heap_push(heap, &heap_count, i);
        }
    }

    size_t placed = 0;
    while (heap_count > 0) {
        uint32_t node = heap_pop(heap, &heap_count);
        order[placed++] = node;
        for (size_t e = graph->begin[node]; e < graph->begin[node + 1]; e++) {
            uint32_t to = graph->edges[e].to;
            in_degree[to]--;
            if (in_degree[to] == 0) {
                heap_push(heap, &heap_count, to);
            }
        }
    }

    mem_free(in_degree);
    mem_free(heap);
    return placed == graph->node_count;
}

/* --- components --- */

struct masked_graph {
    const struct judge_graph *graph;
    unsigned mask;
};

static uint32_t masked_target(const void *context, size_t number) {
    const struct masked_graph *masked = context;
    const struct judge_edge *edge = &masked->graph->edges[number];
    return (edge->kind & masked->mask) != 0 ? edge->to : COMPONENTS_NO_NODE;
}

uint32_t judge_graph_components(const struct judge_graph *graph, unsigned mask, uint32_t *component) {
    struct masked_graph masked = {graph, mask};
    struct components_graph edges = {
        .node_count = graph->node_count, .begin = graph->begin, .target = masked_target, .context = &masked};
    return components_find(&edges, component);
}

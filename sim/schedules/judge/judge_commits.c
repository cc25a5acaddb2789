/* judge_commits.c - finds the answers that depend on commits which the schedule does not contain.
 *
 * The added commits come last. The author may have meant any place after a transaction's last step. An earlier commit
 * never adds a dirty read, a dirty write or another phenomenon from P0 to P3. So a "no" can become a "yes" exactly if it
 * does so with the earliest commits. Recoverability depends only on the order of the commits. */
#include <inttypes.h>

#include "sim/core/base/sort.h"
#include "sim/schedules/judge/judge_private.h"

/* ---- The earliest commits ---- */

static struct operations_life *commit_early(const struct operations *history) {
    struct operations_life *lives = mem_new(history->life_count, sizeof *lives);
    for (size_t i = 0; i < history->life_count; i++) {
        lives[i] = history->lives[i];
    }
    for (uint32_t i = 0; i < history->op_count; i++) {
        const struct operation *op = &history->ops[i];
        if (op->kind != OPERATION_END && lives[op->life].state == OPERATIONS_COMMITTED) {
            lives[op->life].end = i;
        }
    }
    return lives;
}

/* Judges again with each commit right after its last step, and notes the answers that change. */
static void judge_early(const struct judge_graph *late_graph, struct verdict *verdict) {
    struct operations history = *late_graph->history;
    struct judge_graph graph = *late_graph;
    struct verdict early = {0};
    history.lives = commit_early(late_graph->history);
    graph.history = &history;
    judge_sweep(&history, &early);

    /* Cascadeless, strict and rigorous. */
    for (enum judge_property p = JUDGE_CASCADELESS; p <= JUDGE_RIGOROUS; p++) {
        if (verdict->properties[p] == JUDGE_NO && early.properties[p] == JUDGE_YES) {
            text_add(&verdict->otherwise[p], "yes if each transaction commits right after its last step");
        }
    }
    for (enum anomaly_name name = ANOMALY_P0; name <= ANOMALY_P3; name++) {
        verdict->anomalies[name].needs_late_commits = verdict->anomalies[name].found && !early.anomalies[name].found;
    }
    /* An anomaly that READ COMMITTED forbids breaks SI wherever the commits are. */
    if (verdict->broken[JUDGE_SI].found && !verdict->broken[JUDGE_RC].found) {
        bool stays_broken = judge_leaves_snapshot(&graph, &early.broken[JUDGE_SI].witness);
        verdict->broken[JUDGE_SI].needs_late_commits = !stays_broken;
    }

    verdict_free(&early);
    mem_free(history.lives);
}

/* ---- The order of the commits ---- */

static int by_ends(const void *a, const void *b) {
    const struct judge_edge *left = a, *right = b;
    if (left->from != right->from) {
        return left->from < right->from ? -1 : 1;
    }
    return (left->to > right->to) - (left->to < right->to);
}

/* Adds an edge from each writer to each of its readers. Returns false if a committed transaction read a write that was
 * never committed, which no order of commits repairs. */
static bool add_sources(struct judge_graph *sources) {
    const struct operations *history = sources->history;
    for (const struct operation *op = history->ops; op < history->ops + history->op_count; op++) {
        bool reads = op->kind == OPERATION_READ || op->kind == OPERATION_MISS;
        bool sees_initial_row = op->seen == OPERATIONS_NONE;
        if (!reads || !operations_counts(history, op) || sees_initial_row) {
            continue;
        }

        const struct operation *write = &history->ops[op->seen];
        if (write->life != op->life) {
            if (!operations_counts(history, write)) {
                return false;
            }
            sources->edges[sources->edge_count++] =
                (struct judge_edge){.from = sources->nodes[write->life], .to = sources->nodes[op->life]};
            /* For now, begin[n + 1] counts the edges of node n. */
            sources->begin[sources->nodes[write->life] + 1]++;
        }
    }

    /* Turn each node's count of edges into the index of its first edge. */
    for (size_t i = 0; i < sources->node_count; i++) {
        sources->begin[i + 1] += sources->begin[i];
    }
    sort_stable(sources->edges, sources->edge_count, sizeof *sources->edges, by_ends);
    return true;
}

/* Says which order of the commits would reverse the answer on recoverability. Edges lead from writers to readers. */
static void add_commit_order(const struct judge_graph *sources, const uint32_t *order, struct verdict *verdict) {
    enum { SHOWN_MAX = 20 };
    struct text *out = &verdict->otherwise[JUDGE_RECOVERABLE];
    const struct judge_edge *first = &sources->edges[0];
    const int64_t *numbers = verdict->members;

    bool has_one_pair = by_ends(first, &sources->edges[sources->edge_count - 1]) == 0; /* the edges are sorted */
    if (verdict->properties[JUDGE_RECOVERABLE] == JUDGE_YES) {
        text_add(out, "no if T%" PRId64 " commits before T%" PRId64, numbers[first->to], numbers[first->from]);
    } else if (has_one_pair) {
        text_add(out, "yes if T%" PRId64 " commits before T%" PRId64, numbers[first->from], numbers[first->to]);
    } else if (sources->node_count > SHOWN_MAX) {
        text_add(out, "yes if each writer commits before its readers");
    } else {
        text_add(out, "yes if the commits come in the order");
        for (size_t i = 0; i < sources->node_count; i++) {
            text_add(out, " T%" PRId64, numbers[order[i]]);
        }
    }
}

static void judge_commit_order(const struct judge_graph *graph, struct verdict *verdict) {
    struct judge_graph sources = {.history = graph->history, .nodes = graph->nodes, .node_count = graph->node_count};
    uint32_t *order = mem_new(graph->node_count, sizeof *order);
    sources.edges = mem_new(graph->history->op_count, sizeof *sources.edges);
    sources.begin = mem_new(graph->node_count + 1, sizeof *sources.begin);
    if (add_sources(&sources) && sources.edge_count > 0 && judge_graph_order(&sources, order)) {
        add_commit_order(&sources, order, verdict);
    }
    mem_free(sources.edges);
    mem_free(sources.begin);
    mem_free(order);
}

void judge_commits(const struct judge_graph *graph, struct verdict *verdict) {
    judge_early(graph, verdict);
    if (verdict->properties[JUDGE_CASCADELESS] != JUDGE_YES) { /* otherwise each writer has committed before the read */
        judge_commit_order(graph, verdict);
    }
}

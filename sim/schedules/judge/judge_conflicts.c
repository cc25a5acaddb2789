/* judge_conflicts.c - lists the edges of the graph that gives a verdict. The sentences say what a transaction saw, not
 * when: a read from a snapshot can miss an earlier write. */
#include "sim/core/base/text/encoding.h"
#include "sim/schedules/judge/judge_private.h"

enum conflict_kind { CONFLICT_WW, CONFLICT_WR, CONFLICT_RW, CONFLICT_KINDS };

static bool is_read(const struct operation *op) { return op->kind != OPERATION_WRITE; }

static enum conflict_kind kind_of(const struct operations *history, const struct judge_edge *edge) {
    if (is_read(&history->ops[edge->first])) {
        return CONFLICT_RW;
    }
    return is_read(&history->ops[edge->second]) ? CONFLICT_WR : CONFLICT_WW;
}

static void add_sentence(const struct operations *history, const struct judge_edge *edge, struct text *out) {
    uint32_t a = edge->first;
    uint32_t b = edge->second;
    enum conflict_kind kind = kind_of(history, edge);
    if (history->ops[a].kind == OPERATION_SCAN) {
        judge_say(history, out, "%T scanned %P and did not see %T's change of %R.", a, a, b, b);
    } else if (history->ops[b].kind == OPERATION_SCAN) {
        judge_say(history, out, "%T changed %R before %T scanned %P.", a, a, b, b);
    } else if (kind == CONFLICT_RW) {
        judge_say(history, out, "%T read %R and did not see %T's change of it.", a, a, b);
    } else if (kind == CONFLICT_WR) {
        judge_say(history, out, "%T wrote %R, and %T read it.", a, a, b);
    } else {
        judge_say(history, out, "%T wrote %R, and %T overwrote it.", a, a, b);
    }
}

static struct judge_conflict conflict_of(const struct operations *history, const struct judge_edge *edge) {
    static const char *const names[CONFLICT_KINDS] = {"ww", "wr", "rw"};
    const struct schedule *schedule = history->schedule;
    const struct operation *ops[] = {&history->ops[edge->first], &history->ops[edge->second]};
    struct judge_conflict conflict = {.from = schedule->txns[history->lives[ops[0]->life].txn],
                                      .to = schedule->txns[history->lives[ops[1]->life].txn],
                                      .kind = names[kind_of(history, edge)],
                                      .row = is_read(ops[0]) ? ops[1]->row : ops[0]->row};

    for (size_t i = 0; i < 2; i++) {
        enum { SHOWN_MAX = 200 };
        const struct schedule_step *step = &schedule->steps[ops[i]->step];
        text_add_bytes(&conflict.ops[i], step->text, encoding_prefix_length(step->text, step->length, SHOWN_MAX));
    }
    add_sentence(history, edge, &conflict.sentence);
    return conflict;
}

void judge_conflicts_list(const struct judge_graph *graph, struct judge_conflicts *out) {
    if (out == NULL) {
        return;
    }

    /* For each target and kind: 1 + the source of the last listed edge. The edges are sorted by source. */
    uint32_t (*listed)[CONFLICT_KINDS] = mem_new(graph->node_count, sizeof *listed);
    for (size_t i = 0; i < graph->edge_count; i++) {
        const struct judge_edge *edge = &graph->edges[i];
        uint32_t *source = &listed[edge->to][kind_of(graph->history, edge)];
        if (*source != edge->from + 1) {
            *source = edge->from + 1;
            vector_push(out, conflict_of(graph->history, edge));
        }
    }
    mem_free(listed);
}

void judge_conflicts_free(struct judge_conflicts *conflicts) {
    for (size_t i = 0; i < conflicts->count; i++) {
        text_free(&conflicts->items[i].ops[0]);
        text_free(&conflicts->items[i].ops[1]);
        text_free(&conflicts->items[i].sentence);
    }
    vector_free(conflicts);
}

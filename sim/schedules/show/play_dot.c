/* play_dot.c - the waits of a played schedule as a graph for graphviz. Each edge is labelled with the step that
 * waited. The edges of deadlocks are bold. */
#include <inttypes.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/show/play.h"

static void add_edge(int64_t from, int64_t to, const char *label, const char *attributes, struct text *out) {
    text_add(out, "  T%" PRId64 " -> T%" PRId64 " [label=", from, to);
    encoding_add_label(label, out);
    text_add(out, "%s];\n", attributes);
}

void play_dot(const struct play *play, struct text *out) {
    const int64_t *txns = play->schedule->txns;
    text_add(out, "digraph \"%s\" {\n  label=\"%s: wait-for graph\";\n", play->algorithm->name, play->algorithm->name);
    for (size_t i = 0; i < play->schedule->txn_count; i++) {
        text_add(out, "  T%" PRId64 ";\n", txns[i]);
    }

    for (uint32_t i = 0; i < play->step_count; i++) {
        SCOPED_TEXT(label);
        play_add_op(play, i, &label);
        for (size_t k = 0; k < play->steps[i].waits_for.count; k++) {
            add_edge(txns[play->step_txns[i]], play->steps[i].waits_for.items[k], text_string(&label),
                     /*attributes=*/"", out);
        }
    }

    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->kind != PLAY_DEADLOCK) {
            continue;
        }
        const uint32_t *cycle = play->cycles.items + event->first;
        for (uint32_t k = 0; k < event->count; k++) {
            uint32_t next = (k + 1) % event->count;
            add_edge(txns[cycle[k]], txns[cycle[next]], "deadlock", ", style=bold", out);
        }
    }
    text_add(out, "}\n");
}

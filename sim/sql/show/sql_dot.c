/* sql_dot.c - the waits of a play of SQL as a graph for graphviz. Each edge is labelled with the step that waited and
 * the thing that it needed. The edges of deadlocks are bold. */
#include <inttypes.h>

#include "sim/core/cc/cc.h"
#include "sim/sql/show/sql_words.h"

static void add_edge(const struct sql_play *play, const struct sql_play_wait *wait, int to, bool is_deadlock,
                     struct text *out) {
    SCOPED_TEXT(label);
    if (is_deadlock) {
        text_add(&label, "deadlock, ");
    }
    text_add(&label, "step %" PRIu32, wait->statement + 1);
    if (wait->has_target || wait->lock.mode != NULL) {
        text_add(&label, ": ");
        sql_words_add_target(play, &wait->lock.target, wait->lock.gap, &label);
    }

    text_add(out, "  s%d -> s%d [label=", wait->session, to);
    encoding_add_label(text_string(&label), out);
    if (is_deadlock) {
        text_add(out, ", style=bold");
    }
    text_add(out, "];\n");
}

void sql_show_dot(const struct sql_play *play, struct text *out) {
    text_add(out, "digraph \"%s\" {\n  label=\"%s: wait-for graph\";\n", play->algorithm->name, play->algorithm->name);
    for (size_t i = 0; i < play->script->sessions.count; i++) {
        text_add(out, "  s%zu [label=", i);
        encoding_add_label(sql_words_session(play, (int)i), out);
        text_add(out, "];\n");
    }

    for (size_t i = 0; i < play->events.count; i++) {
        const struct sql_play_event *event = &play->events.items[i];
        if (event->kind == SQL_PLAY_WAITS) {
            const struct sql_play_wait *wait = &play->waits.items[event->first];
            for (size_t k = 0; k < wait->blockers.count; k++) {
                add_edge(play, wait, wait->blockers.items[k].session, /*is_deadlock=*/false, out);
            }
        } else if (event->kind == SQL_PLAY_DEADLOCK) {
            const struct sql_play_wait *cycle = &play->waits.items[event->first];
            for (uint32_t k = 0; k < event->count; k++) {
                add_edge(play, &cycle[k], cycle[(k + 1) % event->count].session, /*is_deadlock=*/true, out);
            }
        }
    }
    text_add(out, "}\n");
}

/* play_display.c - shows the timestamps of a play, and R-TS and W-TS after each event. A version is named by its row
 * and its W-TS: A@150. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/show/play.h"

enum { LABEL_WIDTH = 17, GAP = 3, TABLE_WIDTH_MAX = 160 };

static bool has_versions(const struct play *play) { return (play->algorithm->flags & CC_KEEPS_VERSIONS) != 0; }

static void add_name(const struct play *play, const struct play_stamps *stamps, struct text *out) {
    text_add(out, "%s", play->schedule->rows[stamps->row].name);
    if (has_versions(play)) {
        text_add(out, "@%" PRId64, stamps->write);
    }
}

static bool add_timestamps(const struct play *play, size_t event, struct text *out) {
    size_t count = 0;
    for (size_t i = 0; i < play->timestamps.count; i++) {
        const struct play_timestamp *timestamp = &play->timestamps.items[i];
        if (timestamp->event <= event) {
            text_add(out, "%sTS(T%" PRId64 ")=%" PRId64 "%s", count++ > 0 ? ", " : "",
                     play->schedule->txns[timestamp->txn], timestamp->value, timestamp->restarts ? " (restart)" : "");
        }
    }
    return count > 0;
}

void play_display_add_state(const struct play *play, size_t index, struct text *out) {
    const struct play_event *event = &play->events.items[index];
    text_add(out, add_timestamps(play, index, out) ? "\n" : "");
    for (uint32_t i = 0; i < event->stamp_count; i++) {
        const struct play_stamps *stamps = &play->stamps.items[event->first_stamp + i];
        add_name(play, stamps, out);
        text_add(out, ": R-TS=%" PRId64 ", W-TS=%" PRId64 "\n", stamps->read, stamps->write);
    }
}

/* ---- The table ---- */

struct stamp_table {
    const struct play *play;
    VECTOR(struct play_stamps) columns; /* a row or a version each, sorted like an event's stamps */
    int step_width, number_width;
};

static int64_t compare_columns(const struct play *play, const struct play_stamps *a, const struct play_stamps *b) {
    if (a->row != b->row) {
        return strcmp(play->schedule->rows[a->row].name, play->schedule->rows[b->row].name);
    }
    return has_versions(play) ? a->write - b->write : 0;
}

static void add_column(struct stamp_table *table, const struct play_stamps *stamps) {
    size_t at = 0, count = table->columns.count;
    while (at < count && compare_columns(table->play, &table->columns.items[at], stamps) < 0) {
        at++;
    }
    if (at == count || compare_columns(table->play, &table->columns.items[at], stamps) != 0) {
        vector_push(&table->columns, *stamps);
        memmove(&table->columns.items[at + 1], &table->columns.items[at], (count - at) * sizeof *stamps);
        table->columns.items[at] = *stamps;
    }
}

static const struct play_stamps *find_cell(const struct stamp_table *table, const struct play_event *event,
                                           size_t column) {
    for (uint32_t i = 0; i < event->stamp_count; i++) {
        const struct play_stamps *stamps = &table->play->stamps.items[event->first_stamp + i];
        if (compare_columns(table->play, stamps, &table->columns.items[column]) == 0) {
            return stamps;
        }
    }
    return NULL;
}

/* Adds the first cell of the event's line. Returns false if the event has no line, because no step ran. */
static bool add_step(const struct play *play, const struct play_event *event, struct text *out) {
    if (event->kind == PLAY_KILLED) {
        text_add(out, "      T%" PRId64 " aborts", play->schedule->txns[event->txn]);
        return true;
    }
    if (event->step == PLAY_NONE || event->outcome == PLAY_SKIP || event->outcome == PLAY_WAIT) {
        return false;
    }
    text_add(out, "%4" PRIu32 "  ", event->step + 1);
    play_add_op(play, event->step, out);
    text_add(out, event->outcome == PLAY_ABORT ? " aborts" : "");
    return true;
}

/* Adds `cell` and clears it. Blanks fill the width. */
static void add_padded(struct text *cell, int width, bool is_right, struct text *out) {
    int padding = width - (int)terminal_text_width(text_string(cell));
    text_add(out, "%*s%s%*s", is_right ? padding : 0, "", text_string(cell), is_right ? 0 : padding, "");
    text_clear(cell);
}

static int column_width(const struct stamp_table *table, size_t column) {
    SCOPED_TEXT(name);
    add_name(table->play, &table->columns.items[column], &name);
    int width = (int)terminal_text_width(text_string(&name)), least = 2 * table->number_width + 1;
    return GAP + (width > least ? width : least);
}

/* Adds the columns from `first` up to `end`. */
static void add_panel(const struct stamp_table *table, size_t first, size_t end, struct text *out) {
    const struct play *play = table->play;
    SCOPED_TEXT(cell);
    text_add(out, "%*s", table->step_width, "");
    for (size_t i = first; i < end; i++) {
        add_name(play, &table->columns.items[i], &cell);
        int width = column_width(table, i), right = (width - GAP - (int)terminal_text_width(text_string(&cell))) / 2;
        add_padded(&cell, width - right, true, out);
        text_add(out, "%*s", i + 1 < end ? right : 0, "");
    }
    text_add(out, "\n%-*s", table->step_width, "step");
    for (size_t i = first; i < end; i++) {
        text_add(&cell, "R-TS %*s", table->number_width, "W-TS");
        add_padded(&cell, column_width(table, i), true, out);
    }
    for (const struct play_event *event = play->events.items; event < play->events.items + play->events.count;
         event++) {
        if (!add_step(play, event, &cell)) {
            continue;
        }
        text_add(out, "\n");
        add_padded(&cell, table->step_width, false, out);
        for (size_t i = first; i < end; i++) {
            const struct play_stamps *stamps = find_cell(table, event, i);
            if (stamps != NULL) {
                text_add(&cell, "%" PRId64 " %*" PRId64, stamps->read, table->number_width, stamps->write);
            } else {
                text_add(&cell, "- %*s", table->number_width, "-");
            }
            add_padded(&cell, column_width(table, i), true, out);
        }
    }
    text_add(out, "\n\n");
}

static void add_stamps(const struct play *play, size_t width, struct text *out) {
    int64_t largest = play->timestamps.items[play->timestamps.count - 1].value;
    struct stamp_table table = {.play = play, .number_width = snprintf(NULL, 0, "%4" PRId64, largest)};
    SCOPED_TEXT(cell);
    for (size_t i = 0; i < play->stamps.count; i++) {
        add_column(&table, &play->stamps.items[i]);
    }
    for (size_t i = 0; i < play->events.count; i++) {
        text_clear(&cell);
        int used = add_step(play, &play->events.items[i], &cell) ? (int)terminal_text_width(text_string(&cell)) : 0;
        table.step_width = used > table.step_width ? used : table.step_width;
    }
    for (size_t first = 0, end = 0; first < table.columns.count; first = end) { /* a wide table is split */
        int used = table.step_width + column_width(&table, end++);
        while (end < table.columns.count && (used += column_width(&table, end)) <= TABLE_WIDTH_MAX &&
               (size_t)used <= width) {
            end++;
        }
        add_panel(&table, first, end, out);
    }
    vector_free(&table.columns);
}

/* Most exercises assume that T1 is older than T2. */
static void add_advice(const struct play *play, struct text *out) {
    const int64_t *txns = play->schedule->txns;
    for (size_t i = 1; i < play->schedule->txn_count && play->schedule->timestamps == NULL; i++) {
        if (txns[i - 1] > txns[i]) {
            text_add(out,
                     ". T%" PRId64 " is older than T%" PRId64 ", because it begins first. To choose the timestamps, "
                     "begin the schedule with `ts T1=1 T2=2 ...'",
                     txns[i - 1], txns[i]);
            return;
        }
    }
}

/* An exercise without commits seldom expects a wait. The wait lasts until the added commits, and reorders steps. */
static void add_wait_advice(const struct play *play, struct text *out) {
    for (size_t i = 0; i < play->events.count && play->step_count > play->written_count; i++) {
        if (play->events.items[i].kind == PLAY_WAITS) {
            text_add(out, ". ");
            play_add_op(play, play->events.items[i].step, out);
            text_add(out, " waits for a commit, which textbooks often omit. To avoid the wait, %s",
                     play->algorithm->options != NULL && option_find(play->algorithm->options, "strict") != NULL
                         ? "add --set strict=no"
                         : "write the commit before it");
            return;
        }
    }
}

void play_display_add_table(const struct play *play, size_t width, struct text *out) {
    const struct display *display = play->algorithm->display;
    SCOPED_TEXT(line);
    if (play->timestamps.count > 0) {
        text_add(&line, "%-*s", LABEL_WIDTH, "timestamps:");
        (void)add_timestamps(play, SIZE_MAX, &line);
        add_advice(play, &line);
        if (play->stamps.count > 0) {
            add_wait_advice(play, &line);
        }
        text_add(&line, play->stamps.count > 0 ? "\n\n" : "\n");
    } else if (play->schedule->timestamps != NULL && (display == NULL || display->timestamp == DISPLAY_NO_TIMESTAMP)) {
        text_add(&line, "%-*s%s ignores the given timestamps\n", LABEL_WIDTH, "timestamps:", play->algorithm->name);
    } else if (play->is_too_large_to_display) {
        text_add(&line, "%-*sthe algorithm's state is shown only for up to %d steps and %d rows\n", LABEL_WIDTH,
                 "note:", PLAY_DISPLAY_STEPS_MAX, PLAY_DISPLAY_ROWS_MAX);
    }
    terminal_add_wrapped(out, text_string(&line), LABEL_WIDTH, width);
    if (play->stamps.count > 0) {
        add_stamps(play, width, out);
    }
}

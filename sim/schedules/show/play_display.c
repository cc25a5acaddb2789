/* play_display.c - shows the timestamps of a play, and R-TS and W-TS after each event. A version is named by its row
 * and its W-TS: A@150. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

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
        if (timestamp->event > event) {
            continue;
        }

        if (count > 0) {
            text_add(out, ", ");
        }
        text_add(out, "TS(T%" PRId64 ")=%" PRId64, play->schedule->txns[timestamp->txn], timestamp->value);
        if (timestamp->restarts) {
            text_add(out, " (restart)");
        }
        count++;
    }
    return count > 0;
}

void play_display_add_state(const struct play *play, size_t index, struct text *out) {
    const struct play_event *event = &play->events.items[index];
    if (add_timestamps(play, index, out)) {
        text_add(out, "\n");
    }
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
    if (event->outcome == PLAY_ABORT) {
        text_add(out, " aborts");
    }
    return true;
}

/* In columns of the terminal, which printf cannot count. */
static int width_of(const struct text *cell) { return (int)terminal_text_width(text_string(cell)); }

static void add_right_aligned(const struct text *cell, int width, struct text *out) {
    text_add(out, "%*s%s", width - width_of(cell), "", text_string(cell));
}

static int column_width(const struct stamp_table *table, size_t column) {
    SCOPED_TEXT(name);
    add_name(table->play, &table->columns.items[column], &name);
    int name_width = width_of(&name);
    int numbers_width = 2 * table->number_width + 1;
    return GAP + MAX(name_width, numbers_width);
}

/* Each name is centred above its "R-TS W-TS". */
static void add_titles(const struct stamp_table *table, size_t first, size_t end, struct text *out) {
    text_add(out, "%*s", table->step_width, "");
    for (size_t i = first; i < end; i++) {
        SCOPED_TEXT(name);
        add_name(table->play, &table->columns.items[i], &name);
        int width = column_width(table, i);
        int right_margin = (width - GAP - width_of(&name)) / 2;
        add_right_aligned(&name, width - right_margin, out);
        if (i + 1 < end) {
            text_add(out, "%*s", right_margin, "");
        }
    }

    SCOPED_TEXT(title);
    text_add(&title, "R-TS %*s", table->number_width, "W-TS");
    text_add(out, "\n%-*s", table->step_width, "step");
    for (size_t i = first; i < end; i++) {
        add_right_aligned(&title, column_width(table, i), out);
    }
}

static void add_cell(const struct stamp_table *table, const struct play_event *event, size_t column, struct text *out) {
    SCOPED_TEXT(cell);
    const struct play_stamps *stamps = find_cell(table, event, column);
    if (stamps != NULL) {
        text_add(&cell, "%" PRId64 " %*" PRId64, stamps->read, table->number_width, stamps->write);
    } else {
        text_add(&cell, "- %*s", table->number_width, "-");
    }
    add_right_aligned(&cell, column_width(table, column), out);
}

/* Adds the columns from `first` up to `end`. */
static void add_panel(const struct stamp_table *table, size_t first, size_t end, struct text *out) {
    add_titles(table, first, end, out);
    for (size_t i = 0; i < table->play->events.count; i++) {
        const struct play_event *event = &table->play->events.items[i];
        SCOPED_TEXT(step);
        if (!add_step(table->play, event, &step)) {
            continue;
        }

        text_add(out, "\n%s%*s", text_string(&step), table->step_width - width_of(&step), "");
        for (size_t column = first; column < end; column++) {
            add_cell(table, event, column, out);
        }
    }
    text_add(out, "\n\n");
}

/* A wide table is split into panels. Each has as many columns as fit `width`, but at least one. */
static size_t panel_end(const struct stamp_table *table, size_t first, size_t width) {
    int used = table->step_width + column_width(table, first);
    for (size_t end = first + 1; end < table->columns.count; end++) {
        used += column_width(table, end);
        if (used > TABLE_WIDTH_MAX || (size_t)used > width) {
            return end;
        }
    }
    return table->columns.count;
}

static void add_stamps(const struct play *play, size_t line_width, struct text *out) {
    /* The timestamps are sorted. A column of numbers is at least as wide as its title, "W-TS". */
    int64_t largest = play->timestamps.items[play->timestamps.count - 1].value;
    struct stamp_table table = {.play = play, .number_width = snprintf(NULL, 0, "%4" PRId64, largest)};
    for (size_t i = 0; i < play->stamps.count; i++) {
        add_column(&table, &play->stamps.items[i]);
    }
    for (size_t i = 0; i < play->events.count; i++) {
        SCOPED_TEXT(step);
        if (add_step(play, &play->events.items[i], &step)) {
            int step_width = width_of(&step);
            table.step_width = MAX(table.step_width, step_width);
        }
    }

    /* A table that is wider than the line is split into several panels. */
    size_t first = 0;
    while (first < table.columns.count) {
        size_t end = panel_end(&table, first, line_width);
        add_panel(&table, first, end, out);
        first = end;
    }
    vector_free(&table.columns);
}

/* Most exercises assume that T1 is older than T2. */
static void add_advice(const struct play *play, struct text *out) {
    if (play->schedule->timestamps != NULL) {
        return;
    }

    const int64_t *txns = play->schedule->txns;
    for (size_t i = 1; i < play->schedule->txn_count; i++) {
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
    bool has_added_commits = play->step_count > play->written_count;
    if (!has_added_commits) {
        return;
    }

    const struct option_table *options = play->algorithm->options;
    bool has_strict_option = options != NULL && option_find(options, "strict") != NULL;
    for (size_t i = 0; i < play->events.count; i++) {
        if (play->events.items[i].kind == PLAY_WAITS) {
            text_add(out, ". ");
            play_add_op(play, play->events.items[i].step, out);
            text_add(out, " waits for a commit, which textbooks often omit. To avoid the wait, %s",
                     has_strict_option ? "add --set strict=no" : "write the commit before it");
            return;
        }
    }
}

void play_display_add_table(const struct play *play, size_t width, struct text *out) {
    const struct display *display = play->algorithm->display;
    bool has_row_stamps = play->stamps.count > 0; /* R-TS and W-TS */
    bool uses_timestamps = display != NULL && display->timestamp != DISPLAY_NO_TIMESTAMP;

    SCOPED_TEXT(line);
    if (play->timestamps.count > 0) {
        text_add(&line, "%-*s", LABEL_WIDTH, "timestamps:");
        (void)add_timestamps(play, SIZE_MAX, &line); /* those of all events */
        add_advice(play, &line);
        if (has_row_stamps) {
            add_wait_advice(play, &line);
        }
        text_add(&line, has_row_stamps ? "\n\n" : "\n");
    } else if (play->schedule->timestamps != NULL && !uses_timestamps) {
        text_add(&line, "%-*s%s ignores the given timestamps\n", LABEL_WIDTH, "timestamps:", play->algorithm->name);
    } else if (play->is_too_large_to_display) {
        text_add(&line, "%-*sthe algorithm's state is shown only for up to %d steps and %d rows\n", LABEL_WIDTH,
                 "note:", PLAY_DISPLAY_STEPS_MAX, PLAY_DISPLAY_ROWS_MAX);
    }

    terminal_add_wrapped(out, text_string(&line), LABEL_WIDTH, width);
    if (has_row_stamps) {
        add_stamps(play, width, out);
    }
}

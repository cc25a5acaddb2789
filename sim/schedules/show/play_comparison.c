/* play_comparison.c - one schedule under several algorithms, side by side. */
#include <inttypes.h>
#include <string.h>

#include "sim/core/base/text/terminal.h"
#include "sim/core/cc/cc.h"
#include "sim/schedules/show/play.h"
#include "sim/schedules/show/play_columns.h"

/* Adds how the last attempt of the transaction ended. */
static void add_ending(const struct play *play, uint32_t txn, struct text *out) {
    const struct play_end *end = NULL;
    uint32_t reason = REASON_NONE;
    for (size_t i = 0; i < play->ends.count; i++) {
        if (play->ends.items[i].txn == txn) {
            end = &play->ends.items[i];
        }
    }
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        if (event->txn == txn && event->outcome == PLAY_ABORT) {
            reason = event->reason;
        }
    }

    text_add(out, "%s", end != NULL ? play_end_names[end->kind] : "unfinished");
    if (end != NULL && end->kind == PLAY_ABORTED) {
        text_add(out, " (%s)", reason_texts[reason].name);
    }
}

static void add_waits(const struct play *play, struct text *out) {
    size_t waits = 0;
    for (size_t i = 0; i < play->step_count; i++) {
        if (play->steps[i].waited) {
            waits++;
        }
    }
    for (size_t i = 0; i < play->events.count; i++) { /* a step that wounds all its blockers is not shown as waiting */
        const struct play_event *event = &play->events.items[i];
        if (!event->undone && event->wounds.count > 0 && event->waits_for.count == 0) {
            waits--;
        }
    }
    text_add(out, "%zu", waits);
}

/* Names the algorithms whose line is only one of the possible outcomes. The plays above the table give both. */
static void add_chances(const struct play *plays, size_t count, struct text *out) {
    for (enum play_chance chance = 0; chance < PLAY_CHANCES; chance++) {
        SCOPED_TEXT(line);
        for (size_t i = 0; i < count; i++) {
            if (plays[i].depends_on[chance].length > 0) {
                text_add(&line, "%s%s", line.length > 0 ? ", " : "", plays[i].algorithm->name);
            }
        }

        if (line.length > 0) {
            SCOPED_TEXT(sentence);
            text_add(&sentence, "depends on:      %s, under %s (see above)\n", play_chance_titles[chance],
                     text_string(&line));
            terminal_add_wrapped(out, text_string(&sentence), 4, terminal_width(stdout));
        }
    }
}

void play_comparison(const struct play *plays, size_t count, struct text *out) {
    const struct schedule *schedule = plays[0].schedule;
    size_t first_txn_column = 1;
    size_t waits_column = first_txn_column + schedule->txn_count;
    size_t final_column = waits_column + 1;
    size_t serial_column = final_column + 1;
    size_t columns = serial_column + 1;
    size_t rows = 1 + count; /* the titles, then the plays */
    size_t cell_count = columns * rows;
    struct text *cells = mem_new(cell_count, sizeof *cells);

    text_add(&cells[0], "algorithm");
    for (size_t i = 0; i < schedule->txn_count; i++) {
        text_add(&cells[first_txn_column + i], "T%" PRId64, schedule->txns[i]);
    }
    text_add(&cells[waits_column], "waits");
    text_add(&cells[final_column], "final state");
    text_add(&cells[serial_column], "serializable");

    for (size_t i = 0; i < count; i++) {
        struct text *row = &cells[(i + 1) * columns];
        text_add(&row[0], "%s", plays[i].algorithm->name);
        for (uint32_t k = 0; k < schedule->txn_count; k++) {
            add_ending(&plays[i], k, &row[first_txn_column + k]);
        }
        add_waits(&plays[i], &row[waits_column]);
        play_add_final(&plays[i], &row[final_column]);
        play_add_serial(&plays[i], &row[serial_column]);
    }

    play_columns_add_grid(cells, rows, columns, out);
    add_chances(plays, count, out);
    for (size_t i = 0; i < cell_count; i++) {
        text_free(&cells[i]);
    }
    mem_free(cells);
}

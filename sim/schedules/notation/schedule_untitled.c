/* schedule_untitled.c - recognises a table whose time runs across, but whose lines lack titles:
 *
 *     r1(A)         w1(A)
 *            w2(A)
 *
 * Read as lists, these lines would give another order of steps, or several schedules. They differ from lists in that
 * each step has a place of its own. A place is the index of a cell, or a position on the screen if blanks align the
 * cells. Lines with one step each remain a list. */
#include "sim/schedules/notation/schedule_cells.h"

#include <sys/param.h>

enum { PLACES_MAX = 4096, WORD_BITS = 64 };

struct untitled_table {
    uint64_t taken[PLACES_MAX / WORD_BITS];
    size_t until;      /* the end of the rightmost place that is taken */
    bool has_long_row; /* a line has several steps */
    bool is_no_list;   /* a line does not continue the lines above it from left to right */
};

/* Returns false if a place is already taken. */
static bool take_places(struct untitled_table *table, size_t from, size_t until) {
    for (size_t place = from; place < until && place < PLACES_MAX; place++) {
        uint64_t bit = UINT64_C(1) << place % WORD_BITS;
        if ((table->taken[place / WORD_BITS] & bit) != 0) {
            return false;
        }
        table->taken[place / WORD_BITS] |= bit;
    }
    table->is_no_list |= from < table->until;
    table->until = MAX(table->until, until);
    return true;
}

/* Marks the places that the line's cells occupy. A place is the index of a cell, or a column of the screen if blanks
 * align the cells. Returns false if the line has no step, or if an earlier line occupies one of its places. */
static bool add_line(struct untitled_table *table, const struct schedule_line *line, char delimiter) {
    bool is_indented = schedule_blank(*line->start) || *line->start == '&';
    /* In a plain list of steps, a continuation line is indented. */
    bool follows_other_line = table->until > 0;
    if (follows_other_line && !is_indented) {
        table->is_no_list = true;
    }

    size_t steps = 0, index = 0;
    const char *measured = line->start;
    size_t position = 0; /* of `measured` on the screen */

    for (const char *at = line->start, *end; at < line->end && index < PLACES_MAX; at = end + 1, index++) {
        end = cell_end(at, line->end, delimiter);
        struct cell cell = cell_trimmed(at, end);
        if (schedule_is_empty_or_rule(cell.at, cell.end) || cell_txn(cell) != SCHEDULE_NO_TXN) {
            continue;
        }

        size_t from = index, until = index + 1;
        if (delimiter == ' ') {
            from = cell_advance(position, measured, cell.at);
            until = cell_advance(from, cell.at, cell.end);
            position = until;
            measured = cell.end;
        }

        if (from >= PLACES_MAX) {
            break;
        }
        if (!take_places(table, from, until)) {
            return false;
        }
        if (cell_is_step(cell)) {
            steps++;
        }
    }

    table->has_long_row |= steps > 1;
    return steps > 0;
}

/* Whether both lines have the same indentation before a word that is no title. Their first cells then share a place. */
static bool begin_alike(const char *above, const char *below) {
    for (; *above == *below && schedule_blank(*above); above++) {
        below++;
    }
    return schedule_letter(*above) && schedule_letter(*below) && !schedule_one_of(*above, "tT") &&
           !schedule_one_of(*below, "tT");
}

bool schedule_is_untitled_table(struct schedule_line line) {
    struct schedule_line second = line;
    if (!schedule_next_content(&second) || begin_alike(line.start, second.start)) {
        return false;
    }

    for (const char *delimiter = CELL_DELIMITERS; *delimiter != '\0'; delimiter++) {
        struct untitled_table table = {0};
        struct schedule_line next = line;
        while (add_line(&table, &next, *delimiter)) {
            if (table.has_long_row && table.is_no_list) {
                return true;
            }
            if (!schedule_next_content(&next)) {
                break;
            }
        }
    }
    return false;
}

/* schedule_cells.c - splits the lines of a table into cells, and classifies the cells. */
#include "sim/schedules/notation/schedule_cells.h"

#include <string.h>

#include "sim/core/base/text/encoding.h"

enum { TAB_WIDTH = 8 };

bool cell_has_bracket(struct cell cell) {
    size_t length = (size_t)(cell.end - cell.at);
    return memchr(cell.at, '(', length) != NULL || memchr(cell.at, '[', length) != NULL;
}

struct cell cell_trimmed(const char *at, const char *end) {
    static const char padding[] = " \t\r\"*`$";
    while (at < end && schedule_one_of(*at, padding)) {
        at++;
    }
    while (at < end && schedule_one_of(end[-1], padding)) {
        end--;
    }
    return (struct cell){at, end};
}

static bool at_delimiter(const char *at, const char *end, char delimiter) {
    if (delimiter != ' ') {
        return *at == delimiter;
    }
    bool has_two_blanks = *at == ' ' && end - at > 1 && schedule_blank(at[1]);
    return *at == '\t' || has_two_blanks;
}

const char *cell_end(const char *at, const char *end, char delimiter) {
    bool quoted = false, bracketed = false;
    for (; at < end; at++) {
        if (*at == '"') {
            quoted = !quoted;
        } else if (schedule_one_of(*at, "([")) {
            bracketed = true;
        } else if (schedule_one_of(*at, ")]")) {
            bracketed = false;
        }

        if (!quoted && !bracketed && at_delimiter(at, end, delimiter)) {
            break;
        }
    }
    return at;
}

size_t cell_advance(size_t position, const char *at, const char *end) {
    for (; at < end; at++) {
        if (*at == '\t') {
            position += TAB_WIDTH - position % TAB_WIDTH;
        } else if (!encoding_is_continuation(*at)) {
            position++;
        }
    }
    return position;
}

bool schedule_is_empty_or_rule(const char *at, const char *end) {
    while (at < end && schedule_one_of(*at, "-=+|:_`,;&.\"$ \t\r")) {
        at++;
    }
    return at == end;
}

int64_t cell_txn(struct cell cell) {
    int64_t txn;
    bool named = schedule_take_txn(&cell.at, cell.end, &txn);
    while (cell.at < cell.end && schedule_one_of(*cell.at, ":*$ ")) {
        cell.at++;
    }
    return named && cell.at == cell.end ? txn : SCHEDULE_NO_TXN;
}

bool cell_is_time(struct cell cell, int64_t *time) {
    const char *at = cell.at;
    if (schedule_begins_with(at, cell.end, "tT")) {
        at++;
        if (schedule_begins_with(at, cell.end, "=")) {
            at++;
        }
    }
    if (!schedule_take_number(&at, cell.end, time)) {
        return false;
    }

    for (; at < cell.end && schedule_one_of(*at, "0123456789.):"); at++) {
        if (schedule_digit(*at)) {
            *time = CELL_CLOCK_TIME;
        }
    }
    return at == cell.end;
}

static bool is_among(struct cell cell, const char *const *words) {
    const char *end = cell.at;
    while (end < cell.end && schedule_letter(*end)) {
        end++;
    }
    while (*words != NULL && !schedule_word_is(cell.at, end, *words)) {
        words++;
    }
    return *words != NULL;
}

bool cell_names_time(struct cell cell) {
    static const char *const words[] = {"time", "step", "tick", "clock", NULL};
    return is_among(cell, words) || schedule_word_is(cell.at, cell.end, "t");
}

bool cell_names_remarks(struct cell cell) {
    static const char *const words[] = {"note",    "notes",       "comment",     "comments", "remark",
                                        "remarks", "explanation", "description", NULL};
    return is_among(cell, words);
}

bool cell_is_step(struct cell cell) {
    struct schedule_head head = schedule_read_head(cell.at, cell.end, SCHEDULE_TXN_UNKNOWN);
    if (head.letter == 0) {
        return false;
    }

    bool has_bare_row = cell.end - schedule_after_blanks(head.end, cell.end) == 1 && schedule_letter(cell.end[-1]);
    return cell_has_bracket(cell) || has_bare_row || schedule_after_separators(head.end, cell.end) == cell.end;
}

bool cell_may_hold_step(struct cell cell) {
    for (const char *at = cell.at; at < cell.end; at++) {
        if (!schedule_begins_word(cell.at, at)) {
            continue;
        }

        struct schedule_head head = schedule_read_head(at, cell.end, SCHEDULE_TXN_UNKNOWN);
        const char *next = schedule_after_blanks(head.end, cell.end);
        bool has_rows = next < cell.end && schedule_one_of(*next, "([");
        bool is_word = head.word_end - head.word > 2 && head.letter != SCHEDULE_LOCKING && head.letter != 'v';
        bool ends = schedule_one_of(head.letter, "ca") && head.number != SCHEDULE_NO_TXN && !schedule_upper(*at);
        if (head.letter != 0 && (has_rows || is_word || ends)) {
            return true;
        }
    }
    return cell_is_step(cell) || cell_txn(cell) != SCHEDULE_NO_TXN;
}

bool cell_read_steps(struct schedule_parser *parser, struct cell cell, int64_t txn) {
    size_t before = parser->steps.count + parser->book->mistake_count;
    const char *line_end = parser->end;
    parser->at = cell.at;
    parser->end = cell.end;
    parser->implied_txn = txn;
    parser->in_cell = true;
    schedule_read_steps(parser);
    parser->in_cell = false;
    parser->end = line_end;
    return parser->steps.count + parser->book->mistake_count > before;
}

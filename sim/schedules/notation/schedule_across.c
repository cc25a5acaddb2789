/* schedule_across.c - schedules written as a table with one line per transaction. Time runs to the right.
 *
 * The order of the steps is known only after the last line, so the whole table is collected first. A step's time is
 * the index of its cell, or its position on the screen if blanks align the cells. A line of times above the table is
 * optional. Steps at the same time run from top to bottom.
 *
 * Two other forms look similar, and keep their meaning:
 * - A list with one step on each line (`T1: R(A)`). Without a line of times, a table needs an empty cell before a step.
 * - A table whose time runs down, with the times t1 and t2 in its first column. Lower case marks the times. If the case
 *   does not decide, time runs in the direction that gives each step a time of its own. */
#include "sim/schedules/notation/schedule_cells.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/sort.h"

struct across_cell {
    struct cell cell;
    struct schedule_line line;
    int64_t txn;
    size_t from, until; /* the cell's time */
};

struct across_times {
    size_t count;
    int64_t first, last;
    bool present, unordered;
    bool has_corner; /* a title or an empty cell precedes the first time */
    char letter;     /* the t or T before the numbers, or 0 */
};

struct across_table {
    char delimiter;
    struct across_times times;
    VECTOR(struct across_cell) cells;
    struct names txns;
    struct schedule_line last; /* the table's last line */
    char letter;               /* the t or T of a title such as T1, or 0 for a longer title */
    size_t rows;
    bool has_gap;      /* a step follows an empty cell */
    bool has_long_row; /* a line has several steps */
    bool has_idle_row; /* a line has no step */
    bool repeats;      /* a transaction has several lines */
    bool misfit;       /* the lines are no table with this delimiter */
};

/* --- the line of times --- */

static bool is_arrow(struct cell cell) {
    return schedule_is_empty_or_rule(cell.at, cell.end) ||
           schedule_after_separators(cell.at + strspn(cell.at, "-="), cell.end) >= cell.end ||
           schedule_after_separators(cell.at, cell.end) == cell.end;
}

/* Returns the t or T of a time such as t3, or 0. */
static char letter_of_time(struct cell time) {
    if (!schedule_letter(*time.at)) {
        return 0;
    }
    return *time.at;
}

static void add_time(struct across_times *times, struct cell word, int64_t time) {
    if (times->count == 0) {
        times->first = time;
    } else if (time != CELL_CLOCK_TIME && time <= times->last) {
        times->unordered = true;
    }
    times->count++;
    times->last = time;
    times->letter = letter_of_time(word);
}

/* Reads a heading such as `Time | t1 | t2`. The result is not `present` if the line is none. Any delimiter separates
 * the words, because only the order of the times matters. */
static struct across_times read_times(const struct schedule_line *line) {
    const struct across_times none = {0};
    struct across_times times = {0};
    bool names_time = false;
    const char *first_cell = *line->start == '|' ? line->start + 1 : line->start;

    for (const char *at = line->start, *end; at < line->end; at = end + 1) {
        end = schedule_find_any(at, line->end, CELL_DELIMITERS "/\\");
        struct cell word = cell_trimmed(at, end);
        int64_t time;
        if (cell_is_time(word, &time)) {
            if (times.count == 0) {
                times.has_corner = at > first_cell; /* a title or an empty cell precedes the times */
            }
            add_time(&times, word, time);
        } else if (cell_names_time(word)) {
            names_time = true;
        } else if (!is_arrow(word)) {
            /* Other words may only form a title before the times. */
            bool assigns = schedule_find_any(word.at, word.end, "=") < word.end;
            if (times.count > 0 || assigns || cell_may_hold_step(word)) {
                return none;
            }
        }
    }

    bool has_only_title = names_time && times.count == 0;
    times.present = times.count >= 2 || has_only_title;
    return times.present ? times : none;
}

/* --- the lines of the transactions --- */

/* In an aligned line, the title is the transaction at `at`. A colon or a bar may follow it. */
static struct cell aligned_title(const char *at, const char *line_end, const char **rest) {
    const char *start = cell_trimmed(at, line_end).at;
    struct cell title = {start, start};
    int64_t txn;
    (void)schedule_take_txn(&title.end, line_end, &txn);

    const char *next = title.end;
    while (schedule_begins_with(next, line_end, "*$`")) {
        next++;
    }
    const char *mark = schedule_after_blanks(next, line_end);
    *rest = schedule_begins_with(mark, line_end, ":|") ? mark + 1 : next;
    return title;
}

/* Returns the first cell of the line. *rest is the start of the next cell. */
static struct cell title_of(const struct schedule_line *line, char delimiter, const char **rest) {
    bool aligned = delimiter == ' ';
    char border = (char)(aligned ? '|' : delimiter);
    const char *at = line->start;
    while (at < line->end && (schedule_blank(*at) || *at == border)) {
        at++;
    }
    if (aligned) {
        return aligned_title(at, line->end, rest);
    }

    const char *end = cell_end(at, line->end, delimiter);
    *rest = end + 1;
    bool has_delimiter = end < line->end;
    return cell_trimmed(at, has_delimiter ? end : at);
}

/* Skips the blanks and the marks for empty cells in an aligned line. */
static const char *after_filler(const char *at, const char *end) {
    while (at < end && (schedule_blank(*at) || schedule_one_of(*at, "-_."))) {
        at++;
    }
    return at;
}

/* Returns the end of a cell in a table that is aligned with blanks. A tab or two blanks end the cell. A single blank
 * ends it only after `)`, or before a mark for an empty cell. */
static const char *aligned_end(const char *at, const char *line_end) {
    const char *end = at;
    bool in_expression = false;
    for (; end < line_end; end++) {
        /* As in brackets, a single blank does not end the cell in an assignment such as `A = A + 1`. */
        if (schedule_one_of(*end, "([=")) {
            in_expression = true;
        } else if (schedule_one_of(*end, ")]")) {
            in_expression = false;
        }
        if (!schedule_blank(*end)) {
            continue;
        }

        bool is_wide_gap = *end == '\t' || schedule_blank(end[1]);
        if (is_wide_gap) {
            break;
        }
        if (in_expression) {
            continue;
        }
        bool precedes_empty_mark = after_filler(end, line_end) > end + 1;
        if (end[-1] == ')' || precedes_empty_mark) {
            break;
        }
    }
    return end;
}

/* Whether the cell shows that the lines are no table with this delimiter. */
static bool is_misfit(const struct across_table *table, struct cell cell, int64_t txn) {
    bool has_inner_gap = cell_end(cell.at, cell.end, ' ') < cell.end;
    if (has_inner_gap && !schedule_one_of(table->delimiter, " &")) {
        return true;
    }

    int64_t prefix = schedule_read_head(cell.at, cell.end, SCHEDULE_TXN_IMPLIED).prefix;
    bool names_other_txn = prefix != SCHEDULE_NO_TXN && prefix != txn;
    return names_other_txn && !table->times.present;
}

/* Adds the cells of a transaction's line. They begin at `at`, behind its title. */
static void add_row(struct across_table *table, const struct schedule_line *line, int64_t txn, const char *at) {
    const bool aligned = table->delimiter == ' ';
    const char *measured = line->start;
    size_t position = 0; /* of `measured` on the screen */
    size_t filled_cells = 0;

    for (size_t index = 0; at < line->end; index++) {
        const char *start, *end;
        bool follows_gap;
        if (aligned) {
            start = after_filler(at, line->end);
            end = aligned_end(start, line->end);
            follows_gap = start - at > 1 || *at == '\t';
            at = end;
        } else {
            start = at;
            end = cell_end(start, line->end, table->delimiter);
            follows_gap = index > filled_cells; /* an earlier cell was empty */
            at = end + 1;
        }

        struct cell cell = cell_trimmed(start, end);
        if (schedule_is_empty_or_rule(cell.at, cell.end)) {
            continue;
        }
        if (*cell.at == ':') { /* as in LaTeX's `T_1 &: r(x)` */
            cell.at++;
        }

        /* `from` and `until` give the cell's time: its index, or its columns on the screen if the cells are
         * aligned. */
        struct across_cell item = {.cell = cell, .line = *line, .txn = txn, .from = index, .until = index + 1};
        if (aligned) {
            item.from = cell_advance(position, measured, start);
            item.until = cell_advance(item.from, start, end);
            position = item.until;
            measured = end;
        }
        vector_push(&table->cells, item);
        filled_cells++;
        table->misfit |= is_misfit(table, cell, txn);
        table->has_gap |= follows_gap;
    }

    table->has_long_row |= filled_cells > 1;
    table->has_idle_row |= filled_cells == 0;
}

/* Whether the line is that of the lock manager, or has a title such as `Notes` or `A`, and no cell that could be a step. */
static bool is_remark(const struct schedule_line *line, char delimiter) {
    const char *at;
    struct cell title = title_of(line, delimiter, &at);
    struct cell first_cell = cell_trimmed(title.at, cell_end(title.at, line->end, delimiter));
    if (cell_names_lock_manager(first_cell)) {
        return true;
    }

    if (delimiter == ' ' || title.at >= title.end || cell_names_time(title)) {
        return false;
    }
    const char *signs = cell_may_hold_step(title) ? "" : " ./?:"; /* as in `Lock table:` */
    for (const char *letter = title.at; letter < title.end; letter++) {
        if (!schedule_letter(*letter) && !schedule_one_of(*letter, signs)) {
            return false;
        }
    }

    /* The title A or C could also mean abort or commit. A number in the line shows that it names an item. */
    bool has_value = false;
    for (const char *end; at < line->end; at = end + 1) {
        end = cell_end(at, line->end, delimiter);
        struct cell cell = cell_trimmed(at, end);
        bool has_step = cell_names_remarks(title) ? cell_is_step(cell) : cell_may_hold_step(cell);
        if (has_step) {
            return false;
        }
        has_value |= cell.at < cell.end && schedule_digit(*cell.at);
    }
    return has_value || !cell_may_hold_step(title);
}

/* Collects the lines from `line` on. After an empty line or a rule, a repeated title begins another table. */
static void collect(struct across_table *table, struct schedule_line line) {
    bool after_rule = false;
    do {
        const char *rest;
        struct cell title = title_of(&line, table->delimiter, &rest);
        int64_t txn = cell_txn(title);
        if (txn == SCHEDULE_NO_TXN) {
            after_rule = schedule_is_empty_or_rule(line.start, line.end);
            if (after_rule) {
                continue;
            }
            if (table->rows == 0 || !is_remark(&line, table->delimiter)) {
                return;
            }
            table->last = line;
            continue;
        }

        size_t known = table->txns.count;
        uint32_t number = names_add(&table->txns, title.at, (size_t)(title.end - title.at));
        bool is_repeated_title = number < known;
        if (is_repeated_title) {
            table->repeats = true;
            if (after_rule && table->has_long_row) {
                return;
            }
        }

        /* Keep the T or t of a title such as T1. A title such as `Txn 1` has no such letter. */
        bool is_long_title = schedule_letter(title.at[1]);
        table->letter = (char)(is_long_title ? 0 : *title.at);
        table->last = line;
        table->rows++;
        add_row(table, &line, txn, rest);
        after_rule = false;
    } while (schedule_next_line(&line));
}

static int by_time(const void *a, const void *b) {
    const struct across_cell *left = a, *right = b;
    return (left->from > right->from) - (left->from < right->from);
}

/* Returns a cell that has the time of the cell before it, or NULL. */
static const struct across_cell *find_clash(const struct across_table *table) {
    for (size_t i = 1; i < table->cells.count; i++) {
        if (table->cells.items[i].from < table->cells.items[i - 1].until) {
            return &table->cells.items[i];
        }
    }
    return NULL;
}

static int by_line(const void *a, const void *b) {
    const struct across_cell *left = a, *right = b;
    return (left->line.start > right->line.start) - (left->line.start < right->line.start);
}

/* Sorts the cells of each column from top to bottom. Aligned cells form a column if they all overlap. Returns a cell
 * that overlaps only some cells of a column, or NULL. */
static const struct across_cell *sort_columns(struct across_table *table) {
    struct across_cell *cells = table->cells.items;
    for (size_t first = 0, end; first < table->cells.count; first = end) {
        size_t until_min = cells[first].until;
        size_t until_max = until_min;
        for (end = first + 1; end < table->cells.count && cells[end].from < until_max; end++) {
            if (cells[end].from >= until_min) {
                return &cells[end];
            }
            until_min = MIN(until_min, cells[end].until);
            until_max = MAX(until_max, cells[end].until);
        }
        sort_stable(&cells[first], end - first, sizeof *cells, by_line);
    }
    return NULL;
}

/* Whether a step stands in an earlier line than the step before it. */
static bool goes_upwards(const struct across_table *table) {
    for (size_t i = 1; i < table->cells.count; i++) {
        if (table->cells.items[i].line.start < table->cells.items[i - 1].line.start) {
            return true;
        }
    }
    return false;
}

/* --- the decision --- */

/* Whether the line of times could also be the titles of transactions, and the titles could be times. */
static bool is_symmetric(const struct across_table *table) {
    return table->times.letter != 0 && table->times.letter == table->letter;
}

/* Whether both directions give the same schedule: each transaction has one step, at the time with its number. */
static bool is_diagonal(const struct across_table *table) {
    for (size_t i = 0; i < table->cells.count; i++) {
        if (table->cells.items[i].txn != table->times.first + (int64_t)i) {
            return false;
        }
    }
    return table->cells.count == table->times.count && !table->times.unordered;
}

/* Whether the titles t1 and t2 could be the times of a table that lacks the titles of its transactions. */
static bool titles_may_be_times(const struct across_table *table) {
    return table->letter == 't' && table->times.count == 0 && !table->has_long_row && !table->repeats;
}

/* Whether steps in the form of a list stand directly above or below the table's lines. */
static bool adjoins_list(const struct schedule_parser *parser, const struct across_table *table) {
    if (parser->open && !parser->is_across_table) {
        return true;
    }
    struct schedule_line next = table->last;
    if (!schedule_next_content(&next)) {
        return false;
    }
    return schedule_begins_step(schedule_after_blanks(next.start, next.end), next.end);
}

/* Whether lines such as `T1: r(x)`, with no line of times above them, are a table whose time runs from left to right.
 * A long row has several steps, a gap is an empty cell before a step, and a clash is two steps in one column. */
static bool is_across_without_times(const struct schedule_parser *parser, const struct across_table *table) {
    if (table->rows < 2 || schedule_in_column_table(parser)) {
        return false;
    }

    bool has_drawn_columns = schedule_one_of(table->delimiter, "|&");
    if (table->has_long_row) {
        return has_drawn_columns || table->has_gap;
    }
    if (has_drawn_columns && table->has_gap) {
        return true;
    }

    /* No line has several steps, so the lines could also be a list. */
    const struct across_cell *first = &table->cells.items[0];
    const struct across_cell *last = &table->cells.items[table->cells.count - 1];
    bool has_several_columns = first->until <= last->from;
    if (titles_may_be_times(table) && has_several_columns) {
        return true;
    }
    if (!table->has_gap || table->repeats) {
        return false;
    }
    return !adjoins_list(parser, table) && find_clash(table) == NULL;
}

/* Whether the collected lines are a table whose time runs from left to right. */
static bool is_across(const struct schedule_parser *parser, const struct across_table *table) {
    /* With T1 T2 above the table and t1 t2 at its left, the columns are the transactions. */
    bool runs_down = table->times.letter == 'T' && table->letter == 't';
    if (table->misfit || table->cells.count == 0 || runs_down) {
        return false;
    }

    /* The top and the left use the same letter, as in T1 T2 and T1 T2, so only the layout shows the direction. */
    if (is_symmetric(table)) {
        if (!table->times.has_corner || table->repeats || is_diagonal(table)) {
            return false;
        }
        return table->has_long_row || find_clash(table) == NULL;
    }
    if (table->times.count == 0) {
        return is_across_without_times(parser, table);
    }

    bool is_unambiguous = table->letter != 't' && !table->times.unordered;
    bool in_other_table = schedule_in_column_table(parser);
    return is_unambiguous || !in_other_table;
}

static void free_table(struct across_table *table) {
    vector_free(&table->cells);
    names_free(&table->txns);
}

/* Looks for a table that begins at `line`. *tried is the end of the lines that were examined. */
static bool find_table(const struct schedule_parser *parser, struct schedule_line line, struct across_table *table,
                       const char **tried) {
    const char *rest;
    struct across_times times = read_times(&line);
    /* A table begins with a line of times, or else with the title of a transaction. */
    if (times.present) {
        if (!schedule_next_line(&line)) {
            return false;
        }
    } else if (schedule_in_column_table(parser) || cell_txn(title_of(&line, ' ', &rest)) == SCHEDULE_NO_TXN) {
        return false;
    }

    for (const char *delimiter = CELL_DELIMITERS; *delimiter != '\0'; delimiter++) {
        *table = (struct across_table){.delimiter = *delimiter, .times = times};
        collect(table, line);
        if (table->cells.count > 0) {
            sort_stable(table->cells.items, table->cells.count, sizeof *table->cells.items, by_time);
            if (table->last.end > *tried) {
                *tried = table->last.end;
            }
        }
        if (is_across(parser, table)) {
            return true;
        }

        /* A delimiter that fits settles the question, except for tabs, which can also align cells. */
        bool fits = table->rows >= 2 && !table->misfit;
        free_table(table);
        if (fits && *delimiter != '\t') {
            break;
        }
    }
    return false;
}

bool schedule_across_begins(const struct schedule_line *line) {
    struct across_table table;
    const char *tried = line->start;
    bool found = find_table(&(struct schedule_parser){0}, *line, &table, &tried);
    if (found) {
        free_table(&table);
    }
    return found;
}

/* Reads the steps in the order of time. First it reports a table that leaves this order in doubt. */
static void read_cells(struct schedule_parser *parser, struct across_table *table) {
    const struct across_cell *stray = sort_columns(table); /* a cell that overlaps two columns */
    const struct across_cell *clash = find_clash(table);   /* a cell that shares its column with another */
    bool may_run_down = table->times.unordered || clash != NULL || !table->has_long_row;
    bool has_either_direction = titles_may_be_times(table) || (is_symmetric(table) && may_run_down);
    bool may_be_wrapped = clash != NULL || (table->times.count == 0 && goes_upwards(table));

    if (table->times.unordered && !is_symmetric(table)) {
        schedule_mistake_at(parser, parser->line_start,
                            "the times of this table do not rise from left to right. Sort them");
    } else if (has_either_direction) {
        schedule_mistake_at(parser, parser->line_start, SCHEDULE_EITHER_DIRECTION);
    } else if (stray != NULL) {
        schedule_enter_line(parser, &stray->line);
        schedule_mistake_at(parser, stray->cell.at,
                            "a step overlaps two columns here, so the order is unknown. Align the steps");
    } else if (table->repeats && may_be_wrapped) {
        schedule_mistake_at(
            parser, parser->line_start,
            "a transaction has several lines in this table, so the order of the steps is unknown. Give each "
            "transaction one line, or add a line of times");
    } else if (clash != NULL) {
        schedule_enter_line(parser, &clash->line);
        schedule_warn(parser, SCHEDULE_WARN_SAME_LINE, parser->line, schedule_column_of(parser, clash->cell.at),
                      "several transactions have a step in this column of the table. The steps were read from top to "
                      "bottom. For another order, give each step its own column.");
    }

    for (size_t i = 0; i < table->cells.count; i++) {
        const struct across_cell *item = &table->cells.items[i];
        schedule_enter_line(parser, &item->line);
        (void)cell_read_steps(parser, item->cell, item->txn);
    }
}

/* Whether the open schedule has a step of one of the table's transactions. */
static bool shares_txn(const struct schedule_parser *parser, const struct across_table *table) {
    for (size_t i = 0; i < table->cells.count; i++) {
        char digits[32];
        int length = snprintf(digits, sizeof digits, "%" PRId64, table->cells.items[i].txn);
        if (names_find(&parser->txns, digits, (size_t)length) != NAMES_NONE) {
            return true;
        }
    }
    return false;
}

/* Reports a table that could be the rest of the table above it, after a page break. */
static void refuse_second_page(struct schedule_parser *parser, const struct across_table *table) {
    if (table->times.count == 0 || parser->last_time <= 0) {
        bool lacks_steps = parser->has_idle_row || table->has_idle_row;
        if (lacks_steps || (shares_txn(parser, table) && schedule_has_running_txn(parser))) {
            schedule_mistake_at(parser, parser->line_start, SCHEDULE_REPEATED_TITLES);
        }
    } else if (table->cells.count < table->times.count && !shares_txn(parser, table)) {
        schedule_mistake_at(
            parser, parser->line_start,
            "the times are repeated above other transactions. If the table continues, remove this line. If "
            "a new schedule begins, put a label such as `S2:' above it");
    }
}

bool schedule_read_across(struct schedule_parser *parser, struct schedule_line *line) {
    struct across_table table;
    if (line->start < parser->tried_across) {
        return false; /* an earlier search has examined this line */
    }
    if (!find_table(parser, *line, &table, &parser->tried_across)) {
        return false;
    }

    bool follows_table = parser->is_across_table;
    bool follows_list = parser->open && !follows_table && !schedule_in_column_table(parser);
    if (follows_list && table.times.count == 0) {
        schedule_mistake_at(
            parser, parser->line_start,
            "the steps above this table have no title. Begin their line with a transaction such as T1, or "
            "put a label such as `S2:' above the table");
    }

    /* A table that is too wide for its page continues with later times. */
    bool has_later_times = table.times.count > 0 && parser->last_time != 0 && table.times.first > parser->last_time;
    bool continues = follows_table && has_later_times;
    if (!continues) {
        if (follows_table) {
            refuse_second_page(parser, &table);
        }
        schedule_close(parser);
        schedule_open(parser);
        parser->adjoins_previous = follows_table;
    }

    read_cells(parser, &table);
    parser->is_across_table = true;
    parser->has_idle_row = table.has_idle_row;
    parser->last_time = table.times.last;
    *line = table.last;
    parser->tried_across = line->end;
    free_table(&table);
    return true;
}

void schedule_after_across(struct schedule_parser *parser, const struct schedule_line *line) {
    if (!read_times(line).present) {
        schedule_mistake_at(
            parser, parser->at,
            "this line does not fit the table above it. Begin it with a transaction such as T1, and use the "
            "table's separator. To begin a new schedule, give it a label such as `S2:'");
    }
}

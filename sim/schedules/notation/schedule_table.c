/* schedule_table.c - schedules written as a table with one column per transaction. Time runs downwards.
 *
 * The heading decides how the lines are split: at bars, ampersands, tabs, semicolons or commas, or else by position. A step is
 * never dropped or assigned by a guess: a step outside the transactions' columns is a mistake. */
#include "sim/schedules/notation/schedule_cells.h"

#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/encoding.h"

enum { COLUMNS_MAX = 1000 };

/* --- the heading --- */

/* Some textbooks call their transactions T, U, V and W. Advances past `U` or `Transaction U:`, and returns its number,
 * or else SCHEDULE_NO_TXN. */
static int64_t take_letter_title(const char **from, const char *end) {
    const char *at = *from;
    const char *word_end = schedule_after_name(at, end);
    if (schedule_word_is(at, word_end, "transaction") || schedule_word_is(at, word_end, "txn")) {
        at = schedule_after_blanks(word_end, end);
    }
    if (!schedule_begins_with(at, end, "TUVW") || schedule_after_name(at, end) != at + 1) {
        return SCHEDULE_NO_TXN;
    }
    const char *title_end = schedule_begins_with(at + 1, end, ":") ? at + 2 : at + 1;
    if (title_end < end && !schedule_blank(*title_end)) {
        return SCHEDULE_NO_TXN;
    }
    *from = title_end;
    return *at - 'T' + 1;
}

static int64_t title_txn(const struct schedule_table *table, struct cell title) {
    if (!table->has_letters) {
        return cell_txn(title);
    }
    int64_t txn = take_letter_title(&title.at, title.end);
    return title.at == title.end ? txn : SCHEDULE_NO_TXN;
}

/* In an aligned heading, a single blank may separate the titles, as in `Time T1 T2`. */
static const char *aligned_title_end(const struct schedule_table *table, const char *at, const char *line_end) {
    int64_t txn;
    const char *end = at;
    if (table->has_letters && take_letter_title(&end, line_end) != SCHEDULE_NO_TXN) {
        return end;
    }
    if (!schedule_take_txn(&end, line_end, &txn)) {
        end = cell_end(at, line_end, ' ');
    }

    const char *blank = memchr(at, ' ', (size_t)(end - at));
    if (blank != NULL && cell_names_time((struct cell){at, blank})) {
        const char *next = blank + 1;
        if (schedule_take_txn(&next, end, &txn)) {
            return blank;
        }
    }
    return end;
}

static bool title_is_step(struct cell title) {
    char letter = schedule_read_head(title.at, title.end, SCHEDULE_TXN_UNKNOWN).letter;
    bool names_operation = letter != 0 && letter != 'v';
    return names_operation && title.end - title.at > 1 && !cell_names_lock_manager(title);
}

/* Adds a column to the table for each title in the current line. */
static void split_heading(const struct schedule_parser *parser, struct schedule_table *table) {
    bool aligned = table->delimiter == ' ';
    const char *measured = parser->line_start;
    size_t position = 0; /* of `measured` on the screen */

    for (const char *at = parser->line_start; at < parser->end && table->count < COLUMNS_MAX;) {
        const char *end;
        if (aligned) {
            at = schedule_after_blanks(at, parser->end);
            end = aligned_title_end(table, at, parser->end);
        } else {
            end = cell_end(at, parser->end, table->delimiter);
        }
        struct cell cell = cell_trimmed(at, end);
        int64_t txn = title_txn(table, cell);
        if (txn == SCHEDULE_NO_TXN && title_is_step(cell)) {
            table->count = 0; /* `T1 commit  T2 commit` is a schedule */
            return;
        }

        /* A title such as t1 could also be a time. */
        if (txn != SCHEDULE_NO_TXN && *cell.at == 't' && !schedule_letter(cell.at[1])) {
            table->lower_case = true;
        }
        struct schedule_column column = {.txn = txn,
                                         .title = cell.at,
                                         .title_end = cell.end,
                                         .of_times = txn == SCHEDULE_NO_TXN && cell_names_time(cell),
                                         .of_remarks = cell_names_remarks(cell),
                                         .of_lock_manager = cell_names_lock_manager(cell),
                                         .first_end = SIZE_MAX,
                                         .titled = cell.at < cell.end,
                                         .left = cell_advance(position, measured, at)};
        column.right = cell_advance(column.left, at, end);
        if (column.titled || !aligned) {
            vector_push(table, column);
        }

        position = column.right;
        measured = end;
        at = end + 1;
    }
}

static bool has_txn_titles(const struct schedule_table *table) {
    size_t txns = 0;
    bool has_t = false, has_u = false, has_number = false;
    for (size_t i = 0; i < table->count; i++) {
        const struct schedule_column *column = &table->items[i];
        if (column->txn != SCHEDULE_NO_TXN) {
            txns++;
        }
        has_t |= column->txn == 1;
        has_u |= column->txn == 2;
        has_number |= cell_txn((struct cell){column->title, column->title_end}) != SCHEDULE_NO_TXN;
    }
    /* Alone, T stands for the time, and V may be an item. */
    return table->has_letters ? has_t && has_u && !has_number : txns >= 2;
}

static bool split_at_any_delimiter(const struct schedule_parser *parser, struct schedule_table *table) {
    for (const char *delimiter = CELL_DELIMITERS; *delimiter != '\0'; delimiter++) {
        table->delimiter = *delimiter;
        table->count = 0;
        table->lower_case = false;
        split_heading(parser, table);
        if (has_txn_titles(table)) {
            return true;
        }
    }
    return false;
}

/* Fills `table` and returns true if the line has the titles of at least two transactions. */
bool schedule_table_heading(const struct schedule_parser *parser, struct schedule_table *table) {
    *table = (struct schedule_table){.line = parser->line};
    if (cell_has_bracket((struct cell){parser->line_start, parser->end})) {
        return false;
    }
    if (split_at_any_delimiter(parser, table)) {
        return true;
    }

    table->has_letters = true;
    if (schedule_find_any(parser->line_start, parser->end, "U") < parser->end &&
        split_at_any_delimiter(parser, table)) {
        return true;
    }
    vector_free(table);
    return false;
}

/* --- titles that name no transaction --- */

/* Whether the line has a step such as R(A), and does not say to which transaction it belongs. */
static bool has_ownerless_step(const struct schedule_line *line, char delimiter) {
    bool has_step = false;
    for (const char *at = line->start, *end; at < line->end; at = end + 1) {
        end = cell_end(at, line->end, delimiter);
        struct cell cell = cell_trimmed(at, end);
        if (schedule_begins_step(cell.at, cell.end)) {
            return false;
        }
        has_step |= cell_is_step(cell);
    }
    return has_step;
}

static bool has_other_name(const struct schedule_column *column) {
    struct cell title = {column->title, column->title_end};
    bool has_own_role =
        column->txn != SCHEDULE_NO_TXN || column->of_times || column->of_remarks || column->of_lock_manager;
    int64_t time;
    return column->titled && !has_own_role && !cell_is_time(title, &time) &&
           schedule_find_any(title.at, title.end, "=<>") == title.end;
}

/* Returns how many titles have other names. It is 0 unless at least two titles may be meant as transactions. */
static size_t count_other_names(const struct schedule_table *table) {
    size_t others = 0, txns = 0;
    for (size_t i = 0; i < table->count; i++) {
        if (has_other_name(&table->items[i])) {
            others++;
        } else if (table->items[i].txn != SCHEDULE_NO_TXN) {
            txns++;
        }
    }
    return others + txns >= 2 ? others : 0;
}

/* The columns get numbers, so that the lines below cause no further mistakes. */
static void refuse_other_names(struct schedule_parser *parser, struct schedule_table *table, size_t count) {
    enum { TITLE_BYTES_MAX = 40, NAMED_MAX = 4 };
    SCOPED_TEXT(titles);
    const char *first = NULL;
    size_t named = 0;
    for (size_t i = 0; i < table->count; i++) {
        struct schedule_column *column = &table->items[i];
        if (!has_other_name(column)) {
            continue;
        }
        if (first == NULL) {
            first = column->title;
        }
        if (named < NAMED_MAX) {
            size_t length = (size_t)(column->title_end - column->title);
            text_add(&titles, "%s`%.*s'", text_separator(named++, MIN(count, NAMED_MAX), " and "),
                     (int)encoding_prefix_length(column->title, length, TITLE_BYTES_MAX), column->title);
        }
        column->txn = (int64_t)i + 1;
    }
    schedule_mistake_at(parser, first, "the titles of the transactions must be T1, T2 and so on, not %s", titles.bytes);
}

/* A title T is the time, unless the table then lacks a second transaction. */
static void take_t_for_name(struct schedule_table *table) {
    for (size_t i = 0; i < table->count; i++) {
        struct schedule_column *column = &table->items[i];
        if (column->title_end - column->title == 1 && *column->title == 'T') {
            column->of_times = false;
        }
    }
}

bool schedule_table_refuse_titles(struct schedule_parser *parser, struct schedule_line line) {
    struct schedule_line below = line;
    if (!schedule_next_content(&below)) {
        return false;
    }

    for (const char *delimiter = CELL_DELIMITERS; *delimiter != '\0'; delimiter++) {
        struct schedule_table table = {.line = parser->line, .delimiter = *delimiter};
        split_heading(parser, &table);
        if (count_other_names(&table) == 0) {
            take_t_for_name(&table);
        }
        size_t count = count_other_names(&table);
        if (count > 0 && has_ownerless_step(&below, *delimiter)) {
            refuse_other_names(parser, &table, count);
            schedule_table_open(parser, &table, line);
            return true;
        }
        vector_free(&table);
    }
    return false;
}

/* --- repeated titles --- */

static bool has_same_txns(const struct schedule_table *above, const struct schedule_table *below) {
    if (above->count != below->count) {
        return false;
    }
    for (size_t i = 0; i < above->count; i++) {
        if (above->items[i].txn != below->items[i].txn) {
            return false;
        }
    }
    return true;
}

/* Returns the time that begins the line after the titles, or CELL_CLOCK_TIME if there is none with an order. */
static int64_t first_time(const struct schedule_table *table, struct schedule_line line) {
    int64_t time;
    if (!schedule_next_content(&line)) {
        return CELL_CLOCK_TIME;
    }

    const char *at = line.start;
    while (at < line.end && (schedule_one_of(*at, "\"*$ ") || *at == table->delimiter)) {
        at++;
    }
    const char *end = schedule_find_any(at, line.end, CELL_DELIMITERS);
    return cell_is_time(cell_trimmed(at, end), &time) ? time : CELL_CLOCK_TIME;
}

/* Begins a schedule with the table. If a page break has only repeated the titles, the open schedule continues. */
void schedule_table_open(struct schedule_parser *parser, struct schedule_table *table, struct schedule_line line) {
    struct schedule_table *above = &parser->table;
    bool follows_table = above->count > 0 || parser->is_across_table;
    bool repeats_titles = has_same_txns(above, table);
    const int64_t unknown_time = CELL_CLOCK_TIME; /* below every real time */
    int64_t start_time = unknown_time;
    bool above_has_times = above->last_time > 0;
    if (repeats_titles && above_has_times) {
        start_time = first_time(table, line);
    }

    bool continues = start_time > above->last_time;
    if (continues) {
        for (size_t i = 0; i < table->count; i++) {
            table->items[i].used = above->items[i].used;
        }
        table->line = above->line;
        table->has_margin = above->has_margin;
        table->last_time = above->last_time;
        vector_free(above);
    } else {
        bool restarts = start_time != unknown_time && start_time < above->last_time;
        if (repeats_titles && !restarts && schedule_has_running_txn(parser)) {
            schedule_mistake_at(parser, parser->line_start, SCHEDULE_REPEATED_TITLES);
        }
        schedule_close(parser);
        schedule_open(parser);
        parser->adjoins_previous = follows_table && !restarts;
    }
    parser->table = *table;

    if (table->has_letters) {
        schedule_warn(parser, SCHEDULE_WARN_LETTERS, parser->line, /*column=*/1,
                      "the titles T and U were read as T1 and T2. V and W would be T3 and T4.");
    }
}

/* --- the lines below the heading --- */

/* Returns the column whose title is nearest to the positions `left` to `right`, or NULL if two are equally near. */
static struct schedule_column *column_above(const struct schedule_table *table, size_t left, size_t right) {
    struct schedule_column *nearest = NULL;
    size_t gap_min = SIZE_MAX;
    for (size_t i = 0; i < table->count; i++) {
        struct schedule_column *column = &table->items[i];
        size_t gap = 0; /* 0 if the cell overlaps the title, 1 if it only touches it */
        if (left >= column->right) {
            gap += left - column->right + 1;
        }
        if (column->left >= right) {
            gap += column->left - right + 1;
        }

        if (gap < gap_min) {
            nearest = column;
            gap_min = gap;
        } else if (gap == gap_min) {
            nearest = NULL;
        }
    }
    return nearest;
}

/* Whether a cell that belongs to no transaction can be skipped without losing a step. */
static bool can_skip_cell(const struct schedule_column *column, struct cell cell) {
    if (column == NULL || !column->titled) {
        return false;
    }
    if (column->of_lock_manager) {
        return true;
    }

    bool may_be_version =
        schedule_read_head(cell.at, cell.end, SCHEDULE_TXN_UNKNOWN).letter == 'v'; /* v1 in a column of versions */
    if (may_be_version && !column->of_times) {
        return true;
    }
    return column->of_remarks ? !cell_is_step(cell) : !cell_may_hold_step(cell);
}

/* Whether the cell is a time or a value. Reports times that are out of order. */
static bool skip_number(struct schedule_parser *parser, const struct schedule_column *column, struct cell cell,
                        bool is_first) {
    struct schedule_table *table = &parser->table;
    int64_t time;
    if (!cell_is_time(cell, &time)) {
        return false;
    }

    /* Below the titles t1 and t2, a cell T1 may name a transaction instead of a time. */
    bool may_be_txn = table->lower_case && *cell.at == 'T';
    bool in_time_column = column != NULL && column->of_times && !may_be_txn;
    if (in_time_column && time != CELL_CLOCK_TIME) {
        if (time < table->last_time) {
            schedule_mistake_at(parser, cell.at, "this time is earlier than the time above it. Sort the lines by time");
        }
        table->last_time = time;
    }

    bool has_txn = column != NULL && column->txn != SCHEDULE_NO_TXN;
    bool in_margin = is_first && (table->delimiter == ' ' || !has_txn);
    /* Outside a column of times, a bare number is always skipped, but t1 only in the left margin. */
    return in_time_column || schedule_digit(*cell.at) || (*cell.at == 't' && in_margin);
}

/* Returns whether the cell held steps. `is_first`: the line has no earlier cell with content. */
static bool read_cell(struct schedule_parser *parser, struct schedule_column *column, struct cell cell, bool is_first) {
    if (schedule_is_empty_or_rule(cell.at, cell.end)) {
        return false;
    }

    bool has_txn = column != NULL && column->txn != SCHEDULE_NO_TXN;
    parser->table.has_margin |= is_first && !has_txn;
    if (skip_number(parser, column, cell, is_first)) {
        return false;
    }
    if (!has_txn) {
        if (!can_skip_cell(column, cell)) {
            schedule_mistake_at(parser, cell.at,
                                "this cell is not in the column of one transaction. Move it below a title");
        }
        return false;
    }

    bool has_steps = cell_read_steps(parser, cell, column->txn);
    column->used |= has_steps;
    return has_steps;
}

/* Reports steps that stand side by side near one title of an aligned table. A title is then missing. */
static void place_step(struct schedule_parser *parser, struct schedule_column *column, struct cell cell, size_t left) {
    size_t right = cell_advance(left, cell.at, cell.end);
    bool is_beside_title = left >= column->right || right <= column->left;
    column->has_stray |= is_beside_title && !schedule_begins_step(cell.at, cell.end);
    column->last_start = MAX(column->last_start, left);
    column->first_end = MIN(column->first_end, right);

    if (column->has_stray && column->last_start > column->first_end + 1 && parser->book->mistake_count == 0) {
        schedule_mistake_at(parser, cell.at,
                            "the steps near the title T%" PRId64
                            " form two columns. Give each column a title, and put each "
                            "step below its title",
                            column->txn);
    }
}

/* In an aligned table, a single blank may separate a line's time from its step. */
static const char *after_time(const struct schedule_table *table, struct cell cell) {
    const char *blank = memchr(cell.at, ' ', (size_t)(cell.end - cell.at));
    int64_t time;
    if (blank != NULL && cell_is_time((struct cell){cell.at, blank}, &time)) {
        bool is_surely_time = schedule_digit(*cell.at) || (*cell.at == 't' && table->items[0].of_times);
        if (is_surely_time && cell_is_step((struct cell){blank + 1, cell.end})) {
            return blank + 1;
        }
    }
    return schedule_after_ordinal(cell.at, cell.end);
}

/* Reports a cell of a table with tabs that `blanks` blanks have pushed past its title. */
static void refuse_blank_indent(struct schedule_parser *parser, size_t index, size_t blanks, struct cell cell) {
    const struct schedule_table *table = &parser->table;
    bool has_next_column = index + 1 < table->count;
    if (has_next_column && table->items[index].left + blanks > table->items[index].right) {
        schedule_mistake_at(parser, cell.at,
                            "this cell is indented with blanks, but tabs separate the titles. Use tabs in every line");
    }
}

/* Whether the first cell of a line is a word that could name a transaction. */
static bool may_be_title(const struct schedule_column *column, struct cell cell) {
    if (column == NULL || column->txn != SCHEDULE_NO_TXN || column->of_remarks) {
        return false;
    }
    int64_t time;
    return cell.at < cell.end && schedule_letter(*cell.at) && !cell_is_time(cell, &time);
}

void schedule_table_line(struct schedule_parser *parser) {
    struct schedule_table *table = &parser->table;
    const char *measured = parser->line_start;
    size_t position = 0; /* of `measured` on the screen */
    size_t index = 0, cells_with_steps = 0;
    const char *title = NULL; /* a word before the steps, which could name a transaction */
    bool is_first = true;

    for (const char *at = parser->line_start; at < parser->end; index++) {
        const char *end = cell_end(at, parser->end, table->delimiter);
        struct cell cell = cell_trimmed(at, end);
        struct schedule_column *column = index < table->count ? &table->items[index] : NULL;
        if (table->delimiter == ' ' && cell.at < cell.end) {
            cell.at = after_time(table, cell);
            position = cell_advance(position, measured, cell.at);
            measured = cell.at;
            column = column_above(table, position, cell_advance(position, cell.at, cell.end));
        }
        if (table->delimiter == '\t' && cell.at < cell.end) {
            refuse_blank_indent(parser, index, strspn(at, " "), cell);
        }

        size_t mistakes_before = parser->book->mistake_count;
        bool has_steps = read_cell(parser, column, cell, is_first);
        if (has_steps) {
            cells_with_steps++;
            if (table->delimiter == ' ') {
                place_step(parser, column, cell, position);
            }
        } else if (is_first && mistakes_before == parser->book->mistake_count && may_be_title(column, cell)) {
            title = cell.at;
        }

        if (cell.at != cell.end) {
            is_first = false;
        }
        if (has_steps && cells_with_steps == 2) {
            schedule_warn(parser, SCHEDULE_WARN_SAME_LINE, parser->line, schedule_column_of(parser, cell.at),
                          "several transactions have a step in this line of the table. The steps were read from left "
                          "to right. For another order, give each step its own line.");
        }
        at = end + 1;
    }

    /* A word before several steps suggests that time runs across. If the titles could be times, one step is enough. */
    size_t suspicious_steps = table->lower_case ? 1 : 2;
    if (title != NULL && cells_with_steps >= suspicious_steps) {
        schedule_mistake_at(
            parser, title, "this cell is neither a time nor a transaction. If time runs across, name the lines T1, T2");
    }
}

/* Whether an empty column precedes titles such as t1. It may have held the transactions, and the titles are then times. */
static bool may_run_across(const struct schedule_table *table) {
    if (!table->lower_case || table->has_margin) {
        return false;
    }
    bool has_border = table->delimiter == '|' && !table->items[0].titled;
    size_t first_column = has_border ? 1 : 0;
    return table->items[first_column].txn == SCHEDULE_NO_TXN;
}

void schedule_table_close(struct schedule_parser *parser) {
    struct schedule_table *table = &parser->table;
    if (table->count > 0 && parser->book->mistake_count == 0 && may_run_across(table)) {
        schedule_mistake(parser->book, parser->source, table->line, /*column=*/1, SCHEDULE_EITHER_DIRECTION);
    }

    for (size_t i = 0; i < table->count && parser->book->mistake_count == 0; i++) {
        if (table->items[i].txn != SCHEDULE_NO_TXN && !table->items[i].used) {
            schedule_mistake(parser->book, parser->source, table->line, /*column=*/1,
                             "the column of T%" PRId64 " has no steps. If the empty cells were lost in copying, "
                             "separate the columns with `|'",
                             table->items[i].txn);
        }
    }
    vector_free(table);
}

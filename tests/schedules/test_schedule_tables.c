/* test_schedule_tables.c - a random schedule, drawn as a table in either direction and with any separator, gives the
 * steps of the plain schedule. If titles are wrong, missing or repeated, the table gives a mistake or still the same
 * steps. */
#include "sim/schedules/notation/schedule.h"

#include <stdio.h>
#include <string.h>

#include "sim/core/base/random/random.h"
#include "sim/core/base/text/text.h"
#include "tests/support/harness.h"

enum { TABLES = 5000, TXNS_MAX = 4, STEPS_MAX = 12, CELL_BYTES = 32 };

static const struct style {
    const char *top, *left, *between, *right, *rule, *bottom;
    bool padded, quoted;
} styles[] = {
    {"", "| ", " | ", " |", "|---|:-:|\n", "", true, false},
    {"", "", "|", "", "", "", false, false},
    {"+--+--+\n", "|", "|", "|", "+==+==+\n", "+--+--+\n", true, false},
    {"", "", "\t", "", "", "", false, false},
    {"", "", ",", "\r", "", "", false, false},
    {"", "", ", ", "", "", "", true, false},
    {"", "", ",", "", "", "", false, true},
    {"sep=;\n", "", ";", "", "", "", false, false},
    {"", "", "  ", "", "", "", true, false},
    {"Exercise 3\n\n", "    ", "   ", "", "    ------\n", "", true, false},
    {"┌──┬──┐\n", "│ ", " │ ", " │", "├──┼──┤\n", "└──┴──┘\n", true, false},
    {"╔══╦══╗\n", "║", "║", "║", "╠══╬══╣\n", "╚══╩══╝\n", false, false},
    {"\\begin{tabular}{|c|c|}\n\\hline\n", "", " & ", " \\\\", "\\hline\n", "\\end{tabular}\n", true, false},
    {"\\[ \\begin{array}{l|ll}\n", "  ", "&", "\\\\ \\hline", "", "\\end{array} \\]\n", false, false},
};

/* cells[0] has the titles, and cells[k][0] is the time of step k. */
struct grid {
    char cells[STEPS_MAX + 1][TXNS_MAX + 1][CELL_BYTES];
    int steps, txns;
    int width;      /* of padded cells, or 0 for the widest cell of each column */
    int page_break; /* the titles are repeated before this step, or never if it is 0 */
    int line_break; /* the times above a table are repeated before this transaction, or never if it is 0 */
    bool across, timed, centered;
    bool numbered; /* every step names its transaction */
};

enum damage { INTACT, WRONG_TITLE, MISSING_TITLE, NO_TITLES, REPEATED_TITLES, REPEATED_TIMES };

static int below(struct stream *stream, int bound) { return (int)stream_below(stream, (uint64_t)bound); }

static void draw_step(struct stream *stream, int txn, bool numbered, char *cell, struct text *plain) {
    static const struct {
        const char *letter, *word, *rows;
    } steps[] = {{"r", "read", "(A)"}, {"r", "R", "(Bal)"}, {"w", "write", "(B)"}, {"w", "W", "(A,5)"},
                 {"c", "Commit", ""},  {"c", "C", ""},      {"a", "abort", ""}};
    int kind = below(stream, (int)(sizeof steps / sizeof steps[0]));
    text_add(plain, "%s%d%s ", steps[kind].letter, txn, steps[kind].rows);
    if (numbered || below(stream, 4) == 0) {
        snprintf(cell, CELL_BYTES, "%s%d%s", steps[kind].letter, txn, steps[kind].rows);
    } else {
        snprintf(cell, CELL_BYTES, "%s%s", steps[kind].word, steps[kind].rows);
    }
}

static void draw_grid(struct stream *stream, struct grid *grid, struct text *plain) {
    static const char *const titles[] = {"T", "T_", "Transaction "}, *const times[] = {"", "t", "t_"};
    static const char *const corners[] = {"time", "Step", ""};
    *grid = (struct grid){.txns = 2 + below(stream, TXNS_MAX - 1)};
    grid->steps = grid->txns + below(stream, STEPS_MAX - grid->txns + 1);
    grid->across = below(stream, 2) == 0;
    grid->timed = below(stream, 3) > 0;
    grid->numbered = below(stream, 2) == 0;
    grid->centered = below(stream, 4) == 0;
    grid->width = below(stream, 2) * 13;
    const char *title = titles[below(stream, 3)], *time = times[below(stream, 3)];
    const char *empty = below(stream, 4) == 0 ? "-" : "";
    int shift = below(stream, grid->txns), owners[STEPS_MAX] = {0};
    for (int k = 0; k < grid->steps; k++) { /* each transaction gets a step, and the order is shuffled */
        int place = below(stream, k + 1);
        owners[k] = place < k ? owners[place] : 0;
        owners[place] = k < grid->txns ? k : below(stream, grid->txns);
    }
    snprintf(grid->cells[0][0], CELL_BYTES, "%s", corners[below(stream, 3)]);
    for (int i = 0; i < grid->txns; i++) {
        snprintf(grid->cells[0][i + 1], CELL_BYTES, "%s%d", title, (i + shift) % grid->txns + 1);
    }
    for (int k = 0; k < grid->steps; k++) {
        snprintf(grid->cells[k + 1][0], CELL_BYTES, "%s%d", time, k + 1);
        for (int i = 0; i < grid->txns; i++) {
            snprintf(grid->cells[k + 1][i + 1], CELL_BYTES, "%s", empty);
        }
        draw_step(stream, (owners[k] + shift) % grid->txns + 1, grid->numbered, grid->cells[k + 1][owners[k] + 1],
                  plain);
    }
}

static const char *cell_at(const struct grid *grid, int line, int column) {
    return grid->across ? grid->cells[column][line] : grid->cells[line][column];
}

static int width_of(const struct grid *grid, int column) {
    int width = grid->width;
    for (int line = 0; line <= (grid->across ? grid->txns : grid->steps); line++) {
        int length = (int)strlen(cell_at(grid, line, column));
        width = length > width ? length : width;
    }
    return width;
}

/* Renders column 0, if the table has it, and the columns from `from` to `to`. */
static void render_line(const struct grid *grid, const struct style *style, int line, int from, int to,
                        struct text *out) {
    const char *quote = style->quoted ? "\"" : "", *before = style->left;
    for (int column = grid->across || grid->timed ? 0 : from; column <= to; column = column == 0 ? from : column + 1) {
        const char *cell = cell_at(grid, line, column);
        int spare = style->padded ? width_of(grid, column) - (int)strlen(cell) : 0, left = grid->centered * spare / 2;
        text_add(out, "%s%s%*s%s%*s%s", before, quote, left, "", cell, spare - left, "", quote);
        before = style->between;
    }
    text_add(out, "%s\n%s", style->right, line == (grid->across && !grid->timed) ? style->rule : "");
}

/* Renders the steps from `from` to `to` as one table. */
static void render_page(const struct grid *grid, const struct style *style, int from, int to, struct text *out) {
    if (grid->across) {
        for (int line = !grid->timed; line <= grid->txns; line++) {
            if (line > 0 && line == grid->line_break) {
                render_line(grid, style, 0, from, to, out);
            }
            render_line(grid, style, line, from, to, out);
        }
        return;
    }
    render_line(grid, style, 0, 1, grid->txns, out);
    for (int line = from; line <= to; line++) {
        render_line(grid, style, line, 1, grid->txns, out);
    }
}

static void render(const struct grid *grid, const struct style *style, const char *between_pages, struct text *out) {
    text_add(out, "%s", style->top);
    if (grid->page_break > 0) {
        render_page(grid, style, 1, grid->page_break - 1, out);
        text_add(out, "%s", between_pages);
    }
    render_page(grid, style, grid->page_break > 0 ? grid->page_break : 1, grid->steps, out);
    text_add(out, "%s", style->bottom);
}

static bool is_empty(const char *cell) { return cell[0] == '\0' || cell[0] == '-'; }

/* Whether a transaction has two steps on one page. An untimed table across is otherwise a list of one step per line. */
static bool has_long_line(const struct grid *grid) {
    for (int txn = 1; txn <= grid->txns; txn++) {
        for (int step = 1, count = 0; step <= grid->steps; step++) {
            count = (step == grid->page_break ? 0 : count) + !is_empty(grid->cells[step][txn]);
            if (count > 1) {
                return true;
            }
        }
    }
    return false;
}

/* Whether some transaction is running before the step. Otherwise repeated titles rightly begin a new schedule. */
static bool is_running_before(const struct grid *grid, int step) {
    bool running = false;
    for (int txn = 1; txn <= grid->txns; txn++) {
        int last = step - 1;
        while (last > 0 && is_empty(grid->cells[last][txn])) {
            last--;
        }
        running |= last == 0 || strchr(grid->cells[last][txn], '(') != NULL;
    }
    return running;
}

/* Returns false if the damaged table would be the right way to write something else. */
static bool apply_damage(struct stream *stream, struct grid *grid, enum damage damage) {
    switch (damage) {
    case WRONG_TITLE: snprintf(grid->cells[0][1 + below(stream, grid->txns)], CELL_BYTES, "Alice"); return true;
    case MISSING_TITLE: grid->cells[0][1 + below(stream, grid->txns)][0] = '\0'; break;
    case NO_TITLES:
        for (int txn = 1; txn <= grid->txns; txn++) {
            grid->cells[0][txn][0] = '\0';
        }
        if (grid->across && grid->timed && grid->cells[0][0][0] == '\0' && grid->cells[1][0][0] == 't') {
            return false; /* t1 and t2 are then the titles of transactions */
        }
        break;
    case REPEATED_TITLES:
        grid->page_break = 2 + below(stream, grid->steps - 1);
        if (!is_running_before(grid, grid->page_break)) {
            return false;
        }
        break;
    case REPEATED_TIMES: grid->line_break = 2 + below(stream, grid->txns - 1); return grid->across && grid->timed;
    case INTACT: return true;
    }
    return !grid->across || grid->timed || has_long_line(grid);
}

/* Returns false after a mistake. */
static bool read_steps(const struct text *text, struct text *steps) {
    struct schedule_book book = {0};
    schedule_parse(&book, "table", text_string(text), text->length, NULL);
    bool good = book.mistake_count == 0;
    text_clear(steps);
    text_add(steps, "%s", good ? "" : book.mistakes[0].sentence);
    for (size_t i = 0; good && i < book.count; i++) {
        text_add(steps, "%s", i > 0 ? "/ " : "");
        for (size_t k = 0; k < book.schedules[i].step_count; k++) {
            text_add(steps, "%.*s ", (int)book.schedules[i].steps[k].length, book.schedules[i].steps[k].text);
        }
    }
    schedule_book_free(&book);
    return good;
}

static void compare_tables(enum damage damage) {
    struct text plain = {0}, table = {0}, steps = {0};
    for (uint64_t number = 0; number < TABLES; number++) {
        struct stream stream;
        struct grid grid;
        stream_open(&stream, &(struct stream_key){1, number, STREAM_TEST, 0, 0});
        text_clear(&plain);
        text_clear(&table);
        draw_grid(&stream, &grid, &plain);
        const struct style *style = &styles[below(&stream, (int)(sizeof styles / sizeof styles[0]))];
        if (!apply_damage(&stream, &grid, damage)) {
            continue;
        }
        render(&grid, style, number % 2 ? "\n" : "", &table);
        bool good = read_steps(&table, &steps);
        if ((good || damage == INTACT) && strcmp(text_string(&steps), text_string(&plain)) != 0) {
            fail_msg("table %d\n%sgives    %s\nexpected %s", (int)number, text_string(&table), text_string(&steps),
                     text_string(&plain));
        }
    }
    text_free(&plain);
    text_free(&table);
    text_free(&steps);
}

static void a_table_gives_the_plain_schedule(void **state) {
    (void)state;
    compare_tables(INTACT);
}

static void a_damaged_title_never_loses_a_step(void **state) {
    (void)state;
    compare_tables(WRONG_TITLE);
}

static void a_missing_title_never_gives_another_schedule(void **state) {
    (void)state;
    compare_tables(MISSING_TITLE);
    compare_tables(NO_TITLES);
}

static void a_page_break_never_splits_a_schedule(void **state) {
    (void)state;
    compare_tables(REPEATED_TITLES);
    compare_tables(REPEATED_TIMES);
}

TEST_GROUP(schedule_tables, cmocka_unit_test(a_table_gives_the_plain_schedule),
           cmocka_unit_test(a_damaged_title_never_loses_a_step),
           cmocka_unit_test(a_missing_title_never_gives_another_schedule),
           cmocka_unit_test(a_page_break_never_splits_a_schedule))

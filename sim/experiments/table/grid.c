/* grid.c - measures the columns of a table, chooses a layout that fits and formats the rows. */
#include "sim/experiments/table/grid.h"

#include <string.h>

#include "sim/core/base/text/terminal.h"

enum { GUTTER = 2, HEADING_LINES = 2, INDENT = 2 };

struct placed {
    const struct grid_column *column;
    struct text heading[HEADING_LINES]; /* a heading of one line leaves the first line empty */
    size_t width;
};

struct layout {
    const struct grid *grid;
    VECTOR(struct placed) columns;
    struct text notes;
    size_t gutter;
};

static size_t larger(size_t a, size_t b) { return a > b ? a : b; }

/* Returns the position at which a line break makes the heading narrowest, or 0 if there is none. A heading can break
 * at a blank, before a slash or after an underscore. */
static size_t heading_break(const char *heading) {
    size_t length = strlen(heading), best = 0;
    for (size_t at = 1; at < length; at++) {
        bool allowed = heading[at] == ' ' || heading[at] == '/' || heading[at - 1] == '_';
        if (allowed && larger(at, length - at) < larger(best, length - best)) {
            best = at;
        }
    }
    return best;
}

static struct placed place(const struct grid_column *column, size_t rows, bool compact) {
    struct placed placed = {.column = column};
    for (size_t row = 0; row < rows; row++) {
        placed.width = larger(placed.width, terminal_text_width(column->cells[row]));
    }
    const char *heading = column->heading;
    size_t at = compact && terminal_text_width(heading) > placed.width ? heading_break(heading) : 0;
    text_add_bytes(&placed.heading[0], heading, at);
    text_add(&placed.heading[1], "%s", heading + at + strspn(heading + at, " "));
    for (size_t line = 0; line < HEADING_LINES; line++) {
        placed.width = larger(placed.width, terminal_text_width(text_string(&placed.heading[line])));
    }
    return placed;
}

static bool is_constant(const struct grid_column *column, size_t rows) {
    for (size_t row = 1; row < rows; row++) {
        if (strcmp(column->cells[row], column->cells[0]) != 0) {
            return false;
        }
    }
    return rows > 1;
}

static struct layout layout_new(const struct grid *grid, bool compact) {
    struct layout layout = {.grid = grid, .gutter = GUTTER};
    for (size_t c = 0; c < grid->columns.count; c++) {
        const struct grid_column *column = &grid->columns.items[c];
        if (compact && c >= grid->keys && column->words && is_constant(column, grid->rows)) {
            text_add(&layout.notes, "\n%s in every row: %s\n", column->heading, column->cells[0]);
        } else {
            vector_push(&layout.columns, place(column, grid->rows, compact));
        }
    }
    return layout;
}

static void layout_free(struct layout *layout) {
    for (size_t c = 0; c < layout->columns.count; c++) {
        text_free(&layout->columns.items[c].heading[0]);
        text_free(&layout->columns.items[c].heading[1]);
    }
    vector_free(&layout->columns);
    text_free(&layout->notes);
}

/* A panel is a table of the key columns and the columns [from, end). Returns the end of the widest panel that fits. */
static size_t panel_end(const struct layout *layout, size_t from, size_t width) {
    size_t used = 0, end = from, count = layout->columns.count;
    for (size_t c = 0; c < layout->grid->keys; c++) {
        used += layout->columns.items[c].width + layout->gutter;
    }
    for (size_t c = from; c < count && used + layout->columns.items[c].width <= width; c++) {
        used += layout->columns.items[c].width + layout->gutter;
        end = c + 1 < count && layout->columns.items[c + 1].column->attached ? end : c + 1;
    }
    return end;
}

/* Returns the number of panels that the table needs, or 0 if some column does not fit beside the key columns. */
static size_t panel_count(const struct layout *layout, size_t width) {
    size_t panels = 0;
    for (size_t from = layout->grid->keys, end; from < layout->columns.count; from = end, panels++) {
        end = panel_end(layout, from, width);
        if (end == from) {
            return 0;
        }
    }
    return panels;
}

/* Adds one line of a panel, unless it is empty. `line` counts the heading's lines first, then the rows. */
static void panel_add_line(const struct layout *layout, size_t from, size_t end, size_t line, struct text *out) {
    size_t start = out->length, blanks = 0;
    for (size_t c = 0; c < end; c = c + 1 == layout->grid->keys ? from : c + 1) {
        const struct placed *placed = &layout->columns.items[c];
        const char *cell =
            line < HEADING_LINES ? text_string(&placed->heading[line]) : placed->column->cells[line - HEADING_LINES];
        size_t padding = placed->width - terminal_text_width(cell), before = placed->column->words ? 0 : padding;
        text_add(out, "%*s%s", (int)(blanks + before), "", cell);
        blanks = padding - before + layout->gutter;
    }
    while (out->length > start && out->bytes[out->length - 1] == ' ') {
        out->bytes[--out->length] = '\0';
    }
    text_add(out, "%s", out->length > start ? "\n" : "");
}

static void add_panels(const struct layout *layout, size_t width, struct text *out) {
    const struct grid *grid = layout->grid;
    for (size_t from = grid->keys, end; from < layout->columns.count; from = end) {
        end = panel_end(layout, from, width);
        for (size_t line = 0; line < HEADING_LINES + grid->rows; line++) {
            bool gap =
                line >= HEADING_LINES ? grid->starts_group[line - HEADING_LINES] : line == 0 && from > grid->keys;
            text_add(out, "%s", gap ? "\n" : "");
            panel_add_line(layout, from, end, line, out);
        }
    }
    terminal_add_wrapped(out, text_string(&layout->notes), INDENT, width);
}

static void add_paragraphs(const struct grid *grid, size_t width, struct text *out) {
    SCOPED_TEXT(words);
    for (size_t row = 0; row < grid->rows; row++) {
        for (size_t c = 0; c < grid->columns.count; c++) {
            const struct grid_column *column = &grid->columns.items[c];
            text_clear(&words);
            text_add(&words, "%s: %s", column->heading, column->cells[row]);
            text_add(out, "%s", c == 0 && row > 0 ? "\n" : "");
            terminal_add_wrapped(out, text_trim(words.bytes), INDENT, width);
            text_add(out, "\n");
        }
    }
}

void grid_add(const struct grid *grid, size_t width, struct text *out) {
    struct layout layout = layout_new(grid, false);
    if (panel_count(&layout, width) != 1) {
        layout_free(&layout);
        layout = layout_new(grid, true);
        size_t panels = panel_count(&layout, width);
        layout.gutter = 1;
        layout.gutter = panel_count(&layout, width) == panels ? GUTTER : 1;
    }
    if (panel_count(&layout, width) > 0) {
        add_panels(&layout, width, out);
    } else {
        add_paragraphs(grid, width, out);
    }
    layout_free(&layout);
}

void grid_free(struct grid *grid) {
    for (size_t c = 0; c < grid->columns.count; c++) {
        struct grid_column *column = &grid->columns.items[c];
        for (size_t row = 0; row < grid->rows; row++) {
            mem_free(column->cells[row]);
        }
        mem_free(column->cells);
        mem_free(column->heading);
    }
    vector_free(&grid->columns);
    mem_free(grid->starts_group);
}

void grid_rows_add(struct grid_rows *rows, const char *cell) { vector_push(&rows->cells, mem_string(cell)); }

void grid_rows_end(struct grid_rows *rows, size_t width, struct text *out) {
    struct grid grid = {.keys = 1, .rows = rows->cells.count / rows->columns - 1};
    grid.starts_group = mem_new(grid.rows, sizeof *grid.starts_group);
    for (size_t c = 0; c < rows->columns; c++) {
        struct grid_column column = {.heading = rows->cells.items[c], .words = c == 0 || c == rows->text_column};
        column.cells = mem_new(grid.rows, sizeof *column.cells);
        for (size_t row = 0; row < grid.rows; row++) {
            column.cells[row] = rows->cells.items[(row + 1) * rows->columns + c];
        }
        vector_push(&grid.columns, column);
    }
    grid_add(&grid, width, out);
    grid_free(&grid);
    vector_free(&rows->cells);
}

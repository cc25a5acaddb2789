/* grid.c - measures the columns of a table, chooses a layout that fits and formats the rows. */
#include "sim/experiments/table/grid.h"

#include <string.h>
#include <sys/param.h>

#include "sim/core/base/text/terminal.h"

enum { GUTTER = 2, NARROW_GUTTER = 1, HEADING_LINES = 2, INDENT = 2 };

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

/* Returns the position at which a line break makes the heading narrowest, or 0 if there is none. A heading can break
 * at a blank, before a slash or after an underscore. */
static size_t heading_break(const char *heading) {
    size_t length = strlen(heading);
    size_t best = 0;
    size_t best_width = length;
    for (size_t at = 1; at < length; at++) {
        bool allowed = heading[at] == ' ' || heading[at] == '/' || heading[at - 1] == '_';
        size_t width = MAX(at, length - at);
        if (allowed && width < best_width) {
            best = at;
            best_width = width;
        }
    }
    return best;
}

static void widen_for(struct placed *placed, const char *text) {
    size_t width = terminal_text_width(text);
    placed->width = MAX(placed->width, width);
}

static struct placed place(const struct grid_column *column, size_t rows, bool compact) {
    struct placed placed = {.column = column};
    for (size_t row = 0; row < rows; row++) {
        widen_for(&placed, column->cells[row]);
    }

    size_t break_at = 0;
    if (compact && terminal_text_width(column->heading) > placed.width) {
        break_at = heading_break(column->heading);
    }
    const char *second_line = column->heading + break_at;
    text_add_bytes(&placed.heading[0], column->heading, break_at);
    text_add(&placed.heading[1], "%s", second_line + strspn(second_line, " "));

    for (size_t line = 0; line < HEADING_LINES; line++) {
        widen_for(&placed, text_string(&placed.heading[line]));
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
        bool may_become_note = compact && c >= grid->keys && column->words;
        if (may_become_note && is_constant(column, grid->rows)) {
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
    size_t used = 0;
    for (size_t c = 0; c < layout->grid->keys; c++) {
        used += layout->columns.items[c].width + layout->gutter;
    }

    size_t end = from;
    for (size_t c = from; c < layout->columns.count; c++) {
        if (used + layout->columns.items[c].width > width) {
            break;
        }
        used += layout->columns.items[c].width + layout->gutter;

        /* A panel must not end between a column and one that is attached to it. */
        size_t next = c + 1;
        bool is_next_attached = next < layout->columns.count && layout->columns.items[next].column->attached;
        if (!is_next_attached) {
            end = next;
        }
    }
    return end;
}

/* Returns the number of panels that the table needs, or 0 if some column does not fit beside the key columns. */
static size_t panel_count(const struct layout *layout, size_t width) {
    size_t panels = 0;
    size_t from = layout->grid->keys;
    while (from < layout->columns.count) {
        size_t end = panel_end(layout, from, width);
        if (end == from) {
            return 0;
        }
        panels++;
        from = end;
    }
    return panels;
}

/* Adds a padded cell and the gutter after it. `line` counts the heading's lines first, then the rows. */
static void add_cell(const struct layout *layout, size_t column, size_t line, struct text *out) {
    const struct placed *placed = &layout->columns.items[column];
    const char *cell;
    if (line < HEADING_LINES) {
        cell = text_string(&placed->heading[line]);
    } else {
        cell = placed->column->cells[line - HEADING_LINES];
    }

    int padding = (int)(placed->width - terminal_text_width(cell));
    if (placed->column->words) {
        text_add(out, "%s%*s", cell, padding, "");
    } else {
        text_add(out, "%*s%s", padding, "", cell);
    }
    text_add(out, "%*s", (int)layout->gutter, "");
}

/* Adds one line of a panel without its trailing blanks, unless it is empty. */
static void panel_add_line(const struct layout *layout, size_t from, size_t end, size_t line, struct text *out) {
    SCOPED_TEXT(cells);
    for (size_t c = 0; c < layout->grid->keys; c++) {
        add_cell(layout, c, line, &cells);
    }
    for (size_t c = from; c < end; c++) {
        add_cell(layout, c, line, &cells);
    }

    size_t length = cells.length;
    while (length > 0 && cells.bytes[length - 1] == ' ') {
        length--;
    }
    if (length > 0) {
        text_add(out, "%.*s\n", (int)length, cells.bytes);
    }
}

static void add_panels(const struct layout *layout, size_t width, struct text *out) {
    const struct grid *grid = layout->grid;
    size_t from = grid->keys;
    while (from < layout->columns.count) {
        bool is_first_panel = from == grid->keys;
        if (!is_first_panel) {
            text_add(out, "\n");
        }

        size_t end = panel_end(layout, from, width);
        for (size_t line = 0; line < HEADING_LINES; line++) {
            panel_add_line(layout, from, end, line, out);
        }
        for (size_t row = 0; row < grid->rows; row++) {
            if (grid->starts_group[row]) {
                text_add(out, "\n");
            }
            panel_add_line(layout, from, end, HEADING_LINES + row, out);
        }
        from = end;
    }

    terminal_add_wrapped(out, text_string(&layout->notes), INDENT, width);
}

static void add_paragraphs(const struct grid *grid, size_t width, struct text *out) {
    SCOPED_TEXT(words);
    for (size_t row = 0; row < grid->rows; row++) {
        if (row > 0) {
            text_add(out, "\n");
        }

        for (size_t c = 0; c < grid->columns.count; c++) {
            const struct grid_column *column = &grid->columns.items[c];
            text_clear(&words);
            text_add(&words, "%s%s%s", column->heading, column->heading[0] != '\0' ? ": " : "", column->cells[row]);
            terminal_add_wrapped(out, text_trim(words.bytes), INDENT, width);
            text_add(out, "\n");
        }
    }
}

void grid_add(const struct grid *grid, size_t width, struct text *out) {
    struct layout layout = layout_new(grid, /* compact */ false);
    bool fits_in_one_panel = panel_count(&layout, width) == 1;
    if (!fits_in_one_panel) {
        layout_free(&layout);
        layout = layout_new(grid, /* compact */ true);

        /* A narrow gutter is used only if it saves a panel, or lets the table fit at all. */
        struct layout narrow = layout;
        narrow.gutter = NARROW_GUTTER;
        if (panel_count(&narrow, width) != panel_count(&layout, width)) {
            layout.gutter = NARROW_GUTTER;
        }
    }

    bool fits_in_panels = panel_count(&layout, width) > 0;
    if (fits_in_panels) {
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
    size_t rows_with_headings = rows->cells.count / rows->columns;
    struct grid grid = {.keys = 1, .rows = rows_with_headings - 1};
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

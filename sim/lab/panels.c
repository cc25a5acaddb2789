/* panels.c - see the header. */
#include "sim/lab/panels.h"

#include "sim/base/terminal.h"

enum { GAP = 2 };

struct layout {
    size_t *widths;    /* of each column */
    size_t width;      /* of a line */
    size_t first, end; /* the columns of the current panel, besides column 0 */
};

void panels_add(struct panels *panels, const char *cell) { vector_push(&panels->cells, mem_string(cell)); }

/* Column 0 gets at most half of a line, unless the whole table fits. */
static void measure(const struct panels *panels, struct layout *layout) {
    size_t *widths = layout->widths, total = GAP * (panels->columns - 1);
    for (size_t i = 0; i < panels->cells.count; i++) {
        size_t width = terminal_text_width(panels->cells.items[i]), column = i % panels->columns;
        if (width > widths[column]) {
            total += width - widths[column];
            widths[column] = width;
        }
    }
    if (total > layout->width && widths[0] > layout->width / 2) {
        widths[0] = 0; /* each label gets a line of its own */
    }
    size_t room = layout->width - widths[0] - GAP;
    for (size_t column = 1; column < panels->columns; column++) {
        widths[column] = widths[column] < room ? widths[column] : room;
    }
}

static void add_row(const struct panels *panels, const struct layout *layout, char *const *cells, struct text *out) {
    if (layout->widths[0] == 0 && cells[0][0] != '\0') {
        terminal_add_wrapped(out, cells[0], 0, layout->width);
        text_add(out, "\n");
    } else {
        terminal_add_padded(out, cells[0], layout->widths[0]);
    }
    size_t pending = 0; /* blanks that follow a left-aligned cell */
    for (size_t column = layout->first; column < layout->end; column++) {
        size_t used = terminal_text_width(cells[column]);
        size_t spare = used < layout->widths[column] ? layout->widths[column] - used : 0;
        bool is_left = column == panels->text_column;
        terminal_add_padded(out, "", pending + GAP + (is_left ? 0 : spare));
        terminal_add_wrapped(out, cells[column], layout->widths[0] + GAP, layout->width);
        pending = is_left ? spare : 0;
    }
    text_add(out, "\n");
}

void panels_end(struct panels *panels, size_t width, struct text *out) {
    struct layout layout = {.widths = mem_new(panels->columns, sizeof *layout.widths), .width = width, .end = 1};
    measure(panels, &layout);
    while (layout.end < panels->columns) {
        layout.first = layout.end;
        size_t used = layout.widths[0];
        while (layout.end < panels->columns && used + GAP + layout.widths[layout.end] <= width) {
            used += GAP + layout.widths[layout.end++];
        }
        text_add(out, "%s", layout.first > 1 ? "\n" : "");
        for (size_t i = 0; i < panels->cells.count; i += panels->columns) {
            add_row(panels, &layout, &panels->cells.items[i], out);
        }
    }
    for (size_t i = 0; i < panels->cells.count; i++) {
        mem_free(panels->cells.items[i]);
    }
    vector_free(&panels->cells);
    mem_free(layout.widths);
}

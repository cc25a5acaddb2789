/* drawing_text.c - text in gnuplot scripts: quoting, titles, captions and the names of curves. */
#include <math.h>
#include <string.h>

#include "sim/base/terminal.h"
#include "sim/lab/drawing.h"
#include "sim/lab/label.h"
#include "sim/lab/table.h"

/* Characters that fit on a line of the picture, in the title's font and in the small font. */
enum { TITLE_COLUMNS = 68, NOTE_COLUMNS = 125 };

/* gnuplot substitutes nothing inside single quotes. It misreads a doubled quote at the start of a string, so each
 * quote becomes a string of its own. */
void drawing_add_quoted(struct text *out, const char *words) {
    text_add(out, "'");
    for (const char *p = words; *p != '\0'; p++) {
        if (*p == '\'') {
            text_add(out, "' . \"'\" . '");
        } else {
            text_add_bytes(out, *p == '\n' ? " " : p, 1);
        }
    }
    text_add(out, "'");
}

/* Adds the wrapped text as one string expression. Returns the number of lines. */
static int add_lines(const char *words, size_t columns, struct text *out) {
    struct text wrapped = {0};
    terminal_add_wrapped(&wrapped, words, 0, columns);
    int count = 0;
    char *rest = wrapped.bytes;
    while (rest != NULL && *rest != '\0') {
        text_add(out, count++ > 0 ? " . \"\\n\" . " : "");
        drawing_add_quoted(out, strsep(&rest, "\n"));
    }
    text_add(out, count == 0 ? "''" : "");
    text_free(&wrapped);
    return count;
}

/* Draws the title as a label that is centred on the picture. gnuplot centres its own title on the graph, so a wide
 * legend would push that title off the picture. */
void drawing_add_title(const char *title, const char *changes, struct text *out) {
    text_add(out, "set label 1 ");
    double top = 0.96 - 0.05 * add_lines(title, TITLE_COLUMNS, out);
    text_add(out, " at screen 0.5, 0.96 center font ',24'\n");
    if (changes != NULL && changes[0] != '\0') {
        text_add(out, "set label 2 ");
        int lines = add_lines(changes, NOTE_COLUMNS * 3 / 4, out);
        text_add(out, " at screen 0.5, %.3f center font ',16'\n", top);
        top -= 0.035 * lines;
    }
    text_add(out, "set tmargin at screen %.3f\n", fmax(top - 0.02, 0.6));
}

void drawing_add_caption(const char *caption, struct text *out) {
    if (caption != NULL && caption[0] != '\0') {
        text_add(out, "set label 3 ");
        double height = 0.028 * add_lines(caption, NOTE_COLUMNS, out);
        text_add(out, " at screen 0.02, %.3f left font ',13'\nset bmargin at screen %.3f\n", height, height + 0.16);
    }
}

const char *drawing_shown(const char *value) { return strcmp(value, "inf") == 0 ? "unlimited" : value; }

void drawing_add_label(const struct drawing_data *data, const size_t *columns, size_t count, size_t row,
                       struct text *label) {
    for (size_t k = 0; k < count; k++) {
        size_t column = columns[k];
        const char *name = drawing_cell(data, 0, column), *value = drawing_cell(data, row, column);
        text_add(label, "%s", k > 0 ? ", " : "");
        if (strcmp(name, "algorithm") != 0 && strcmp(name, "workload") != 0) {
            text_add(label, "%s ", label_distinct(name, data->cells, data->width));
        }
        const char *unit = isfinite(table_value(value)) ? label_unit(name, drawing_cell(data, row, 1)) : "";
        text_add(label, "%s%s%s", drawing_shown(value), unit[0] != '\0' && strcmp(unit, "share") != 0 ? " " : "",
                 strcmp(unit, "share") != 0 ? unit : "");
    }
}

void drawing_add_empty_plot(struct text *out) {
    text_add(out, "set label 4 'no values' at graph 0.5, 0.5 center\nunset tics\nplot [0:1] [0:1] -1 notitle\n");
}

/* drawing.h - the gnuplot script of one figure. */
#ifndef CCSIM_LAB_DRAWING_H
#define CCSIM_LAB_DRAWING_H

#include <stdbool.h>
#include <stddef.h>

#include "sim/base/text.h"
#include "sim/lab/experiment.h"

/* The content of the figure's source, summary.csv for example, taken apart, and the notes on it. */
struct drawing_data {
    char **cells; /* row after row, the header first */
    size_t width, rows;
    const bool *misleading;        /* by row: the point is marked or left out; NULL: none is */
    const char *changes, *caption; /* the text under the title and under the graph; NULL: none */
};

/* Adds the script; false, with a sentence, if the figure names a column that is not there. It reads the source in the
 * directory gnuplot runs in; picture_head says what it draws. */
bool drawing_script(const struct figure *figure, const struct drawing_data *data, struct text *script,
                    struct text *error);

/* ---- What the kinds of figures share ---- */

enum { DRAWING_COLOURS = 7 };
extern const char *const drawing_colours[DRAWING_COLOURS];

static inline const char *drawing_cell(const struct drawing_data *data, size_t row, size_t column) {
    return data->cells[row * data->width + column];
}
static inline bool drawing_misleads(const struct drawing_data *data, size_t row) {
    return data->misleading != NULL && data->misleading[row];
}
/* data->width if there is no such column. */
size_t drawing_column(const struct drawing_data *data, const char *name);
bool drawing_varies(const struct drawing_data *data, size_t column);
/* Files say inf where people say unlimited. */
const char *drawing_shown(const char *value);
/* Adds a string as gnuplot's single quotes hold it. */
void drawing_add_quoted(struct text *out, const char *words);
/* Adds the name of a curve from these columns of one of its rows: "2pl, cpus 4". */
void drawing_add_label(const struct drawing_data *data, const size_t *columns, size_t count, size_t row,
                       struct text *label);
/* Add the commands that place wrapped text above or below the graph and make room for it. */
void drawing_add_title(const char *title, const char *changes, struct text *out);
void drawing_add_caption(const char *caption, struct text *out);
/* Adds the plot command of a figure without values. */
void drawing_add_empty_plot(struct text *out);
/* Output, title, labels, frame. */
void drawing_head(const struct figure *figure, const struct drawing_data *data, const char *title, struct text *out);

/* drawing_map.c: a map, all of whose columns are there. False, with a sentence, if an axis is left open. */
bool drawing_map(const struct figure *figure, const struct drawing_data *data, struct text *script, struct text *error);

#endif

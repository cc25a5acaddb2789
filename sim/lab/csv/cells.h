/* cells.h - the cells of a CSV file. */
#ifndef CCSIM_LAB_CSV_CELLS_H
#define CCSIM_LAB_CSV_CELLS_H

#include <stddef.h>

#include "sim/lab/picture/canvas.h"

/* The cells of the figure's CSV file, and the notes to print with them. */
struct cells {
    char **cells; /* row after row, the header first */
    size_t width, rows;
    const bool *misleading;        /* true for each row that starvation makes misleading; may be NULL */
    char *const *limits;           /* for each row, what limits its curve, or NULL; may be NULL */
    const char *changes, *caption; /* the text under the title and under the graph; NULL: none */
    struct canvas canvas;
};

static inline const char *cells_at(const struct cells *data, size_t row, size_t column) {
    return data->cells[row * data->width + column];
}
/* Returns the index of the named column, or data->width if there is none. */
size_t cells_column(const struct cells *data, const char *name);
/* Numbers the distinct combinations of the cells in `columns` from 0, in the order in which they first appear. Returns
 * the number for each row after the header. Free the result with mem_free. */
size_t *cells_number_values(const struct cells *data, const size_t *columns, size_t count);

#endif

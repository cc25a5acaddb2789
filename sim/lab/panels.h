/* panels.h - a text table that fits a given width without losing a cell.
 *
 * Columns that do not fit continue in another panel below, which repeats the first column. A cell that is too wide even
 * there is wrapped. */
#ifndef CCSIM_LAB_PANELS_H
#define CCSIM_LAB_PANELS_H

#include "sim/base/memory.h"
#include "sim/base/text.h"

struct panels {
    VECTOR(char *) cells; /* row by row, the heading first */
    size_t columns;       /* at least 2 */
    size_t text_column;   /* aligned left, like column 0; all other columns are aligned right */
};

void panels_add(struct panels *panels, const char *cell);
/* Adds the table to `out` and frees the cells. */
void panels_end(struct panels *panels, size_t width, struct text *out);

#endif

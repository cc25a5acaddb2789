/* play_columns.h - columns of text that fit a given width. A cell that is too wide continues on the next line. */
#ifndef CCSIM_SCHEDULES_SHOW_PLAY_COLUMNS_H
#define CCSIM_SCHEDULES_SHOW_PLAY_COLUMNS_H

#include "sim/core/base/text/text.h"

/* {0} is a column without cells. */
struct play_column {
    size_t width;
    size_t min_width; /* the narrowest width at which no word is split */
};

/* Widens the column to hold `cell`. */
void play_column_measure(struct play_column *column, const char *cell);
/* Narrows the widest columns until a row fits `width`. Returns false if that is impossible. */
bool play_columns_fit(struct play_column *columns, size_t count, size_t width);
/* Adds a row of cells that were measured, without trailing blanks. */
void play_columns_add_row(const struct play_column *columns, const struct text *cells, size_t count, struct text *out);
/* Adds a table that fits standard output. `cells` has rows * count items. The first row holds the titles. */
void play_columns_add_grid(const struct text *cells, size_t rows, size_t count, struct text *out);

#endif

/* csv.h - a whole CSV file in memory.
 *
 * csv_read also takes a file that a spreadsheet or a script has saved, and returns the cells in the form in which ccsim
 * wrote them. All other code can therefore rely on that form. */
#ifndef CCSIM_EXPERIMENTS_CSV_CSV_H
#define CCSIM_EXPERIMENTS_CSV_CSV_H

#include "sim/core/base/text/text.h"
#include "sim/experiments/csv/cells.h"
#include "sim/system/release.h"

struct csv {
    char *content;
    struct cells cells; /* the cells point into `content` */
    size_t *lines;      /* csv_read: the line of each row in the file, before any sorting */
};

enum csv_type { CSV_NUMBER, CSV_TEXT, CSV_AXIS /* a number or a word */ };

struct csv_layout {
    const char *header; /* the wanted columns in their order, as a line of CSV. Other columns are dropped */
    size_t required;    /* the file must have this many of the first columns, and may lack the others */
    enum csv_type (*type_of)(const char *name, size_t column, const void *context);
    const void *context;
    bool may_be_empty;
    size_t rows_max;      /* only this many rows below the header are read; 0: all */
    const char *restore;  /* the command that writes the file again */
    const char *advice;   /* ends each message in place of `restore`, for a file that the user has written */
    struct text *dropped; /* receives the headings of the dropped columns, as csv_list_heading adds them; may be NULL */
};

/* After a message on stderr, returns EXIT_CODE_INCOMPLETE if the file cannot be opened, and EXIT_CODE_USAGE if its content is
 * invalid. Free `csv` in all cases. */
enum exit_code csv_read(struct csv *csv, const char *path, const struct csv_layout *layout);

/* Adds a heading in quotes to a list for a message. */
void csv_list_heading(const char *heading, struct text *list);

/* Splits a copy of `text`, which ccsim made. Returns false if its records differ in their number of cells. */
bool csv_parse(struct csv *csv, const char *text, const char *path);

/* To build a table in memory, push its cells to a text, row after row, and then call csv_take. csv_push adds `cell` and
 * a terminator. Text that was added since the last push becomes the start of that cell. */
void csv_push(struct text *content, const char *cell);
/* Pushes the first `count` cells of a row. */
void csv_push_cells(struct text *content, const struct cells *file, size_t row, size_t count);
/* Replaces the cells of `csv` by the pushed cells, which form `rows` rows of equal width. Leaves `content` empty. */
void csv_take(struct csv *csv, struct text *content, size_t rows);

/* Adds the cells as the text of a CSV file. */
void csv_add(const struct cells *cells, struct text *out);

/* A row and its place in a new order. */
struct csv_rank {
    double first, second;
    size_t row;
};
/* Sorts `ranks`, which has an item for each row after the header. Returns the cells in that order; ties keep theirs.
 * Free the array with mem_free. */
char **csv_sorted(const struct cells *cells, struct csv_rank *ranks);

void csv_free(struct csv *csv);

#endif

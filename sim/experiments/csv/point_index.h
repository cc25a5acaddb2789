/* point_index.h - finds the rows of one point in a result file that has several rows for each point. */
#ifndef CCSIM_EXPERIMENTS_CSV_POINT_INDEX_H
#define CCSIM_EXPERIMENTS_CSV_POINT_INDEX_H

#include "sim/experiments/csv/cells.h"

struct point_index {
    const struct cells *file;
    size_t keys;  /* the number of columns that identify a point */
    size_t *rows; /* sorted by point. The rows of one point keep their order */
    size_t count;
};

/* A file with fewer than `keys` columns has no point. */
struct point_index point_index_new(const struct cells *file, size_t keys);
void point_index_free(struct point_index *index);

/* Returns the first row with the point of `wanted`, or 0. */
size_t point_index_find(const struct point_index *index, struct cells_row wanted);

/* Returns the file's header, and its rows with the point of `wanted`. The strings are shared with the file. Free `cells`
 * with mem_free. */
struct cells point_index_rows(const struct point_index *index, struct cells_row wanted);

#endif

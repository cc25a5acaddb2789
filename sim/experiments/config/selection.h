/* selection.h - selects rows of a result file by the values of its axes: `2pl occ system.cpus=4,8`.
 *
 * A row is selected if it has one of the given values on each axis that the words mention. A value needs `KEY=` only
 * if several axes have it. `KEY=max` is the largest value of an axis. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_SELECTION_H
#define CCSIM_EXPERIMENTS_CONFIG_SELECTION_H

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/cells.h"

struct selection_term {
    size_t column;
    const char *cell; /* points into the cells of the result file */
};

/* {0} selects all rows. Free `terms` with vector_free. */
struct selection {
    VECTOR(struct selection_term) terms;
};

/* Whether the cell holds the value as a config or a flag spells it, such as 1000 for `1s`. */
bool selection_is_value(const char *cell, const char *word);
/* Adds the values that the words name to the selection. Skips a value that the file lacks, and returns false with a
 * message about the first such value. */
bool selection_add(struct selection *selection, const struct cells *data, const char *words, struct text *error);
bool selection_mentions(const struct selection *selection, size_t column);
/* Whether the row is selected. `data` may be any CSV file of the same results, because all start with the same axes. */
bool selection_has(const struct selection *selection, const struct cells *data, size_t row);
/* Returns the header and the selected rows, or 0 rows if the selection leaves none. Free `cells` with mem_free. */
struct cells selection_rows(const struct selection *selection, const struct cells *all);

#endif

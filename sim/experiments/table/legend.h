/* legend.h - names the points of a measurement on a terminal as the legend of its figures does.
 *
 * `table` is any table that begins with the columns of a point. A simulation keeps its values, because the lines on its
 * limits refer to them. */
#ifndef CCSIM_EXPERIMENTS_TABLE_LEGEND_H
#define CCSIM_EXPERIMENTS_TABLE_LEGEND_H

#include "sim/experiments/analysis/analysis.h"
#include "sim/experiments/table/grid.h"

/* Returns the figure whose names apply, or NULL. The other functions accept NULL. */
const struct figure *legend_find(const struct analysis *analysis);

/* Whether the column is an axis, and each of its values has a name. */
bool legend_names_axis(const struct figure *legend, const struct cells *table, size_t column);
/* Returns the names of such an axis as a column without a heading. */
struct grid_column legend_column(const struct figure *legend, const struct cells *table, size_t column);
/* Adds the names of the point's values. The algorithm comes first, unless the names make it needless. */
void legend_add_curve(const struct figure *legend, struct cells_row point, struct text *out);

#endif

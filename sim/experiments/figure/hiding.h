/* hiding.h - what a figure's key `hide` names: values of the sweep (selection.h), and metrics of its y.
 *
 * Hidden parts count for the layout, and only their drawing is skipped. So slides that hide different parts of one
 * figure have the same axes, margins and colours. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_HIDING_H
#define CCSIM_EXPERIMENTS_FIGURE_HIDING_H

#include "sim/experiments/config/figure.h"
#include "sim/experiments/csv/cells.h"

/* Returns false with a message if a word is neither a value in the data nor a metric of the figure. */
bool hiding_check(const struct figure *figure, const struct cells *data, struct text *error);
/* Returns whether each row is hidden. Free the array with mem_free. */
bool *hiding_find_rows(const struct figure *figure, const struct cells *data);
bool hiding_has_metric(const struct figure *figure, const char *metric);

#endif

/* panels.h - divides the rows of a figure among its panels, one for each value of the key `panel`. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_PANELS_H
#define CCSIM_EXPERIMENTS_FIGURE_PANELS_H

#include "sim/core/base/memory.h"
#include "sim/experiments/config/figure_x.h"
#include "sim/experiments/figure/drawing.h"

enum { PANELS_MAX = 6 };

/* A figure without panels has no keys, and all its rows are in the panel 0. */
struct panels {
    VECTOR(size_t) keys; /* the columns that tell the panels apart: the figure's key, and those zipped with it */
    VECTOR(size_t) rows; /* the first row of each panel */
    size_t *places;      /* for each row: the index of its panel */
};

struct panels panels_find(const struct figure *figure, const struct cells *data);
void panels_free(struct panels *panels);
size_t panels_count(const struct figure *figure, const struct cells *data);
bool panels_have_key(const struct panels *panels, size_t column);

/* Returns the axis whose values a curve joins. That is x, or the innermost axis within a panel if x is a metric. */
size_t panels_curve_axis(const struct figure *figure, const struct cells *summary);

/* Returns the key that gives a standard figure of one metric its panels, or NULL. It needs several algorithms, and
 * two to four values of one setting besides x. The key points into `summary`. */
char *panels_default_key(const struct figure *figure, const struct cells *summary);

/* Whether each panel would have only one value of x. */
bool panels_take_x(const struct figure *figure, const struct cells *data);
/* Returns the best x axis that varies within a panel. Its key is NULL if there is none. */
struct figure_x panels_choose_x(const struct figure *figure, const struct cells *summary);

/* Returns false with a message if the figure cannot have its panels. */
bool panels_check(const struct figure *figure, const struct cells *data, struct text *error);
/* Before the runs: returns false with a message if a figure of the experiment would have too many panels. */
bool panels_check_planned(const struct experiment *experiment, struct text *error);

/* Whether the panels take two rows on the canvas. */
bool panels_need_two_rows(size_t count, const struct canvas *canvas);

#endif

/* figure_x.h - chooses a figure's x axis among the settings that vary. */
#ifndef CCSIM_EXPERIMENTS_CONFIG_FIGURE_X_H
#define CCSIM_EXPERIMENTS_CONFIG_FIGURE_X_H

#include <stddef.h>

#include "sim/experiments/csv/cells.h"

/* A column of the results that could be the x axis. Start with {.key = KEY}, and add its values. */
struct figure_x {
    const char *key;
    size_t values;
    bool has_words;
    double lowest, highest;
};

/* Counts one more distinct value, written as in a CSV file. */
void figure_x_add(struct figure_x *x, const char *cell);
/* Describes a column of a result file. */
struct figure_x figure_x_of_column(const struct cells *data, size_t column);

/* Whether the key is the number of clients or the arrival rate. */
bool figure_x_is_load(const char *key);

/* Whether `x` varies, and makes at least as good an x axis as `other`. The load is best. Then come other numbers,
 * words, and the algorithm. Among equals, more values are better. */
bool figure_x_is_preferred(const struct figure_x *x, const struct figure_x *other);

/* Returns the best x axis of a table like summary.csv. Its key is NULL if nothing varies. */
struct figure_x figure_x_of_summary(const struct cells *summary);

/* Whether the values are so far apart that they need a logarithmic axis. */
bool figure_x_is_wide(const struct figure_x *x);

enum { FIGURE_SLIDE_CURVES_MAX = 10, FIGURE_SLIDE_BARS_MAX = 20 };

/* Whether the overview can show this number of points over the axis. */
bool figure_x_fits_slide(const struct figure_x *x, size_t points);

#endif

/* method.h - says how many runs a summary rests on, and how long they were. */
#ifndef CCSIM_EXPERIMENTS_TABLE_METHOD_H
#define CCSIM_EXPERIMENTS_TABLE_METHOD_H

#include "sim/experiments/csv/cells.h"
#include "sim/experiments/sweep/experiment.h"

/* Adds such words as `5 replications of 100 s after 20 s of warm-up, seed 1`. `facts` may be NULL. */
void method_add(const struct experiment_facts *facts, const struct cells *summary, double replications_min,
                double replications_max, struct text *out);

/* Whether the points were measured for different times, so that their counts do not compare. Those of a burst do. */
bool method_has_unequal_lengths(const struct cells *summary);
/* Adds a line that says so if the points have unequal lengths, and one of the columns is a count. Blanks separate the
 * names in `columns`. */
void method_add_count_warning(const struct cells *summary, const char *columns, struct text *out);

/* Adds the measured time of the points' runs, such as `40 s` or `10 to 80 s`. */
void method_add_lengths(const struct cells *summary, struct text *out);

#endif

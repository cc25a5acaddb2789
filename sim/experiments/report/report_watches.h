/* report_watches.h - sums up watches.csv in words. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_WATCHES_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_WATCHES_H

#include "sim/core/base/text/text.h"
#include "sim/experiments/csv/cells.h"

/* Adds a line for each watch and point, such as `backlog: 3 at first, 41 at most, 5 at the end`. The line describes the
 * run with the highest value. `watches` may have 0 rows. */
void report_watches_add_lines(const struct cells *watches, struct text *out);

#endif

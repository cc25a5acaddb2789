/* point_rows.h - judges a point from its rows of the result files (mark.h). */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_POINT_ROWS_H
#define CCSIM_EXPERIMENTS_ANALYSIS_POINT_ROWS_H

#include "sim/experiments/analysis/shortfall.h"
#include "sim/experiments/analysis/warning.h"

/* Sets point->mark. `runs` and `types` hold the header and the point's rows of runs.csv and types.csv. Both may have
 * 0 rows. `experiment` may be NULL if the point's number is unknown. If `blames` is NULL, a shortfall that the
 * summary already shows is kept. */
void mark_point(struct advice_point *point, const struct experiment *experiment, const struct cells *runs,
                const struct cells *types, const struct blames *blames);
/* Adds up the same rows for shortfall_judge. The result points into `types`. */
struct shortfall_evidence mark_shortfall_evidence(const struct cells *runs, const struct cells *types);

#endif

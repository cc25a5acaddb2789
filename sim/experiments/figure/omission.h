/* omission.h - leaves the empty graphs out of an overview, and says in its caption what they would have shown. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_OMISSION_H
#define CCSIM_EXPERIMENTS_FIGURE_OMISSION_H

#include "sim/experiments/config/figure.h"
#include "sim/experiments/csv/cells.h"

/* Aborts or waits below this value hardly matter. An axis that ended lower would make their noise look like a finding.
 * Returns 0 for other metrics. */
double omission_negligible_value(const struct cells *data, const char *metric);

/* If the figure is an overview of the usual metrics, points figure->y to `kept`, which gets the metrics whose graphs
 * show something. Each other metric gets a sentence, either in `warnings` or in figure->caption, which is allocated
 * anew. A canvas without a caption keeps all graphs. With `counts_jobs`, the jobs replace the commits. */
void omission_apply(struct figure *figure, const struct cells *data, bool counts_jobs, struct text *kept,
                    struct text *warnings);

#endif

/* overview.h - checks that the overview has room for the results. `data` holds the selected rows of summary.csv. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_OVERVIEW_H
#define CCSIM_EXPERIMENTS_FIGURE_OVERVIEW_H

#include "sim/experiments/figure/drawing.h"

/* Whether the curves fit on one slide. If not, prints one line with a command that selects fewer. */
bool overview_check_size(const struct figure *figure, const struct cells *data, const char *folder);

#endif

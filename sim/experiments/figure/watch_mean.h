/* watch_mean.h - the mean of a watch over the runs of each point.
 *
 * Runs of different lengths take their values at different times, and a line through all of them would zigzag between the
 * runs. So each run is read at the times of the shortest one. The mean then falls only where some run does. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_WATCH_MEAN_H
#define CCSIM_EXPERIMENTS_FIGURE_WATCH_MEAN_H

#include "sim/experiments/csv/csv.h"

/* `data` has the rows of watches.csv for one watch. It gets the rows of the means, which `means` owns. */
void watch_mean_make(struct cells *data, struct csv *means);

#endif

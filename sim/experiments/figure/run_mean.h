/* run_mean.h - the mean of a series or a watch over the runs of each point.
 *
 * Runs of different lengths take their values at different times, and a line through all of them would zigzag between the
 * runs. So each run is read at the times of the shortest one. The mean then falls only where some run does.
 * If no run has a value at some time, the mean is empty too, and its curve has a gap. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_RUN_MEAN_H
#define CCSIM_EXPERIMENTS_FIGURE_RUN_MEAN_H

#include "sim/experiments/csv/csv.h"

/* `data` has rows of series.csv, or those of one watch in watches.csv. It gets the rows of the means, which `means` owns.
 * The rows of a point follow each other. */
void run_mean_make(struct cells *data, struct csv *means);

#endif

/* own_distance.h - a table of the distances between the user's own points (own_points.h) and the results.
 *
 * A point is compared only with runs of the same settings. Nothing is interpolated, because a curve can collapse between
 * two of its points. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_OWN_DISTANCE_H
#define CCSIM_EXPERIMENTS_FIGURE_OWN_DISTANCE_H

#include "sim/experiments/analysis/analysis.h"

/* Prints the table for the points in the folder of `analysis`. It prints nothing if the folder has none. */
void own_distance_print(const struct analysis *analysis);

#endif

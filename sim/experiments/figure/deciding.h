/* deciding.h - names the settings that decide which algorithm wins, for the line under the overview's title. */
#ifndef CCSIM_EXPERIMENTS_FIGURE_DECIDING_H
#define CCSIM_EXPERIMENTS_FIGURE_DECIDING_H

#include "sim/experiments/csv/cells.h"
#include "sim/experiments/sweep/experiment.h"

/* Adds a list such as `100 rows, 32 clients, 4 CPUs, free locks`. It has the settings that are the same at all rows of
 * `summary`. A measurement gets only the settings that reach the server. `experiment` may be NULL.
 * Returns the bit set of the settings that it has named. */
unsigned deciding_add(const struct experiment *experiment, const struct cells *summary, bool is_measured,
                      struct text *out);

/* Whether the overview need not list KEY=VALUE as a change: it names that setting anyway, or the key is about the method. */
bool deciding_replaces(const char *set, unsigned named);

#endif

/* storm_steps.h - lists what the transactions of a violation did, in the order of time.
 *
 * A cycle alone is no schedule: the fault may depend on when a transaction began, or on its other statements. So the
 * world runs again and records its history (docs/lookup/history-format.md). */
#ifndef CCSIM_STORM_STORM_STEPS_H
#define CCSIM_STORM_STORM_STEPS_H

#include "sim/core/exec/run.h"

/* Adds a line for each step of the transactions that `witness` names, such as T7. `spec` must ask for the certifier. */
void storm_steps_add(const struct run_spec *spec, const char *witness, struct text *out);

#endif

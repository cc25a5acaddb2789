/* preload.h - fills a workload's tables once for all runs that share them.
 *
 * The process keeps the filled tables as images (run_image.h). Each run works in a forked copy of the process, and
 * sends its result back through a pipe. The kernel copies only the pages that the run writes. The check of a config
 * makes the images before the workers start, so the workers inherit them.
 *
 * Images change no result. */
#ifndef CCSIM_EXPERIMENTS_PRELOAD_PRELOAD_H
#define CCSIM_EXPERIMENTS_PRELOAD_PRELOAD_H

#include "sim/core/exec/run.h"

/* Whether the algorithm or the SQL is only a stand-in from stored results, which cannot be simulated. */
bool preload_has_stand_in(const struct run_spec *spec);
/* Like run_simulate. If the copy crashes or exits, this process ends in the same way. A stand-in gets an empty result. */
void preload_simulate(const struct run_spec *spec, struct run_result *result);

#endif

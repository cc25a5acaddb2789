/* live_measure.h - one timed run on a real server. */
#ifndef CCSIM_LIVE_MEASURE_LIVE_MEASURE_H
#define CCSIM_LIVE_MEASURE_LIVE_MEASURE_H

#include "sim/exec/run.h"
#include "sim/live/target/live_target.h"

/* The twin of run_simulate, for the workload sql. */
void live_measure(const struct live_target *target, const struct run_spec *spec, struct run_result *result);

#endif

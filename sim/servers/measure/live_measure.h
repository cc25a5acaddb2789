/* live_measure.h - one timed run on a real server. */
#ifndef CCSIM_SERVERS_MEASURE_LIVE_MEASURE_H
#define CCSIM_SERVERS_MEASURE_LIVE_MEASURE_H

#include "sim/experiments/run/lab.h"

enum {
    LIVE_OPEN_CONNECTIONS = 64, /* serve the arrivals if system.mpl is not set */
    LIVE_TERMINALS_MAX = 10000
};

/* The number of connections that the users of the run share. */
size_t live_measure_connections(const struct run_spec *spec);
/* For struct lab_server. `target` is an open struct live_target, and the workload is sql. */
void live_measure(const void *target, const struct run_spec *spec, struct run_result *result,
                  struct lab_remarks *remarks);
/* Like live_measure, for a caller that needs every run. It repeats the run once after a lost connection. */
void live_measure_with_retry(const void *target, const struct run_spec *spec, struct run_result *result,
                             struct lab_remarks *remarks);

#endif

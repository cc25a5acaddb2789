/* live_measure.h - one timed run on a real server. */
#ifndef CCSIM_SERVERS_MEASURE_LIVE_MEASURE_H
#define CCSIM_SERVERS_MEASURE_LIVE_MEASURE_H

#include "sim/experiments/run/lab.h"
#include "sim/servers/target/live_target.h"

enum {
    LIVE_OPEN_CONNECTIONS = 64, /* serve the arrivals if system.mpl is not set */
    LIVE_TERMINALS_MAX = 10000
};

/* For experiment_request.default_live_seed. Existing tables hold the keys of earlier commands, so each process gets a
 * new seed for them. Returns 0 for a scratch. */
uint64_t live_measure_default_seed(const struct live_order *order);
/* The number of connections that the users of the run share. */
size_t live_measure_connections(const struct run_spec *spec);
/* The number of drivers. Each has at least one connection. */
size_t live_measure_drivers(const struct run_spec *spec);
/* For struct lab_server. `target` is an open struct live_target, and the workload is sql. */
void live_measure(const void *target, const struct run_spec *spec, struct run_result *result,
                  struct lab_remarks *remarks);
/* Like live_measure, for a caller that needs every run. It repeats the run once after a lost connection. */
void live_measure_with_retry(const void *target, const struct run_spec *spec, struct run_result *result,
                             struct lab_remarks *remarks);

#endif

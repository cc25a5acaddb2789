/* server_measure.h - one timed run on a real server. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_MEASURE_H
#define CCSIM_SERVERS_MEASURE_SERVER_MEASURE_H

#include "sim/experiments/run/runner.h"
#include "sim/servers/target/server_target.h"

enum {
    SERVER_OPEN_CONNECTIONS = 64, /* serve the arrivals if system.mpl is not set */
    SERVER_TERMINALS_MAX = 10000
};

/* For experiment_request.default_server_seed. In place, the tables hold the keys of earlier commands, so each process gets a
 * new seed for them. Returns 0 for a scratch. */
uint64_t server_measure_default_seed(const struct server_order *order);
/* The number of connections that the users of the run share. */
size_t server_measure_connections(const struct run_spec *spec);
/* Each type that runs once has a further connection, outside the pool. */
size_t server_measure_one_offs(const struct run_spec *spec);
/* The number of drivers. Each has at least one connection. */
size_t server_measure_drivers(const struct run_spec *spec);
/* For struct runner_server. `target` is an open struct server_target, and the workload is sql. */
void server_measure(const void *target, const struct run_spec *spec, struct run_result *result,
                    struct runner_remarks *remarks);
/* Like server_measure, for a caller that needs every run. It repeats the run once after a lost connection. */
void server_measure_with_retry(const void *target, const struct run_spec *spec, struct run_result *result,
                               struct runner_remarks *remarks);

#endif

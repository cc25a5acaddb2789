/* server_versions.h - finds a comparison whose versions would send the same statements to existing tables. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_VERSIONS_H
#define CCSIM_SERVERS_MEASURE_SERVER_VERSIONS_H

#include "sim/experiments/sweep/experiment.h"
#include "sim/servers/target/server_target.h"

/* Comments, blanks and the names of the types do not count. Equal versions give false: they measure the noise. */
bool server_versions_differ_only_in_skipped(const struct experiment *experiment, const struct server_target *target);

#endif

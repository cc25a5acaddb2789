/* server_turns.h - decides whether two versions can be compared in short runs.
 *
 * A machine's speed drifts within seconds. If the versions take short turns, the drift affects both alike, and the
 * same time gives a far narrower interval. But a short run misses whatever is slow: a deadlock timer, a backoff, or a
 * table that grows. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_TURNS_H
#define CCSIM_SERVERS_MEASURE_SERVER_TURNS_H

#include "sim/servers/measure/server_experiment.h"
#include "sim/system/workers.h"

/* Reads the SQL, and makes a trial run at each point. A failed trial prints nothing, because the real run will say why. */
enum workers_end server_turns_try(const struct experiment *experiment, const struct server_request *request,
                                  bool *may_be_short);

#endif

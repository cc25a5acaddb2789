/* live_outage.h - waits for a server that restarts.
 *
 * Connecting itself never waits. A restarted server gives the ids of ccsim's old connections to other programs, so
 * live_end must not reach it. */
#ifndef CCSIM_SERVERS_TARGET_LIVE_OUTAGE_H
#define CCSIM_SERVERS_TARGET_LIVE_OUTAGE_H

#include "sim/servers/target/live_target.h"

enum {
    LIVE_OUTAGE_RUN_SECONDS = 15, /* the wait after a lost run */
    LIVE_OUTAGE_CLOSE_SECONDS = 5 /* the wait before the scratch is dropped */
};

/* Returns true as soon as the server accepts a connection, and false after `seconds` or an interruption. */
bool live_outage_wait(const struct live_target *target, int seconds);

#endif

/* server_outage.h - waits for a server that restarts.
 *
 * Connecting itself never waits. A restarted server gives the ids of ccsim's old connections to other programs, so
 * server_end must not reach it. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_OUTAGE_H
#define CCSIM_SERVERS_TARGET_SERVER_OUTAGE_H

#include "sim/servers/target/server_target.h"

enum {
    SERVER_OUTAGE_RUN_SECONDS = 15, /* the wait after a lost run */
    SERVER_OUTAGE_CLOSE_SECONDS = 5 /* the wait before the scratch is dropped */
};

/* Returns true as soon as the server accepts a connection, and false after `seconds` or an interruption. */
bool server_outage_wait(const struct server_target *target, int seconds);

#endif

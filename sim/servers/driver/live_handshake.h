/* live_handshake.h - connects to MySQL or MariaDB with the TLS that the user has asked for. Only live_mysql.c uses it. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_HANDSHAKE_H
#define CCSIM_SERVERS_DRIVER_LIVE_HANDSHAKE_H

#include "sim/servers/driver/live_link.h"
#include "sim/servers/driver/live_login.h"

/* These enclose the library's calls that connect link->handle. Only one link can be between them at a time. A failure
 * goes into the link's answer. If live_handshake_begin fails, do not connect, and do not call live_handshake_end. */
bool live_handshake_begin(struct live_link *link, const struct live_login *login);
void live_handshake_end(void);

#endif

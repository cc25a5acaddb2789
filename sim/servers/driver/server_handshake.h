/* server_handshake.h - connects to MySQL or MariaDB with the TLS that the user has asked for. Only server_mysql.c uses it. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_HANDSHAKE_H
#define CCSIM_SERVERS_DRIVER_SERVER_HANDSHAKE_H

#include "sim/servers/driver/server_link.h"
#include "sim/servers/driver/server_login.h"

/* These enclose the library's calls that connect link->handle. Only one link can be between them at a time. A failure
 * goes into the link's answer. If server_handshake_begin fails, do not connect, and do not call server_handshake_end. */
bool server_handshake_begin(struct server_link *link, const struct server_login *login);
void server_handshake_end(void);

#endif

/* server_order.h - what the value of --on names. Call these functions after server_order_check. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_ORDER_H
#define CCSIM_SERVERS_TARGET_SERVER_ORDER_H

#include "sim/servers/target/server_target.h"

const struct server_driver *server_order_driver(const struct server_order *order);
/* Adds the FILE of sqlite:FILE. */
void server_order_file(const struct server_order *order, struct text *path);
/* Whether the value of --in-place names this database on the server that the link has reached. */
[[nodiscard]] bool server_order_confirms(const struct server_order *order, const struct server_link *link,
                                         const char *database, struct text *error);
/* Adds the URL of an existing server. Returns false for a temporary target. */
bool server_order_url(const struct server_order *order, struct text *url);

#endif

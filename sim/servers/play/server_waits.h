/* server_waits.h - asks a server for the details of a wait. If the server gives no answer, the detail is left out. */
#ifndef CCSIM_SERVERS_PLAY_SERVER_WAITS_H
#define CCSIM_SERVERS_PLAY_SERVER_WAITS_H

#include "sim/servers/script/server_script.h"

/* How long `sql` may wait for a table on this idle connection. INT64_MAX: no limit is known. */
int64_t server_waits_table_timeout_ns(struct server_link *link, const char *sql);
/* The table in which `waiter` needs a lock, if only a trigger, a routine or a foreign key leads from `sql` to it.
 * Otherwise NULL. */
const char *server_waits_hidden_table(struct server_script *instance, const struct server_link *waiter, const char *sql,
                                      struct sql_arena *arena);

#endif

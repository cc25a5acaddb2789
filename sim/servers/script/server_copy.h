/* server_copy.h - fills the scratch with a copy of the user's database (server_source.h).
 *
 * The dump goes through ccsim's own connection, so it can be adapted like a dump in a set-up. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_COPY_H
#define CCSIM_SERVERS_SCRIPT_SERVER_COPY_H

#include "sim/servers/target/server_target.h"

/* Makes the first copy, unless it exists. Only the process that owns the target may call this. */
bool server_copy_take(const struct server_target *target, struct text *error);
/* Ends all clients, and gives the scratch the rows of the first copy again. */
bool server_copy_restore(const struct server_target *target, struct text *error);

#endif

/* server_claim.h - tells the scratch of a running ccsim from the leftover of a killed one.
 *
 * Connections alone cannot tell. A server may end the idle connections of a running ccsim, and it notices that a client
 * was killed only after the client's statement. So a scratch's name begins with a digest of the machine, and its owner
 * binds a local socket of the same name, which the kernel frees when the process ends. Nothing listens on that socket.
 *
 * The socket of another machine cannot be seen. Its scratch is a leftover if it has no connection, busy or idle, in two
 * looks. A running ccsim has no connection only between two runs, and the next run creates a missing scratch again. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_CLAIM_H
#define CCSIM_SERVERS_TARGET_SERVER_CLAIM_H

#include "sim/servers/target/server_target.h"

/* Chooses target->scratch, and claims it until server_claim_release. */
void server_claim_take(struct server_target *target);
void server_claim_release(struct server_target *target);
/* Lists the leftover databases or schemas of this database user. */
struct server_names server_claim_leftovers(const struct server_target *target, bool are_schemas);

#endif

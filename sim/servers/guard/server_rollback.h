/* server_rollback.h - refuses a ROLLBACK that cannot undo the write before it.
 *
 * The author of such a script expects that the rows stay as they are. Any \if branch may run. The sessions start with
 * autocommit, whatever the set-up or the server has. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_ROLLBACK_H
#define CCSIM_SERVERS_GUARD_SERVER_ROLLBACK_H

#include "sim/servers/guard/server_catalog.h"
#include "sim/servers/guard/server_consent.h"

/* A refusal goes into consent->mistake. */
void server_rollback_check(const struct server_consent *consent, const struct server_catalog *catalog);

#endif

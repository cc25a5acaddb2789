/* server_offer.h - judges without a server whether --on can run a script, so that a message may offer that. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_OFFER_H
#define CCSIM_SERVERS_GUARD_SERVER_OFFER_H

#include "sim/servers/target/server_target.h"
#include "sim/sql/read/sql_script.h"

/* Whether ccsim knows no reason why the script should fail on a temporary server. It adapts the script as --on does. */
bool server_offer_is_valid(const struct server_driver *driver, struct sql_script *script);

#endif

/* server_database.h - refuses SQL that is meant for another database than the one with the existing tables.
 *
 * ccsim skips the set-up's \connect and USE, so the SQL would change the database of the URL instead. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_DATABASE_H
#define CCSIM_SERVERS_GUARD_SERVER_DATABASE_H

#include "sim/servers/guard/server_consent.h"

/* `database` is that of the URL. A refusal goes into consent->mistake. */
void server_database_check(const struct server_consent *consent, const char *database);

#endif

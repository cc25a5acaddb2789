/* server_doubt.h - knows the forms of SQL that stay in the scratch. All other SQL is in doubt, and needs consent.
 *
 * The lists here name what is allowed. So ccsim asks the user before it runs an unlisted form.
 *
 * A scratch database of PostgreSQL contains everything but the objects of the whole server, such as roles. Only the
 * kind of a statement matters there, and the functions that it calls. A scratch with neighbours (server_catalog.h) is
 * protected only by the names in the SQL, so each name must be plain to see. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_DOUBT_H
#define CCSIM_SERVERS_GUARD_SERVER_DOUBT_H

#include "sim/servers/guard/server_catalog.h"
#include "sim/servers/guard/server_part.h"

struct server_doubt {
    const char *reason; /* NULL: the statement is known to stay in the scratch */
    struct sql_place place;
    struct server_words words; /* the part of the statement that is in doubt */
};

struct server_doubt server_doubt_find(const struct server_target *target, const struct server_catalog *catalog,
                                      const struct server_words *statement);

#endif

/* live_doubt.h - knows the forms of SQL that stay in the scratch. All other SQL is in doubt, and needs consent.
 *
 * The lists here name what is allowed. So a form that nobody has thought of causes a question, and no damage.
 *
 * A scratch database of PostgreSQL contains everything but the objects of the whole server, such as roles. Only the
 * kind of a statement matters there, and the functions that it calls. A scratch with neighbours (live_catalog.h) is
 * protected only by the names in the SQL, so each name must be plain to see. */
#ifndef CCSIM_SERVERS_GUARD_LIVE_DOUBT_H
#define CCSIM_SERVERS_GUARD_LIVE_DOUBT_H

#include "sim/servers/guard/live_catalog.h"
#include "sim/servers/guard/live_part.h"

struct live_doubt {
    const char *reason; /* NULL: the statement is known to stay in the scratch */
    struct sql_place place;
    struct live_words words; /* the part of the statement that is in doubt */
};

struct live_doubt live_doubt_find(const struct live_target *target, const struct live_catalog *catalog,
                                  const struct live_words *statement);

#endif

/* server_bound.h - tells whether the number of rows that a statement changes has a bound.
 *
 * A write has a bound if it lists its rows, has a LIMIT, or names its rows by a unique key of the existing table. In
 * doubt it has none. Triggers and cascades do not count. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_BOUND_H
#define CCSIM_SERVERS_GUARD_SERVER_BOUND_H

#include "sim/servers/guard/server_catalog.h"
#include "sim/servers/guard/server_words.h"

/* `statement` is one part (server_part.h). It also has a bound if it changes no row. */
bool server_bound_exists(const struct server_catalog *catalog, const struct server_words *statement);
/* Whether a DO block or the body of a routine has a loop, which may repeat a write any number of times. */
bool server_bound_is_looped(const struct server_words *code);

#endif

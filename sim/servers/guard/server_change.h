/* server_change.h - what a statement does to existing tables. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_CHANGE_H
#define CCSIM_SERVERS_GUARD_SERVER_CHANGE_H

#include "sim/servers/guard/server_catalog.h"
#include "sim/servers/guard/server_part.h"

/* In rising order of danger. */
enum server_change {
    SERVER_READS,
    SERVER_WRITES,      /* all that is not known to read only */
    SERVER_WRITES_MANY, /* it can change any number of rows (server_bound.h) */
    SERVER_MAY_DROP,    /* SQL that is built at run time, and that ccsim cannot read */
    SERVER_DROPS        /* it drops, empties or replaces an object that is in the catalog */
};

/* Adds to the catalog the names under which the statement puts existing objects, as RENAME does. */
void server_change_follow_renames(struct server_catalog *catalog, const struct server_words *statement);
/* Includes the stored routines that the statement calls. */
enum server_change server_change_of(const struct server_catalog *catalog, const struct server_words *statement);
/* Whether the statement has an UPDATE of all rows of an existing table that loses their old values. SET n = n + 1 does not. */
bool server_change_resets_table(const struct server_catalog *catalog, const struct server_words *statement);

#endif

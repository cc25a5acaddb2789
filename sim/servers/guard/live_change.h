/* live_change.h - what a statement does to existing tables. */
#ifndef CCSIM_SERVERS_GUARD_LIVE_CHANGE_H
#define CCSIM_SERVERS_GUARD_LIVE_CHANGE_H

#include "sim/servers/guard/live_catalog.h"
#include "sim/servers/guard/live_part.h"

/* In rising order of danger. */
enum live_change {
    LIVE_READS,
    LIVE_WRITES,   /* all that is not known to read only */
    LIVE_MAY_DROP, /* SQL that is built at run time, and that ccsim cannot read */
    LIVE_DROPS     /* it drops or truncates an object that is in the catalog */
};

/* Adds to the catalog the names under which the statement puts existing objects, as RENAME does. */
void live_change_follow_renames(struct live_catalog *catalog, const struct live_words *statement);
/* Includes the stored routines that the statement calls. */
enum live_change live_change_of(const struct live_catalog *catalog, const struct live_words *statement);

#endif

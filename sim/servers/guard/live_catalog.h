/* live_catalog.h - what an existing server holds before ccsim runs any of the user's SQL. */
#ifndef CCSIM_SERVERS_GUARD_LIVE_CATALOG_H
#define CCSIM_SERVERS_GUARD_LIVE_CATALOG_H

#include "sim/servers/target/live_target.h"

struct live_catalog {
    struct text database; /* the name of the URL's database */
    /* A name is enough to get from the scratch to the user's objects. This holds for a scratch schema beside such
     * objects, and for MySQL if the user has rights on other databases. */
    bool has_neighbours;
    bool is_published;                /* logical replication would send the scratch schema's rows to subscribers */
    struct live_names open_functions; /* PostgreSQL's own functions that are not known to stay in the scratch */

    /* With --existing-tables only. */
    struct live_names objects; /* a column, a constraint or a partition has the form TABLE.NAME */
    struct live_names routines;
    struct live_names bodies; /* the source of each of the routines */
};

/* live_catalog_free must follow in either case. */
bool live_catalog_read(struct live_catalog *catalog, const struct live_target *target, struct text *error);
void live_catalog_free(struct live_catalog *catalog);

#endif

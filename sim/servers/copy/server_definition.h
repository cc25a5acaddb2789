/* server_definition.h - decides what becomes of a definition of the source on its way into the copy.
 *
 * 1. Nothing in the copy may lead back to real rows. On PostgreSQL, the copy lacks user mappings and dblink, so the
 *    server enforces that. On MySQL a name is enough, so each definition loses the source's name, and must pass the guard.
 * 2. The copy may lack only what causes an error when it is used. A missing trigger would falsify the numbers. */
#ifndef CCSIM_SERVERS_COPY_SERVER_DEFINITION_H
#define CCSIM_SERVERS_COPY_SERVER_DEFINITION_H

#include "sim/servers/copy/server_entry.h"
#include "sim/servers/target/server_target.h"

enum server_need {
    SERVER_NEEDED,   /* without it, the copy fails */
    SERVER_OPTIONAL, /* without it, the user gets a note */
    SERVER_UNUSED    /* the user's own sessions never miss it */
};

struct server_definition {
    enum server_need need;
    bool may_lead_back; /* it must not be sent */
    struct text name;   /* such as "VIEW totals" */
};

/* Adapts entry->sql in place. The caller frees the name. */
[[nodiscard]] struct server_definition server_definition_adapt(const struct server_target *target,
                                                               struct server_entry *entry);

#endif

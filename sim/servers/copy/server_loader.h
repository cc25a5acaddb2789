/* server_loader.h - sends the dump of the source into the scratch.
 *
 * The dump goes through ccsim's own connection, and not through psql or mysql, because each definition must be checked
 * before it is sent (server_definition.h). */
#ifndef CCSIM_SERVERS_COPY_SERVER_LOADER_H
#define CCSIM_SERVERS_COPY_SERVER_LOADER_H

#include <stdio.h>

#include "sim/servers/target/server_target.h"

struct server_load {
    FILE *dump;
    const struct server_names
        *tables;   /* MySQL: replaces only these tables and their triggers. NULL: loads everything */
    bool is_first; /* only the first load shows its progress, and says what the copy lacks */
};

/* It also gives the loaded tables their statistics. */
[[nodiscard]] bool server_loader_run(const struct server_target *target, struct server_load load, struct text *error);

#endif

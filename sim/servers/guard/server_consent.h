/* server_consent.h - shows the user what a script can do to their data, and asks before it runs.
 *
 * Each command calls this once for each of the user's scripts, in the process that owns the target. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_CONSENT_H
#define CCSIM_SERVERS_GUARD_SERVER_CONSENT_H

#include "sim/servers/target/server_target.h"
#include "sim/sql/read/sql_script.h"

/* One of the files that were joined into the script. */
struct server_file {
    const char *path;
    uint32_t lines_before; /* the lines of the script before this file */
    uint32_t lines_above;  /* the lines of the file above its SQL */
    bool lacks_weight;     /* it is a script, and ccsim has chosen its weight */
    bool has_clear_role;   /* it is not set-up merely because it is the first file */
};

struct server_consent {
    struct server_target *target;
    struct sql_script *script;
    const struct server_file *files;
    size_t file_count;
    struct sql_mistake *mistake;
    bool is_lost; /* the mistake is a failure of the server */
};

/* Returns false after a mistake, or if the user has not agreed. */
bool server_consent_obtain(struct server_consent *consent);

#endif

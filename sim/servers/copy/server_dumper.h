/* server_dumper.h - reads the source (server_source.h) with its product's own means.
 *
 * The source is read once, in one snapshot, however slow the loading is. It is never a TEMPLATE of PostgreSQL, which
 * needs its ownership and keeps its users from connecting. */
#ifndef CCSIM_SERVERS_COPY_SERVER_DUMPER_H
#define CCSIM_SERVERS_COPY_SERVER_DUMPER_H

#include <stdio.h>

#include "sim/servers/driver/server_login.h"
#include "sim/servers/target/server_target.h"

/* Runs pg_dump, mysqldump or mariadb-dump. Returns the dump in a file without a name, which ends with ccsim, or NULL. */
[[nodiscard]] FILE *server_dumper_run(const struct server_target *target, struct text *error);
/* SQLite needs no dump, because it writes its copy straight into the scratch. */
[[nodiscard]] bool server_dumper_copy_sqlite(const struct server_target *target, struct text *error);

/* Adds the options that make mysqldump or mariadb-dump protect its connection as the login demands. Returns false if
 * the program cannot do that. */
[[nodiscard]] bool server_dumper_add_tls(enum sql_dialect dialect, const struct server_login *login,
                                         struct server_names *words, struct text *error);
/* Returns a sentence on the right, program or room that this message of a failed copy is about, or "". */
const char *server_dumper_advice(const char *message);

#endif

/* server_copy.h - keeps a copy of the user's database (server_source.h) in the scratch, for --existing-tables.
 *
 *     source -> dump -> scratch -> a run -> checksums -> restore what has changed -> the next run
 *
 * There is no fallback: if the copy fails, the command fails. Before each further run, MySQL reloads the changed tables
 * from the dump. If anything has changed, PostgreSQL and SQLite replace the whole scratch by its template. */
#ifndef CCSIM_SERVERS_COPY_SERVER_COPY_H
#define CCSIM_SERVERS_COPY_SERVER_COPY_H

#include "sim/servers/target/server_target.h"

/* Makes the copy, unless it exists. Only the process that owns the target may call this. */
[[nodiscard]] bool server_copy_take(const struct server_target *target, struct text *error);
/* Ends all clients, and gives the scratch the rows of the copy again. */
[[nodiscard]] bool server_copy_restore(const struct server_target *target, struct text *error);
/* Ends all clients, and empties the scratch for a set-up, such as that of a calibration's probe. */
[[nodiscard]] bool server_copy_clear(const struct server_target *target, struct text *error);

#endif

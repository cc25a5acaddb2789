/* server_statistics.h - brings freshly loaded tables into the state of a database in use.
 *
 * A table with rows is analyzed, and in PostgreSQL also vacuumed, because an index-only scan needs the visibility map.
 * An empty table is left alone. Both ANALYZE and VACUUM would record that it is empty. PostgreSQL would then cache full
 * scans of it, as for the check of a foreign key, and keep them while the run fills the table. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_STATISTICS_H
#define CCSIM_SERVERS_TARGET_SERVER_STATISTICS_H

#include "sim/servers/target/server_target.h"

/* Covers only the tables of the scratch, to which `link` is connected. An error is in the link's answer. */
bool server_statistics_update(const struct server_target *target, struct server_link *link);
/* Covers one table, whose name is in backquotes. */
bool server_statistics_update_in_mysql(struct server_link *link, const char *name);

#endif

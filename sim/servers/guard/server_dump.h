/* server_dump.h - removes from a set-up what a dump says about the server that it came from. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_DUMP_H
#define CCSIM_SERVERS_GUARD_SERVER_DUMP_H

#include "sim/servers/target/server_target.h"
#include "sim/sql/read/sql_script.h"

/* Overwrites with blanks: rights, owners, definers, the name of the dumped database, internal tables and a few
 * settings. In place, these include each timeout of 0. Returns the number of statements that have lost rights or owners.
 *
 * A script with SET ROLE depends on its rights. They stay in a scratch database of PostgreSQL, which contains them.
 * Elsewhere such a script is a mistake. */
size_t server_dump_adapt(const struct server_target *target, struct sql_script *script, struct sql_mistake *mistake);

/* Does the same for one statement from a dump of this database. */
void server_dump_adapt_definition(const struct sql_statement *statement, enum sql_dialect dialect,
                                  const char *database);

/* Whether a statement that may reach the server switches to another role. */
bool server_dump_switches_role(const struct server_target *target, struct sql_script *script);

/* If the set-up creates a database for itself, the scratch takes its place: this overwrites the statements that drop,
 * create and use it, and its name in other statements. Returns whether it has done so.
 *
 * It only removes text, and the guard then reads what is left. */
bool server_dump_skip_database(const struct server_target *target, struct sql_script *script);

#endif

/* server_level.h - keeps the sessions of a real server at the isolation level of the run.
 *
 * ccsim gives each session that level. To the user and to the model it is the default, but not to the server. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_LEVEL_H
#define CCSIM_SERVERS_SCRIPT_SERVER_LEVEL_H

#include "sim/core/base/text/text.h"
#include "sim/core/store/level.h"
#include "sim/sql/data/sql_dialect.h"

/* Adds the statement that sets the level of a session. */
void server_level_add_setting(enum level level, enum sql_dialect dialect, struct text *sql);
/* If the statement returns its session to the default level, rewrites it so that it names `level`. */
void server_level_replace_default(enum level level, enum sql_dialect dialect, struct text *sql);

#endif

/* server_routines.h - finds the DDL that a step runs by way of a routine, a trigger, a block or a prepared statement.
 *
 * It reads only the file. Every branch of a body counts, and so does every routine of the called name. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_ROUTINES_H
#define CCSIM_SERVERS_EXPLORE_SERVER_ROUTINES_H

#include "sim/servers/script/server_script.h"

/* Sets `inner` in each step. Adds a note if a step runs SQL that the file does not show. */
void server_routines_mark_steps(struct server_script *instance);

#endif

/* live_routines.h - finds the DDL that a step runs by way of a routine, a trigger, a block or a prepared statement.
 *
 * It reads only the file. Every branch of a body counts, and so does every routine of the called name. */
#ifndef CCSIM_SERVERS_EXPLORE_LIVE_ROUTINES_H
#define CCSIM_SERVERS_EXPLORE_LIVE_ROUTINES_H

#include "sim/servers/script/live_script.h"

/* Sets `inner` in each step. Adds a note if a step runs SQL that the file does not show. */
void live_routines_mark_steps(struct live_script *live);

#endif

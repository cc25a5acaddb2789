/* explore_ddl.h - migrations in a play of the model or of a real server.
 *
 * DDL that waits for a table blocks all later statements on that table. The usual cure is a short lock timeout. So a
 * queue behind DDL without such a timeout is a warning, and DDL that gives up at its timeout only needs a retry. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_DDL_H
#define CCSIM_EXPLORE_SQL_EXPLORE_DDL_H

#include "sim/core/store/reason.h"
#include "sim/sql/play/sql_play.h"

/* Whether the statement is DDL, or locks a table for its session's DDL. */
bool explore_ddl_is_migration(const struct sql_script *script, const struct sql_statement *statement);
/* Whether the statement, which has failed for this reason, is DDL that has stopped waiting for a lock. */
bool explore_ddl_gives_up(const struct sql_play *play, const struct sql_play_statement *failed, enum reason reason);
/* If the event is a wait behind waiting DDL without a short timeout, returns that DDL's wait. Otherwise NULL. */
const struct sql_play_wait *explore_ddl_ahead(const struct sql_play *play, const struct sql_play_event *event);
/* Adds sentences that explain the queue and its cure. */
void explore_ddl_add_advice(enum sql_dialect dialect, struct text *out);

#endif

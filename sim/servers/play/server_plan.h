/* server_plan.h - compares the server's plans with those of the model. */
#ifndef CCSIM_SERVERS_PLAY_SERVER_PLAN_H
#define CCSIM_SERVERS_PLAY_SERVER_PLAN_H

#include "sim/servers/play/server_play.h"
#include "sim/sql/show/sql_show.h"

/* Adds a remark to each step for which EXPLAIN names another index than the model. It asks about the steps whose locks
 * depend on their plan, and about all steps if `remarks` has a difference. Call it after the play, because EXPLAIN
 * takes locks. */
void server_plan_compare(struct server_play *play, struct server_script *instance, const struct sql_play *predicted,
                         struct sql_remarks *remarks);
/* PostgreSQL ignores the hint SeqScan. If `sql` has it, this switches the link's index scans off, or on again. */
void server_plan_follow_hint(const struct server_script *instance, struct server_link *link, const char *sql,
                             bool begins);

#endif

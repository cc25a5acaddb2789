/* sql_branches.h - decides the `\if` commands of the set-up for the model.
 *
 * The model builds all tables before it runs the set-up, so it must know the branches in advance. Their conditions may
 * therefore use only the config's variables and \set. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_BRANCHES_H
#define CCSIM_WORKLOADS_SQL_SQL_BRANCHES_H

#include "sim/sql/read/sql_script.h"

/* Makes the branch commands and the skipped statements do nothing. Lists them in `disabled`, unless that is NULL. */
void sql_branches_decide(struct sql_script *script, struct sql_statements *disabled, struct sql_mistake *mistake);

#endif

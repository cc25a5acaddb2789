/* sql_one_off.h - the types that run once, such as a migration: `-- transaction NAME, at 10s`.
 *
 * A one-off has a client and a connection of its own, as a migration tool has. Only a one-off may contain DDL. The model
 * knows the locks of DDL, but not the time that a server needs to read or write a whole table. So such DDL needs a cost. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_ONE_OFF_H
#define CCSIM_WORKLOADS_SQL_SQL_ONE_OFF_H

#include "sim/sql/session/sql_session.h"
#include "workloads/sql/sql_cost.h"
#include "workloads/workload.h"

struct type_rules sql_one_off_rules(const struct sql_script_session *type);

/* Refuses DDL that works through a whole table and has no cost. `costs` may be NULL. */
void sql_one_off_check_costs(const struct sql_script *script, const struct sql_cost *costs,
                             struct sql_mistake *mistake);
/* How MySQL or MariaDB runs this DDL. */
enum sql_build sql_one_off_build(const struct sql_script *script, const struct sql_statement *statement);

/* For source_type.pauses_s. `costs` may be NULL. */
double sql_one_off_pauses_s(const struct sql_script *script, const struct sql_cost *costs, int type);
/* For source_facts.one_offs_end_s. */
double sql_one_off_end_s(const struct source_types *types);

#endif

/* sql_levels.h - finds the isolation levels at which the queries of a script may run. The script is not executed, so
 * each branch of an \if counts. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_LEVELS_H
#define CCSIM_WORKLOADS_SQL_SQL_LEVELS_H

#include "sim/sql/read/sql_script.h"

/* Returns the levels of one transaction type, as a bit set like source_facts.levels. */
unsigned sql_levels_find(const struct sql_script *script, int type);

#endif

/* sql_assigned.h - the columns that an update sets. They qualify the verdicts, whose dependencies are on whole rows. */
#ifndef CCSIM_SQL_COMPILE_SQL_ASSIGNED_H
#define CCSIM_SQL_COMPILE_SQL_ASSIGNED_H

#include "sim/core/store/part.h"
#include "sim/sql/data/sql_syntax.h"

/* Sets part.changed and part.replaced. `update` is NULL if the whole row is replaced. */
void sql_assigned_describe(const struct sql_query *update, struct part *part);

struct sql_program;
/* Whether the program uses the table of an update, but none of the columns that it sets. */
bool sql_assigned_is_separate(const struct sql_program *program, const struct sql_query *update);
/* Whether the program and the update set different columns that have the same bit in part.changed. */
bool sql_assigned_shares_bit(const struct sql_program *program, const struct sql_query *update);

#endif

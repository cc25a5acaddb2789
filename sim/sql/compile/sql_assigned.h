/* sql_assigned.h - the columns that an update sets. They qualify the verdicts, whose dependencies are on whole rows. */
#ifndef CCSIM_SQL_COMPILE_SQL_ASSIGNED_H
#define CCSIM_SQL_COMPILE_SQL_ASSIGNED_H

#include "sim/sql/machine/sql_code.h"

struct sql_unit;
/* Sets part.changed, part.replaced and `stamped`. `update` is NULL if the whole row is replaced. */
void sql_assigned_describe(const struct sql_unit *unit, const struct sql_query *update, struct sql_access *access);
/* Fills program.reads, after all loops are planned. */
void sql_assigned_list_reads(struct sql_unit *unit);

/* Whether the program uses the table of an update, but none of the columns that it sets. */
bool sql_assigned_is_separate(const struct sql_program *program, const struct sql_query *update);
/* Whether the program and the update set different columns that have the same bit in part.changed. */
bool sql_assigned_shares_bit(const struct sql_program *program, const struct sql_query *update);

#endif

/* sql_cut.h - tells the certifier which rows a LIMIT has dropped behind a sort (struct part_cut).
 *
 * The query depends on the rows that it has taken, and on no other row sorting before the last of them. SQL leaves the
 * order of equal rows open, so a row that ties with the last one does not matter. */
#ifndef CCSIM_SQL_COMPILE_SQL_CUT_H
#define CCSIM_SQL_COMPILE_SQL_CUT_H

#include "sim/sql/compile/sql_plan.h"

/* Whether the plan sorts the rows of one table for a LIMIT, and a row alone tells its place in the result. */
bool sql_cut_applies(const struct sql_unit *unit, const struct sql_plan *plan);
/* Emits the cut, for the moment at which the LIMIT is reached. The registers from `last_keys` on have the sort keys of the
 * last row. */
void sql_cut_emit(struct sql_unit *unit, const struct sql_plan *plan, int last_keys);

#endif

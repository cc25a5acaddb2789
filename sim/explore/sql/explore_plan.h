/* explore_plan.h - the other plan of a statement that locks several rows.
 *
 * ccsim follows an index where one fits. A server often reads the rows in their stored order instead: PostgreSQL with a
 * bitmap or sequential scan, and InnoDB through the primary key. It then locks them in another order. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_PLAN_H
#define CCSIM_EXPLORE_SQL_EXPLORE_PLAN_H

#include "sim/sql/play/sql_play.h"

/* A copy of the statement with a hint for the other plan, in its text and in its tree. Sets *hint to the words of that
 * hint. Returns NULL if the statement locks no rows, or if it fixes its plan. */
struct sql_statement *explore_plan_other(struct sql_script *script, const struct sql_statement *statement,
                                         const char **hint);
/* Whether the statement has locked several rows in the order of an index, which may differ from their stored order. */
bool explore_plan_matters(const struct sql_play *play, const struct sql_play_statement *record);

enum { EXPLORE_ROWS_PER_STEP = 4 }; /* passing this many rows takes as long as a step */
/* The work for the rows that a step has passed, in steps. */
uint64_t explore_plan_row_work(const struct step *step, const struct reply *reply);

#endif

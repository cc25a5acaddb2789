/* explore_statement_costs.h - the costs of single statements (sql_cost.h) for a file whose cures are timed.
 *
 * A config can state the costs of statements in its own SQL. Two statements are *similar* if they differ only in values
 * and in FOR UPDATE or SKIP LOCKED. So a statement keeps its cost when a cure changes it. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_STATEMENT_COSTS_H
#define CCSIM_EXPLORE_CURE_EXPLORE_STATEMENT_COSTS_H

#include "sim/explore/search/explore_subject.h"
#include "workloads/sql/sql_cost.h"

/* Returns the costs for sql_charges. A step takes the cost of a similar statement of `config_sql`, or else its own.
 * sql_charges looks a cost up by line, so each statement of the sessions gets a line number of its own. */
const struct sql_cost *explore_statement_costs_read(struct sql_script *script, const struct explore_input *input,
                                                    const struct text *config_sql, struct sql_mistake *mistake);

#endif

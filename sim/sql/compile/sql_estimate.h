/* sql_estimate.h - how many rows a search reads, for the rule that a clearly narrower search goes first (sql_plan.h).
 *
 * The statistics describe the rows of the set-up, and say nothing about filters or about ranges with a variable. So an
 * estimate has two ends. A plan gives way only if its low end is ten times its rival's high end. */
#ifndef CCSIM_SQL_COMPILE_SQL_ESTIMATE_H
#define CCSIM_SQL_COMPILE_SQL_ESTIMATE_H

#include "sim/sql/compile/sql_plan.h"

struct sql_estimate {
    double low, high;
};

/* The work of one loop, or of the first loops of a join. */
struct sql_work {
    struct sql_estimate read, found;
    double limit; /* if an index gives the order, the loops end after this many found rows; otherwise 0 */
};

/* Whether the statement runs under load, and the set-up has made the source a large table. */
bool sql_estimate_is_large(const struct sql_unit *unit, const struct sql_source *source);
/* Returns the work of `outer` with one more loop inside. `outer` is NULL for the query's first loop. */
struct sql_work sql_estimate_loop(struct sql_unit *unit, struct sql_query *query, const struct sql_work *outer,
                                  const struct sql_loop *loop);
bool sql_estimate_is_narrower(const struct sql_work *rival, const struct sql_work *usual);

/* ---- sql_join_order.c ---- */

/* Reorders the sources if that is clearly narrower. A LEFT JOIN may become an inner join. */
void sql_join_order_choose(struct sql_unit *unit, struct sql_query *query, struct sql_sources *sources,
                           const struct sql_exprs *conditions);
/* Whether a hint keeps the written order. So does a locking query whose first index serves its ORDER BY with LIMIT,
 * because a sort would lock more rows. */
bool sql_join_order_is_fixed(const struct sql_query *query, const struct sql_sources *sources,
                             const struct sql_work *written);
/* The work of a query's joins in their best order. */
struct sql_work sql_join_order_work(struct sql_unit *unit, struct sql_query *query, const struct sql_exprs *conditions);

/* ---- sql_exists.c ---- */

/* Turns a correlated EXISTS of the query into an IN subquery if it is clearly narrower to begin there. */
void sql_exists_put_first(struct sql_unit *unit, struct sql_query *query);

#endif

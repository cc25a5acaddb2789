/* sql_select.h - the order of the work of a query: join, group, sort, lock, limit. An *executor* adds what differs
 * between the servers. The executor knows the order of a server's steps. The engine in sim/core/cc knows their
 * locks. */
#ifndef CCSIM_SQL_COMPILE_SQL_SELECT_H
#define CCSIM_SQL_COMPILE_SQL_SELECT_H

#include "sim/sql/compile/sql_plan.h"

/* The functions that take `done_label` emit a loop (sql_unit.h). */
struct sql_executor {
    /* Emits what precedes the statement unit->top. May be NULL. */
    void (*start)(struct sql_unit *unit);
    /* Plans a SELECT, an UPDATE or a DELETE. */
    struct sql_plan *(*plan)(struct sql_unit *unit, struct sql_query *query);
    /* The rows of one source that pass the loop's filters, in the source's registers. */
    int (*read)(struct sql_unit *unit, struct sql_plan *plan, size_t depth, int done_label);
    /* Locks a joined row of a SELECT after the sort, or jumps to `skip_label`. May be NULL. */
    void (*lock)(struct sql_unit *unit, struct sql_plan *plan, int skip_label);
    /* Drops the joined row that OFFSET skips. May be NULL. */
    void (*skip)(struct sql_unit *unit, struct sql_plan *plan);
    /* The rows that an UPDATE or a DELETE, or an INSERT, has written. The target's registers have the row for RETURNING.
     * These functions call sql_count. */
    int (*change)(struct sql_unit *unit, struct sql_query *query, int done_label);
    int (*insert)(struct sql_unit *unit, struct sql_query *query, int done_label);
};

/* The plan of a query. The executor makes it at the first call. */
struct sql_plan *sql_plan_of(struct sql_unit *unit, struct sql_query *query);

/* A loop over the joined rows of the plan's loops from `depth` on. */
int sql_join(struct sql_unit *unit, struct sql_plan *plan, size_t depth, int done_label);
/* A loop over the rows of a SELECT, an UPDATE or a DELETE: joined, grouped, sorted, locked and limited. They are in the
 * registers of the sources. */
int sql_find(struct sql_unit *unit, struct sql_plan *plan, int done_label);
/* A loop over the result of any query, in the registers from query->row on. A change stops if the body leaves early. */
int sql_select(struct sql_unit *unit, struct sql_query *query, int done_label);

/* Runs a query to its end, or for `max_rows` rows if that is not 0, and returns the buffer with its result. A query
 * that is not correlated runs only once, however often this is emitted. */
int sql_materialize(struct sql_unit *unit, struct sql_query *query, int max_rows);
/* A loop over the rows of a source that is a query, in the source's registers. If it `streams`, the query finds each
 * row when the loop asks for it. */
int sql_each_derived(struct sql_unit *unit, struct sql_source *source, bool streams, int done_label);
/* Emits the subqueries and the session's functions in an expression, and returns an expression that cannot wait. */
struct sql_expr *sql_settle(struct sql_unit *unit, struct sql_expr *expr);

/* What the compiler has made of a query so far. */
/* A key of GROUP BY or ORDER BY that draws a value and is also an item. The item reads the key's value from a register. */
struct sql_drawn_key {
    const struct sql_expr *key;
    int value;
};

struct sql_emitted {
    struct sql_plan *plan;
    int readers;               /* how many sources name this query of WITH */
    struct sql_queries around; /* the queries that enclose those sources */
    int has_run;               /* a register */
    int entry, resume;         /* the label of sql_materialize's code, and the register with its return address */
    int buffer;
    double rows_max; /* of an IN subquery, as sql_estimate.c estimates them; 0: not yet */
    struct {
        SQL_LIST(struct sql_drawn_key);
    } drawn_keys;
    bool runs_for_each_use; /* MySQL does not keep the result of a subquery that calls rand() */
};

/* If an item shares the key, gives it the key's value. */
void sql_share_key(struct sql_unit *unit, const struct sql_query *query, const struct sql_expr *key,
                   struct sql_expr *value);

/* sql_group.c: a loop over the groups of a query with aggregates that pass HAVING. */
int sql_each_group(struct sql_unit *unit, struct sql_plan *plan, int done_label);
/* Whether a function is an aggregate. If so, sets the type of the call. */
bool sql_group_knows(enum sql_dialect dialect, struct sql_expr *call);
/* Copy the current rows of all the plan's sources to the registers from `saved` on, and back. */
void sql_sources_save(struct sql_unit *unit, const struct sql_plan *plan, int saved);
void sql_sources_restore(struct sql_unit *unit, const struct sql_plan *plan, int saved);
int sql_sources_width(const struct sql_plan *plan); /* the number of these registers */

#endif

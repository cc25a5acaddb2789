/* sql_scope.h - what the files of the binder share. sql_bind.c binds queries, and sql_scope.c binds expressions. */
#ifndef CCSIM_SQL_COMPILE_SQL_SCOPE_H
#define CCSIM_SQL_COMPILE_SQL_SCOPE_H

#include "sim/sql/compile/sql_bind.h"

/* A query of WITH. All sources that name it share it. */
struct sql_named {
    struct sql_query *query; /* bound. A query that is no change is NULL until its first use */
    /* The number of the query's sources. Each use adds it to the count that SQL_SOURCES_MAX limits, because the
     * compiler visits the query once for each use. */
    int source_count;
};

/* The names that an expression can use. */
struct sql_scope {
    struct sql_unit *unit;
    const struct sql_scope *outer;
    struct sql_query *query;    /* the bound query, or NULL */
    struct sql_sources sources; /* the sources that are visible so far */
    bool has_aggregates;        /* aggregates may stand here */
    bool has_aliases;           /* the names of the query's items may stand here */
    /* An alias wins over a column of the same name that is not in GROUP BY, as in MySQL's HAVING. */
    bool prefers_aliases;
    bool is_of_in;               /* the scope encloses the subquery of a row IN, which cannot see the outer query */
    bool is_bare_key;            /* the expression is a key of GROUP BY or ORDER BY that is only a name */
    bool is_lock_key;            /* the expression is an argument of an advisory lock */
    const struct sql_expr *once; /* the nearest SQL_ONCE around the expression, with its operands bound */
    /* A scope may instead declare one query of WITH. */
    const struct sql_with *with;
    struct sql_named *named;
};

struct sql_query *sql_bind_within(const struct sql_scope *outer, const struct sql_query *written);
/* Returns NULL for NULL. */
struct sql_expr *sql_scope_bind(const struct sql_scope *scope, const struct sql_expr *expr);
/* The number of the source's column with this name, or -1. */
int sql_scope_column(const struct sql_source *source, const char *name);
/* The item of a bound query with this name, or NULL. */
struct sql_expr *sql_scope_item(const struct sql_query *query, const char *name);
/* sql_strict.c: refuses a bound query that PostgreSQL rejects. */
void sql_strict_check(struct sql_unit *unit, const struct sql_query *query);
/* Whether two bound expressions are the same. It cannot tell two variables, aggregates or subqueries apart. */
bool sql_strict_alike(const struct sql_expr *a, const struct sql_expr *b);

/* sql_inexact.c. The expression's arguments and the query are bound. */
void sql_inexact_check_expr(const struct sql_scope *scope, const struct sql_expr *expr);
void sql_inexact_check_query(const struct sql_unit *unit, const struct sql_query *query);
/* For two values that meet in a UNION or in nullif(). */
void sql_inexact_check_pair(const struct sql_unit *unit, struct sql_type a, struct sql_type b);

#endif

/* sql_compile.h - turns a query into a program for the machine. */
#ifndef CCSIM_SQL_COMPILE_SQL_COMPILE_H
#define CCSIM_SQL_COMPILE_SQL_COMPILE_H

#include "sim/sql/machine/sql_code.h"

/* All that a program depends on, besides its query. */
struct sql_context {
    struct sql_schema *schema;
    const struct sql_executor *executor;
    int level;           /* enum level, by the product's name for it */
    bool in_transaction; /* false: the statement commits by itself */
    bool checks_references;
    bool is_timed;         /* a timed run pays for each row that a scan visits */
    bool is_direct;        /* sql_machine_run will run it, so no engine hides the statement's own writes from it */
    bool trusts_rows;      /* the rows that it writes are taken to be valid where ccsim cannot compute a constraint */
    bool computes_all;     /* the values go to a real server, so none may be uncomputed */
    uint64_t small_tables; /* 0, or the sql_plan_small_tables that get a scan in place of an index */
    const char *database;  /* qualifies the tables that have no qualifier, or NULL */
    /* Whether the session answers a call of a function. If so, it sets the call's `type`, and may use its `value`. */
    bool (*answers)(struct sql_expr *call);
    /* Whether LOCK TABLES holds the relation for writing. May be NULL. */
    bool (*is_write_locked)(const void *session, const struct sql_relation *relation);
    const void *session;
};

/* The program lives in `arena`. Returns NULL after a mistake. */
struct sql_program *sql_compile(struct sql_arena *arena, const struct sql_context *context,
                                const struct sql_query *query, struct sql_mistake *mistake);

#endif

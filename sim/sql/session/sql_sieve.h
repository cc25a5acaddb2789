/* sql_sieve.h - tests one stored row against the WHERE of a query on one table, at any time of the server's clock.
 *
 * A test takes no lock, no time and no random number, so it may interrupt a statement of a client. */
#ifndef CCSIM_SQL_SESSION_SQL_SIEVE_H
#define CCSIM_SQL_SESSION_SQL_SIEVE_H

#include "sim/sql/session/sql_session.h"

struct sql_sieve {
    struct sql_values *values;
    const struct sql_query *query; /* bound */
    int64_t *registers;
    struct table *table; /* holds the rows. NULL if the query has no such table */
    bool needs_others;   /* the WHERE has a subquery, so one row does not decide it */
    bool reads_clock;
};

/* The sieve lives in the arena, and has the present values of the server's variables. */
struct sql_sieve sql_sieve_new(struct sql_server *server, const struct sql_statement *query, struct sql_arena *arena);
/* Not with `needs_others`. A row for which the WHERE fails with an error does not pass. */
bool sql_sieve_passes(const struct sql_sieve *sieve, int64_t key, int64_t value, int64_t at_ns);
int64_t sql_sieve_now_ns(const struct sql_server *server);

#endif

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
    struct sql_exprs deadlines; /* its comparisons of a moment with the clock */
};

/* The sieve lives in the arena, and has the present values of the server's variables. If it has no table, `cause` says why. */
struct sql_sieve sql_sieve_new(struct sql_server *server, const struct sql_statement *query, struct sql_arena *arena,
                               struct text *cause);
/* Not with `needs_others`. A row for which the WHERE fails with an error does not pass. If the row passes, *deadline_ns
 * gets a guess since when, such as the run_at of run_at <= now(). That pointer may be NULL. */
bool sql_sieve_passes(const struct sql_sieve *sieve, int64_t key, int64_t value, int64_t at_ns, int64_t *deadline_ns);

#endif

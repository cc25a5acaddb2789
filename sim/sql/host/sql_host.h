/* sql_host.h - sets an SQL server up for an algorithm.
 *
 * Sessions (sim/sql/session) know no algorithm. A *host* is the code that runs them under one: the player, the workload
 * `sql`, or the timing of cures. All hosts must agree on the isolation levels and the lock timeout, so
 * these are decided here. The client of a real server takes its levels from here too.
 *
 * Levels need a translation. A script uses the product's names, but an algorithm such as postgres-rr is asked for a
 * guarantee. For example, PostgreSQL's REPEATABLE READ is snapshot isolation. */
#ifndef CCSIM_SQL_HOST_SQL_HOST_H
#define CCSIM_SQL_HOST_SQL_HOST_H

#include "sim/core/cc/cc.h"
#include "sim/sql/session/sql_session.h"

/* The name of the algorithm that runs a file of this dialect by default. */
const char *sql_host_algorithm(enum sql_dialect dialect);

/* Whether a script can decide some of the algorithm's options. */
bool sql_host_has_modes(const struct cc_ops *algorithm);
/* The value of such an option. Returns NULL for the algorithm's other options. */
const char *sql_host_mode(const struct cc_ops *algorithm, const void *options, const char *name);
/* Sets the algorithm's options that the script decides, as with PRAGMA journal_mode. Call it before sql_host_server. */
void sql_host_take_modes(const struct cc_ops *algorithm, void *options, const struct sql_script *script,
                         struct sql_mistake *mistake);
/* For a host that cannot change the options: reports a mistake if the script asks for other values. */
void sql_host_check_modes(const struct sql_server *server, const struct cc_ops *algorithm, const void *options);

/* Returns a server that is ready for sql_server_load. */
struct sql_server sql_host_server(struct sql_script *script, struct sql_schema *schema, struct sql_mistake *mistake,
                                  const struct cc_ops *algorithm, const void *options);
/* Gives an existing server the levels and the lock timeout of this algorithm. */
void sql_host_adapt(struct sql_server *server, const struct cc_ops *algorithm, const void *options);

/* The algorithm's option for the lock timeout, or NULL. */
const struct option *sql_host_timeout_option(const struct cc_ops *algorithm);
/* The lock timeout of a transaction whose session has set `own_ns`. If that is negative, the algorithm's option applies.
 * A year stands for no limit, so that adding the timeout to the clock cannot overflow. */
static inline int64_t sql_host_timeout_ns(const struct sql_server *server, int64_t own_ns) {
    const int64_t year_ns = INT64_C(365) * 86400 * 1000000000;
    if (own_ns < 0) {
        return server->lock_timeout_ns;
    }
    return own_ns < year_ns ? own_ns : year_ns;
}

#endif

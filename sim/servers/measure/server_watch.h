/* server_watch.h - asks the server for the values of the marks `-- watch NAME: SELECT ...` during a run.
 *
 * The watches have their own connection, and a slow query delays only the next values. Each query has a time limit.
 * ccsim then ends its connection, so that the query stops on the server too, and does not send it again in this run.
 *
 * The user has not asked for a derived watch (workloads/sql/sql_queue.h), so it must not disturb the run: its limit is
 * short, it is read less often if it is slow, and it is dropped if it fails. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_WATCH_H
#define CCSIM_SERVERS_MEASURE_SERVER_WATCH_H

#include "sim/core/exec/run.h"
#include "sim/servers/script/server_script.h"

struct server_watch_query {
    const struct sql_invariant *mark;
    int64_t due_ns;  /* the time of its next value, since the end of the warm-up. INT64_MAX: it is dropped */
    int64_t read_ns; /* the time of its latest value */
    double seeded;   /* its value before the run */
    size_t values;
    bool has_nulls, has_failed;
};

struct server_watch {
    /* The caller sets these four. */
    struct server_script *instance;
    const struct run_spec *spec;
    struct run_result *result;
    struct text *warnings;

    struct server_link *link; /* NULL without watches, and after a query was cut off */
    struct text sql;
    VECTOR(struct server_watch_query) queries;
    struct server_watch_query *next; /* the query that is asked next, or is being asked */
    int64_t sent_ns;                 /* when it was sent, since the end of the warm-up */
    bool is_busy, has_warned;
};

/* Connects, and tries each query once. A written query that fails or gives no number is a mistake of the script,
 * unless it was only too slow. */
void server_watch_open(struct server_watch *watch);
/* Records values until `descriptor` is readable. `start_ns` is the end of the warm-up, on the monotonic clock. */
void server_watch_until_readable(struct server_watch *watch, int descriptor, int64_t start_ns);
void server_watch_close(struct server_watch *watch);

#endif

/* server_watch.h - asks the server for the values of the marks `-- watch NAME: SELECT ...` during a run.
 *
 * The watches have their own connection, and a slow query delays only the next value. */
#ifndef CCSIM_SERVERS_MEASURE_SERVER_WATCH_H
#define CCSIM_SERVERS_MEASURE_SERVER_WATCH_H

#include "sim/core/exec/run.h"
#include "sim/servers/script/server_script.h"

struct server_watch {
    /* The caller sets these four. */
    struct server_script *instance;
    const struct run_spec *spec;
    struct run_result *result;
    struct text *warnings;

    struct server_link *link; /* NULL without watches */
    struct text sql;
    size_t next;    /* the number of the watch that is asked next, or is being asked */
    int64_t due_ns; /* the time of that question, since the end of the warm-up */
    bool is_busy, has_warned;
};

/* Connects, and tries each query once. A query that fails or gives no number is a mistake of the script. */
void server_watch_open(struct server_watch *watch);
/* Records values until `descriptor` is readable. `start_ns` is the end of the warm-up, on the monotonic clock. */
void server_watch_until_readable(struct server_watch *watch, int descriptor, int64_t start_ns);
void server_watch_close(struct server_watch *watch);

#endif

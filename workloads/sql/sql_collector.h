/* sql_collector.h - frees the objects and the labels that a timed run no longer needs.
 *
 * Locks, algorithms and the certifier copy keys, values and conditions to many places. The collector does not know these
 * places. As in read-copy-update (McKenney and Slingwine 1998), it waits until the copies are gone. A *grace period*
 * ends when every attempt that was running at its start has ended. A collection has these stages:
 *
 *  1. Everything becomes unused. From now on, whatever is interned, looked up or written is marked as used.
 *  2. After a grace period, each unmarked write is in the store or is undone. The versions of the store are marked.
 *  3. After a second one, no running attempt has read an unmarked value.
 *  4. After a third one, the attempts that read one overlap no running attempt, so no algorithm needs them.
 *  5. When the certifier has dropped them too, the variables of the clients are marked, and the rest is freed.
 *
 * A collection begins when the memory has doubled. It changes handles and labels, so no result may depend on them. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_COLLECTOR_H
#define CCSIM_WORKLOADS_SQL_SQL_COLLECTOR_H

#include "workloads/sql/sql_terminal.h"

struct sql_terminals {
    struct sql_terminal **items;
    size_t count, capacity;
};

/* The state in which a client began its latest request. Kept only with system.client_timeout. */
struct sql_request_start {
    const struct sql_session *session; /* runs the latest send */
    int64_t *variables;
    struct sql_settings settings;
};

struct sql_request_starts {
    struct sql_request_start *items; /* indexed by draw.terminal */
    size_t count, capacity;
};

/* When a collection starts. Only tests use ALWAYS and NEVER, to show that collections change no result. */
enum sql_collecting { SQL_COLLECTS_WHEN_DUE, SQL_COLLECTS_ALWAYS, SQL_COLLECTS_NEVER };

enum sql_collector_stage {
    SQL_RESTS,
    SQL_AWAITS_WRITERS,
    SQL_AWAITS_READERS,
    SQL_AWAITS_OVERLAPS,
    SQL_AWAITS_CERTIFIER
};

struct sql_collection {
    /* The host sets these. */
    struct runtime *run;
    const struct sql_server *server;
    const struct sql_terminals *terminals;
    const struct sql_request_starts *request_starts;
    enum sql_collecting pace;
    /* Private. */
    enum sql_collector_stage stage;
    int64_t since_ns; /* the start of the stage */
    size_t due_bytes; /* the next collection starts when the values take this much memory. 0 before the first attempt */
    size_t pause;     /* the number of attempts until the collector checks the grace period again */
};

/* Call it before each attempt. */
void sql_collector_advance(struct sql_collection *collector);

#endif

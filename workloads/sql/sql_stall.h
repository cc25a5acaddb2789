/* sql_stall.h - times how long the traffic stalls behind the one-offs (sql_one_off.h), in the model and on a server.
 *
 * The *traffic* is all other types. It stalls while at least one of its statements waits for a lock that a one-off
 * holds, or has requested first. The stall ends with the one-off's transaction at the latest, although its waiters may
 * then still queue behind each other.
 *
 * Invariant: no instant is charged twice, so the entries of BLAME_STALL add up to at most the length of the run. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_STALL_H
#define CCSIM_WORKLOADS_SQL_SQL_STALL_H

#include "sim/core/store/blame.h"
#include "workloads/sql/sql_bundle.h"

/* Set `bundle` and `blames`, and leave the rest zero. */
struct sql_stall {
    const struct sql_bundle *bundle;
    struct blames *blames;
    const struct sql_statement *cause; /* of the present stall */
    size_t waiters;                    /* 0: the traffic does not stall */
    int64_t since_ns;                  /* all time before this instant has been charged */
    uint64_t number;                   /* counts the stalls, from 1 */
};

/* Records that the run has looked for stalls. */
void sql_stall_note_search(const struct sql_stall *stall);
/* A statement has waited behind `cause` since this time, which may lie in the past. Returns the stall's number. */
[[nodiscard]] uint64_t sql_stall_join(struct sql_stall *stall, const struct sql_statement *cause, int64_t since_ns);
/* Ends a wait. `number` is the result of sql_stall_join, or 0 for a wait that has not joined a stall. */
void sql_stall_leave(struct sql_stall *stall, uint64_t number, int64_t now_ns);
/* Call it when a transaction of this type has ended. */
void sql_stall_release(struct sql_stall *stall, int type, int64_t now_ns);
/* Call it at the end of the run. */
void sql_stall_end(struct sql_stall *stall, int64_t now_ns);

#endif

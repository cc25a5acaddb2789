/* server_backends.h - the connections of a play's sessions, and the search for the moment at which they are quiet.
 *
 * The sessions are *quiet* if each has its answer, or the server says that it waits and will go on waiting:
 *   - PostgreSQL searches for a deadlock once, deadlock_timeout after a wait began. That time must pass, as it does for
 *     a person at two terminals. Otherwise the first waiter would be the victim.
 *   - A cycle of waits is about to be broken. MySQL also lists cycles that it never breaks, so a lasting one is quiet.
 *   - If the server names no blocker, a woken session may look as if it waited until its thread has run.
 *   - SQLite's waiters poll. Each must have tried again, and failed. */
#ifndef CCSIM_SERVERS_PLAY_SERVER_BACKENDS_H
#define CCSIM_SERVERS_PLAY_SERVER_BACKENDS_H

#include "sim/servers/script/server_script.h"

/* The server's side of one session. */
struct server_backend {
    struct server_link *link;
    bool is_running; /* the session's statement has no complete answer yet */
    bool is_blocked;
    uint64_t blockers; /* the bit set of the sessions that the server names as blockers */
    unsigned tries;    /* SQLite: the number of failed tries for a lock at the time when another session last moved */
};

static inline bool server_backend_waits_for(const struct server_backend *backend, size_t blocker) {
    return (backend->blockers & (UINT64_C(1) << blocker)) != 0;
}

struct server_backends {
    struct server_script *instance;
    struct server_backend items[SQL_SESSIONS_MAX];
    size_t count;
    bool hides_blockers;                 /* the server shows only which sessions wait */
    struct server_link *snapshot_holder; /* its snapshot holds InnoDB's purge back, as the model assumes; or NULL */
    int64_t search_ns;                   /* this long after a wait begins, the server has checked it for a deadlock */
    int64_t changed_ns;                  /* when a wait last began or changed its blockers */
};

/* Connects the script's sessions. Close the backends also after a mistake. */
void server_backends_open(struct server_backends *backends, struct server_script *instance);
/* Ends the waiting statements, and rolls the open transactions back. */
void server_backends_close(struct server_backends *backends);
/* Returns when the sessions are quiet, and after a mistake or an interruption. */
void server_backends_settle(struct server_backends *backends);
/* Lets time pass. With `until_answer`, it returns true as soon as a running statement ends. */
bool server_backends_pause(struct server_backends *backends, int64_t duration_ns, bool until_answer);

#endif

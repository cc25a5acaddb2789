/* sql_kept.h - the locks that a client of a timed run keeps above the engine: pg_advisory_lock, GET_LOCK, and the
 * metadata locks on which MySQL's DDL waits.
 *
 * The session's tickets (sql_metadata.h) say which locks it holds. PostgreSQL's engine queues the requests, so it must
 * know each new attempt of the session. A wait for a metadata lock happens above the engine, so this file times it.
 *
 * A client that repeats a transaction keeps the locks from before its bookmark, and releases the later ones. A client
 * whose type ends with an error releases all, as an application does in its error handler. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_KEPT_H
#define CCSIM_WORKLOADS_SQL_SQL_KEPT_H

#include "workloads/sql/sql_terminal.h"

/* Call it after sql_terminal_init. */
void sql_kept_open(struct sql_terminal *terminal);
/* Call it after sql_terminal_begin. */
void sql_kept_begin(struct sql_terminal *terminal);
/* Call it in place of sql_terminal_next. */
void sql_kept_next(struct sql_terminal *terminal, const struct reply *reply, struct step *step);
/* Call it when an attempt has committed or aborted. The session itself learns that only with its next attempt, which
 * may never come. So this releases the transaction's metadata locks, and undoes its DDL after an abort. */
void sql_kept_end(struct sql_terminal *terminal, bool has_committed);
/* Refuses the run if the session is part of a deadlock, and waits for a kept lock with this name. */
void sql_kept_check_deadlock(const struct sql_session *session, int64_t name);

#endif

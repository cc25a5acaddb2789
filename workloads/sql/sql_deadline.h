/* sql_deadline.h - PostgreSQL's statement_timeout for a client of a timed run.
 *
 * A statement gets its deadline when its first step is sent. The deadline ends a wait for a lock, a `-- cost:` and a
 * pg_sleep. It cannot be a shorter lock timeout, because that timer starts again whenever the queue of a lock moves.
 *
 * Differs from PostgreSQL: the work of a single step, such as a scan, is not interrupted. The statement fails after it. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_DEADLINE_H
#define CCSIM_WORKLOADS_SQL_SQL_DEADLINE_H

#include "workloads/sql/sql_terminal.h"

/* If the statement of the client's previous step has run out of time, fills the step that aborts it, and returns true. */
[[nodiscard]] bool sql_deadline_expire(struct sql_terminal *terminal, struct step *step);
/* Applies the deadline to the step that the client is about to send. */
void sql_deadline_apply(struct sql_terminal *terminal, struct step *step);

#endif

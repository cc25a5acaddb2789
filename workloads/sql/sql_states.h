/* sql_states.h - tells from the text whether a WHERE asks for new rows, or for the rows that an UPDATE has written.
 *
 * The questions look only at the columns that the UPDATE sets, because those hold the state of a job. A WHERE asks for
 * rows if a test accepts the value of such a column, and no test rejects one. A variable, for example, gives neither answer. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_STATES_H
#define CCSIM_WORKLOADS_SQL_SQL_STATES_H

#include "workloads/sql/sql_clauses.h"

/* `tests` are the parts of the WHERE between the ANDs. `verb` begins a write, and any but an UPDATE gives false. */
bool sql_states_ask_for_written(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb);
bool sql_states_reject_written(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb);
/* A new row has the column's default, or the value that the INSERT of a transaction type gives it. */
bool sql_states_ask_for_new(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb,
                            const char *table);

#endif

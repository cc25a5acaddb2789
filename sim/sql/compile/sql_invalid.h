/* sql_invalid.h - finds queries that ccsim runs, but that a server rejects. */
#ifndef CCSIM_SQL_COMPILE_SQL_INVALID_H
#define CCSIM_SQL_COMPILE_SQL_INVALID_H

#include "sim/sql/data/sql_statement.h"
#include "sim/sql/machine/sql_code.h"

/* Whether a file must be valid for the running product. A file for another product counts as translated (sql_reject.c). */
bool sql_invalid_applies(enum sql_dialect shown, enum sql_dialect running);

/* Adds to `out` why a server may reject the statement, or nothing. `shown` is the dialect in which the file is
 * written. `program` may be NULL. */
void sql_invalid_add(const struct sql_values *values, enum sql_dialect shown, const struct sql_statement *statement,
                     const struct sql_program *program, struct text *out);

#endif

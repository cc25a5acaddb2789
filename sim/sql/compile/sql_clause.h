/* sql_clause.h - names the clause to which an expression or an instruction belongs, such as "WHERE".
 *
 * If an instruction needs an uncomputed value (sql_uncomputed.h), the refusal names its clause. Most files have no such
 * values, and for them these functions do nothing. A name is the subject of that refusal's sentence. */
#ifndef CCSIM_SQL_COMPILE_SQL_CLAUSE_H
#define CCSIM_SQL_COMPILE_SQL_CLAUSE_H

#include "sim/sql/compile/sql_unit.h"

/* Names the nodes of a bound expression that have no name yet. Returns the expression, which may be NULL. */
struct sql_expr *sql_clause_name(const struct sql_unit *unit, struct sql_expr *expr, const char *clause);
/* Names the instructions from `first` on that have no name yet. */
void sql_clause_name_code(struct sql_unit *unit, size_t first, const char *clause);
/* The name of the expression, or of one of its arguments if the compiler has wrapped them. May be NULL. */
const char *sql_clause_of(const struct sql_unit *unit, const struct sql_expr *expr);
/* Returns a name that lasts as long as the program. */
const char *sql_clause_format(const struct sql_unit *unit, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* "the key of the index NAME", or its "search" or "condition". */
const char *sql_clause_of_index(const struct sql_unit *unit, const char *part, const struct sql_index *index);

#endif

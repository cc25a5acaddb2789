/* sql_typing.h - what the types of columns mean for a statement before it runs. */
#ifndef CCSIM_SQL_COMPILE_SQL_TYPING_H
#define CCSIM_SQL_COMPILE_SQL_TYPING_H

#include "sim/sql/compile/sql_unit.h"

/* A quoted literal takes the type of the value that it is compared with. In PostgreSQL, a literal that does not fit
 * fails the statement before it reads a row. */
void sql_typing_adapt(struct sql_unit *unit, struct sql_expr *literal, struct sql_type other);
/* Converts the bound arguments of an operator or a function as MySQL does. `query` may be NULL. */
void sql_typing_convert(struct sql_unit *unit, const struct sql_query *query, struct sql_expr *expr);
/* In MySQL's `value IN (SELECT choice ...)`, an enum counts as its label unless `value` has the same type. */
void sql_typing_match(struct sql_unit *unit, const struct sql_expr *value, struct sql_item *choice);
/* Both refuse the bound values that ccsim cannot compare or sort as the server does. */
void sql_typing_check_operands(struct sql_unit *unit, const struct sql_expr *expr);
void sql_typing_check_keys(struct sql_unit *unit, const struct sql_query *query);
/* Fails a change at its start if PostgreSQL rejects a value for its column. */
void sql_typing_check(struct sql_unit *unit, const struct sql_query *query);

#endif

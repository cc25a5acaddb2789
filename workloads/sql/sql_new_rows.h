/* sql_new_rows.h - finds the values that a load gives to the rows that it inserts. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_NEW_ROWS_H
#define CCSIM_WORKLOADS_SQL_SQL_NEW_ROWS_H

#include "workloads/sql/sql_clauses.h"

/* Whether `value` is a literal that is the column's default, or its value in the INSERT of a transaction type. */
bool sql_new_rows_have(struct sql_clauses *clauses, const char *table, const char *column,
                       const struct sql_expr *value);

#endif

/* sql_function.h - the functions without effects. `number` is from sql_function_find. */
#ifndef CCSIM_SQL_DATA_SQL_FUNCTION_H
#define CCSIM_SQL_DATA_SQL_FUNCTION_H

#include "sim/sql/data/sql_syntax.h"

/* It may change the arguments. */
int64_t sql_function_call(struct sql_values *values, int number, int64_t *args, size_t count);
struct sql_type sql_function_type(int number, const struct sql_exprs *args);
/* The type that holds each of the expressions `first`, `first` + `step` and so on, and the last one. */
struct sql_type sql_common_type(const struct sql_exprs *exprs, size_t first, size_t step);
/* Whether the function is abs(), whose result may not fit the type of its argument. */
bool sql_function_negates(int number);

#endif

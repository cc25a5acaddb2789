/* sql_evaluate.h - computes bound expressions that cannot wait. NULL is the third truth value. */
#ifndef CCSIM_SQL_DATA_SQL_EVALUATE_H
#define CCSIM_SQL_DATA_SQL_EVALUATE_H

#include "sim/sql/data/sql_syntax.h"

/* The slow paths of the next two functions. */
int64_t sql_evaluate_operator(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers);
bool sql_evaluate_truth(struct sql_values *values, int64_t value);

/* Errors go to values->failure. AND, OR, CASE and COALESCE skip the arguments that they do not need. */
static inline int64_t sql_evaluate(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    if (expr->op == SQL_REGISTER) {
        return registers[expr->value];
    }
    if (expr->op == SQL_VALUE) {
        return expr->value;
    }
    return sql_evaluate_operator(values, expr, registers);
}

/* Whether a condition is true. A decimal or a text counts by its value. */
static inline bool sql_condition_holds(struct sql_values *values, const struct sql_expr *expr,
                                       const int64_t *registers) {
    int64_t value = sql_evaluate(values, expr, registers);
    return sql_is_integer(value) ? value != 0 : sql_evaluate_truth(values, value);
}
/* Applies a comparison, an arithmetic operator, LIKE, ILIKE or || to two values. */
int64_t sql_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b);
/* The type of an operator's or a function's result, from the types of its arguments. */
struct sql_type sql_result_type(enum sql_dialect dialect, const struct sql_expr *expr);

/* Returns the number of a function without effects that takes `count` arguments, or -1. now() is one of them. */
int sql_function_find(const char *name, size_t count);
bool sql_function_reads_clock(int number);
void sql_function_add_names(struct text *out); /* a blank follows each */

#endif

/* sql_decimal.h - exact decimal arithmetic. A number keeps its scale, so 1.50 and 1.5 are equal but print differently.
 *
 * The functions take and return values (sql_value.h). Their arguments are integers or decimals, and never NULL. */
#ifndef CCSIM_SQL_DATA_SQL_DECIMAL_H
#define CCSIM_SQL_DATA_SQL_DECIMAL_H

#include "sim/sql/data/sql_syntax.h"

enum { SQL_DIGITS_MAX = 80 }; /* limits both a number's digits and its scale */

enum sql_rounding { SQL_HALF_AWAY, SQL_TOWARDS_ZERO, SQL_FLOOR, SQL_CEILING };

/* Reads the number at the start of `text`, and sets *end behind it. Returns 0 with *end == text if there is none. */
int64_t sql_decimal_read(struct sql_values *values, const char *text, const char **end);
int64_t sql_decimal_of(struct sql_values *values, uint64_t digits, int scale); /* digits / 10^scale */
void sql_decimal_add(const struct sql_values *values, int64_t number, struct text *out);
int sql_decimal_compare(const struct sql_values *values, int64_t a, int64_t b);
/* `op` is an arithmetic operator. A divisor is not zero. The dialect decides the scale of a quotient. */
int64_t sql_decimal_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b);
/* Returns a decimal with `scale` digits behind the point. A negative scale rounds to tens, hundreds and so on. */
int64_t sql_decimal_round(struct sql_values *values, int64_t number, int64_t scale, enum sql_rounding rounding);
/* Rounds to a whole number. The result is an integer if a value can hold it as one. */
int64_t sql_decimal_whole(struct sql_values *values, int64_t number, enum sql_rounding rounding);
/* Whether a whole number lies in the range of an integer type. */
bool sql_decimal_fits(const struct sql_values *values, int64_t number, struct sql_type type);
/* The number as a double, which may be inexact. */
double sql_decimal_estimate(const struct sql_values *values, int64_t number);
/* The number of digits that are printed behind the point. */
int sql_decimal_scale(const struct sql_values *values, int64_t number);
/* The number of digits before the point. It is 0 or negative for a number below 1. */
int sql_decimal_magnitude(const struct sql_values *values, int64_t number);

#endif

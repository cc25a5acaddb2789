/* sql_uncomputed.h - values that ccsim does not compute, such as the result of jsonb_set().
 *
 * Such a value is a digest of the function and its arguments, so two equal handles stand for equal values. Two
 * different handles may stand for equal values too. The value can be stored, returned, and passed to further operators
 * and functions, whose results are then uncomputed.
 *
 * Any other code *needs* the value, and ccsim refuses the file. That code has no test of its own: sql_object_of and
 * sql_kind_of record the need, and the session reports it. Meanwhile the value acts as a text, so no caller can crash.
 * Only code that decides without looking at the object must test: a comparison of two handles, or with SQL_NULL. */
#ifndef CCSIM_SQL_DATA_SQL_UNCOMPUTED_H
#define CCSIM_SQL_DATA_SQL_UNCOMPUTED_H

#include "sim/sql/data/sql_syntax.h"

/* The `detail` of the text. */
enum sql_certainty { SQL_COMPUTED = 0, SQL_UNCOMPUTED = -1, SQL_UNCOMPUTED_OR_NULL = -2 };

/* ---- sql_object.c. These functions record no need ---- */

enum sql_certainty sql_certainty_of(const struct sql_values *values, int64_t value);
const char *sql_uncomputed_spelling(const struct sql_values *values, int64_t value); /* <jsonb_set #DIGEST> */

static inline bool sql_is_uncomputed(const struct sql_values *values, int64_t value) {
    return values->may_be_uncomputed && !sql_is_integer(value) && sql_certainty_of(values, value) != SQL_COMPUTED;
}
static inline bool sql_may_be_null(const struct sql_values *values, int64_t value) {
    return value == SQL_NULL || sql_certainty_of(values, value) == SQL_UNCOMPUTED_OR_NULL;
}

/* The line of the call that has most recently made the value. */
uint32_t sql_uncomputed_line(const struct sql_values *values, int64_t value);
void sql_uncomputed_set_line(struct sql_values *values, int64_t value, uint32_t line);

/* The first uncomputed value that some code has needed. */
struct sql_need {
    bool is_open;
    char function[64];
    uint32_t line;          /* of that function's call */
    const char *clause;     /* sql_values.clause at that moment */
    struct sql_place place; /* of the statement that has needed it. Line 0 stands for the running statement */
};
struct sql_need *sql_need_of(const struct sql_values *values);

/* ---- sql_uncomputed.c ---- */

/* Collects the operands of one uncomputed result. */
struct sql_derivation {
    const char *function; /* for messages. If it is NULL, the first uncomputed operand gives the name and the line */
    size_t function_length;
    uint32_t line;
    uint64_t digest;
    bool may_have_null; /* an operand is NULL, or may be */
};
struct sql_derivation sql_derivation_of_call(const char *function, struct sql_place place);
struct sql_derivation sql_derivation_of_operator(enum sql_operator op, uint64_t variant);
void sql_derivation_add(const struct sql_values *values, struct sql_derivation *derivation, int64_t operand);
int64_t sql_derivation_end(struct sql_values *values, const struct sql_derivation *derivation, bool may_be_null);
/* The result of an operator for two operands, of which at least one is uncomputed. */
int64_t sql_derive(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b, bool may_be_null);

bool sql_uncomputed_is_among(const struct sql_values *values, const int64_t *items, size_t count);
void sql_need_open(const struct sql_values *values, int64_t value); /* does nothing for a computed value */
/* For code that runs outside its own statement: says where an open need has come from, unless that is known. Returns
 * whether a need is open. */
bool sql_need_place(const struct sql_values *values, struct sql_place place, const char *clause);
void sql_uncomputed_add(const struct sql_values *values, int64_t value, struct text *out); /* with a short digest */

#endif

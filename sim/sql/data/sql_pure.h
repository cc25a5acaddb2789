/* sql_pure.h - the pure functions that ccsim accepts, but does not compute. Each gives an uncomputed value
 * (sql_uncomputed.h).
 *
 * A listed function must give one value that depends only on its arguments. So it may not lock, write, read a table or
 * the clock, draw a random number, or return a set of rows. A function is never accepted merely because the file does
 * not define it: users often leave out their own functions, and those may lock. */
#ifndef CCSIM_SQL_DATA_SQL_PURE_H
#define CCSIM_SQL_DATA_SQL_PURE_H

#include "sim/sql/data/sql_function.h"

/* The parser turns a call of a function that the file declares IMMUTABLE into a call of this one. Its first argument is
 * the real name. */
#define SQL_PURE_IMMUTABLE "(immutable)"
/* The parser gives an uncomputed aggregate one argument: a call of this function with all arguments and keys. */
#define SQL_PURE_BUNDLE "(bundle)"

/* The numbers of these functions begin here, behind those of the computed ones. */
constexpr int SQL_PURE_FIRST = 1000;

/* When the result is NULL. A *strict* function gives NULL if any argument is NULL. */
enum sql_pure_nulls {
    SQL_STRICT_ONLY,   /* it is strict, and otherwise never gives NULL */
    SQL_STRICT_FORMAT, /* it is strict, and may give NULL for an empty format, or for a text in place of a time */
    SQL_STRICT_OR_NULL,
    SQL_NULL_NEVER,
    SQL_NULL_FOR_NULL, /* it may give NULL, but only if an argument is NULL */
    SQL_NULL_ANYTIME
};

/* Functions of one product that behave alike. */
struct sql_pure {
    const char *const *names; /* ends with NULL */
    size_t min_args, max_args;
    bool takes_numbers;  /* the first argument may be a number, a boolean or a time */
    enum sql_kind gives; /* SQL_UNKNOWN for all but texts and opaque values */
    enum sql_pure_nulls nulls;
    enum sql_dialect product; /* SQL_STANDARD: any product. SQL_MYSQL also stands for MariaDB */
};

static inline bool sql_pure_has(int number) { return number >= SQL_PURE_FIRST; }
/* The function's number, or -1. If several products have the function, it prefers that of the dialect. */
int sql_pure_find(const char *name, size_t count, enum sql_dialect dialect);
const struct sql_pure *sql_pure_at(int number); /* NULL behind the last one */
int64_t sql_pure_call(const struct sql_invocation *call);
void sql_pure_add_names(struct text *out); /* sorted, and a blank follows each */

/* Whether the name is that of an aggregate which ccsim does not compute. If so, it sets the kind of the result. */
bool sql_pure_is_aggregate(const char *name, enum sql_kind *kind);

#endif

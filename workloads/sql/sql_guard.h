/* sql_guard.h - compares the WHERE of an UPDATE with its SET, and with the WHERE of another UPDATE.
 *
 * A server also runs SQL that ccsim cannot parse, so expressions are compared as *phrases*. A phrase has the tokens with
 * one space between them, without brackets and table names: `NOT (t.Done)` becomes `not done`. */
#ifndef CCSIM_WORKLOADS_SQL_SQL_GUARD_H
#define CCSIM_WORKLOADS_SQL_SQL_GUARD_H

#include "sim/sql/read/sql_token.h"

struct sql_phrase {
    const char *text;
    const char *column, *value; /* the sides of `column = value`. Both are "" for any other phrase */
};
struct sql_phrases {
    SQL_LIST(struct sql_phrase);
};

struct sql_guard {
    struct sql_phrases assignments;
    struct sql_phrases tests; /* the parts of the WHERE between AND and OR */
};

/* Reads an UPDATE. The lists stay empty if the UPDATE is inside WITH. */
struct sql_guard sql_guard_read(struct sql_arena *arena, struct sql_lexer lexer);
/* Whether the WHERE skips a row that has the assigned values already, as in SET state = 'used' WHERE state <> 'used'. */
bool sql_guard_skips_rewrite(const struct sql_guard *guard);
/* Whether the WHERE has a test `column = value` on a column that the UPDATE does not assign. */
bool sql_guard_names_row(const struct sql_guard *guard);
/* Whether two UPDATEs equate such a column with different values. */
bool sql_guard_names_other_row(const struct sql_guard *guard, const struct sql_guard *other);

#endif

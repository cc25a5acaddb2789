/* sql_search.h - how MySQL and MariaDB search an index. Private to this folder. */
#ifndef CCSIM_SQL_CLUSTERED_SQL_SEARCH_H
#define CCSIM_SQL_CLUSTERED_SQL_SEARCH_H

#include "sim/core/store/level.h"
#include "sim/sql/compile/sql_select.h"

/* The registers in which a lookup by key remembers its last search. */
enum { SQL_LOOKUP_SEARCHED, SQL_LOOKUP_KEY, SQL_LOOKUP_FOUND, SQL_LOOKUP_USED, SQL_LOOKUP_WIDTH };

/* How a loop searches its table. loop->own points to it. */
struct sql_search {
    struct sql_index *index;
    enum step_locking locking;
    enum step_patience patience;
    struct part part;  /* the facts that hold for all its intervals */
    bool covering;     /* the entry has every column that the statement reads */
    bool is_constant;  /* at most one row matches, and it is read before any condition is tested */
    bool skips_nulls;  /* min() of a column that may be NULL starts behind the NULLs */
    bool is_empty;     /* the search asks for NULL in a column that cannot be NULL */
    int answer, key;   /* registers: the engine's answer for the last row, and the key in `index` that led to it */
    int lookup, saved; /* registers: SQL_LOOKUP_*, and the last row. 0 if it is no lookup that runs again */
};

static inline bool sql_locks_gaps(const struct sql_unit *unit) { return unit->context->level >= LEVEL_RR; }

/* ---- sql_search_plan.c ---- */

struct sql_plan *sql_search_plan(struct sql_unit *unit, struct sql_query *query);
bool sql_search_is_constant(const struct sql_loop *loop);
/* Whether a query or one of its subqueries reads the relation. The queries in FROM count only `with_derived`. */
bool sql_search_reads(struct sql_unit *unit, const struct sql_query *query, const struct sql_relation *relation,
                      bool with_derived);
/* Whether a subquery of `query` reads the table that the statement changes. Only MariaDB allows that. */
bool sql_search_reads_target(struct sql_unit *unit, const struct sql_query *query, const struct sql_relation *target);

/* ---- sql_search_range.c ---- */

/* A range from a value to itself becomes an equality, and an OR of equalities a list. Moves the conditions that need no
 * row to `constants`. */
void sql_search_simplify(struct sql_unit *unit, struct sql_exprs *conditions, struct sql_exprs *constants);
/* Lets the index also use the bounds on the columns behind a list of values. The list then counts among `equal`. */
void sql_search_extend(struct sql_unit *unit, struct sql_loop *loop);

/* ---- sql_search.c ---- */

int sql_search_read(struct sql_unit *unit, struct sql_plan *plan, size_t depth, int done_label);
/* At RU and RC, MySQL releases a row that OFFSET skips, if the search still stands at that row. */
void sql_search_skip(struct sql_unit *unit, struct sql_plan *plan);
/* A part that returns the next record at a cursor. `width` is the number of leading columns that equalities fix. It
 * is 0 if the search has a range. */
struct sql_access *sql_search_step(struct sql_unit *unit, struct sql_index *index, int cursor, int width, int row,
                                   enum sql_purpose purpose);
/* Returns a new cursor for the entries of an index that begin with these columns of a row. */
int sql_search_cursor(struct sql_unit *unit, struct sql_index *index, const int *columns, size_t count, int row);
/* A part that reads the row whose key is in the row's registers. Without a lock, it reads the newest committed one. */
struct sql_access *sql_search_fetch(struct sql_unit *unit, struct sql_relation *relation, int row,
                                    enum step_locking locking, enum sql_purpose purpose);
/* Jumps unless the register has one of these bits of enum part_answer. */
void sql_unless_answer(struct sql_unit *unit, int answer, int bits, int label);

#endif

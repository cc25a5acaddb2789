/* sql_plan.h - chooses how each source of a query is read. The rule is fixed, as for large tables:
 *  1. the primary key, or else a unique index, if all its columns are bound, by one key or else by a list of keys;
 *  2. the index with the longest prefix of equalities, plus one range or the keys of an OR. The order breaks a tie;
 *  3. an index that gives the ORDER BY, min or max;
 *  4. the whole table.
 * Joins are nested loops in the written order. Queries in FROM or WITH come first. An executor may reorder the sources.
 *
 * Under load, a clearly narrower search of a large table overrules both the index and the order (sql_estimate.h).
 * PostgreSQL may scan a small table although it has an index. Its choice depends on dead rows, so the context decides. */
#ifndef CCSIM_SQL_COMPILE_SQL_PLAN_H
#define CCSIM_SQL_COMPILE_SQL_PLAN_H

#include "sim/sql/compile/sql_unit.h"

/* A condition that an index can use: `column op args`. */
struct sql_bound {
    int column;
    /* SQL_EQ, SQL_IS_NULL, <, <=, >, >=, SQL_IN, SQL_LIKE (the argument is the prefix), or SQL_IN_QUERY (none). */
    enum sql_operator op;
    struct sql_exprs args;
    struct sql_expr *condition;
};
struct sql_bounds {
    SQL_LIST(struct sql_bound);
};

enum sql_way { SQL_BY_ALL, SQL_BY_KEY, SQL_BY_RANGE, SQL_BY_ORDER };
enum sql_join { SQL_INNER, SQL_LEFT, SQL_SEMI, SQL_ANTI };

struct sql_loop {
    struct sql_source *source;
    enum sql_join join;
    enum sql_way way;
    struct sql_index *index; /* NULL with SQL_BY_ALL */
    struct sql_bounds equal; /* on the first columns of the index */
    struct sql_bounds range; /* on the next column */
    /* If an OR gives `range`: the further columns of its keys, with one value or one for each key. */
    struct sql_bounds listed;
    struct sql_exprs conditions; /* the conditions that can be tested once this source has a row */
    struct sql_exprs filters;    /* the conditions that the index does not answer */
    struct sql_exprs after;      /* tested after the loop's own, also on the missing row of a LEFT JOIN */
    /* NULL, or an index that a server may prefer, because it answers another condition or gives the order. */
    struct sql_index *rival;
    /* NULL, or an index that gives the order without the loop's bounds. A server may walk it until the LIMIT. */
    struct sql_index *ordered_rival;
    bool backwards;
    bool extreme; /* for min or max, the first row that is not NULL is enough */
    bool is_cut;  /* a LIMIT behind a sort drops its rows, and tells the certifier (sql_cut.h) */
    void *own;    /* for the executor's own use */
};

struct sql_plan {
    struct sql_query *query;
    struct {
        SQL_LIST(struct sql_loop *);
    } loops;
    struct sql_exprs before; /* tested once, before the loops */
    struct sql_orders order;
    bool sorts;   /* no index gives `order` */
    bool buffers; /* the loop finds all rows, up to the limit, before it uses the first */
};

/* Whether the loop searches the keys of an OR, such as `(a, b) IN ((1, 2), (3, 4))`. */
static inline bool sql_loop_has_keys(const struct sql_loop *loop) {
    return loop->range.count > 0 && loop->range.items[0].condition->op == SQL_OR;
}
static inline bool sql_loop_searches_list(const struct sql_loop *loop) {
    return loop->range.count > 0 && loop->range.items[0].op == SQL_IN;
}
/* Such a query in FROM comes before the tables. */
static inline bool sql_source_is_joined_query(const struct sql_source *source) {
    return source->query != NULL && !source->left;
}
/* A scan of more rows costs PostgreSQL more than a lookup, however narrow they are. */
constexpr int64_t SQL_SMALL_ROWS_MAX = 500;
/* A digest of the tables that are small at present. It is 0 if there is none. */
uint64_t sql_plan_small_tables(const struct sql_schema *schema);
/* Whether the user has chosen an index or the order of the join. */
bool sql_sources_have_hint(const struct sql_sources *sources);
/* Sets the way, the index and the bounds of a loop from its conditions. It stays a scan if no index is of use. */
void sql_loop_choose_index(struct sql_unit *unit, struct sql_loop *loop);
/* The rows after which the query ends if this loop comes first and an index gives its order. Otherwise 0. */
int64_t sql_loop_ordered_limit(struct sql_unit *unit, struct sql_query *query, const struct sql_loop *loop);
/* Whether a server may use an index for an OR, a NOT or a <> that the loop only tests. */
bool sql_loop_is_doubtful(const struct sql_loop *loop, enum sql_dialect dialect);
/* Whether the loop only tests an OR whose branches all have an index. A server may search these indexes. */
bool sql_loop_has_indexed_or(const struct sql_loop *loop, enum sql_dialect dialect);
/* Whether the loop scans its table for an equality. As the inner loop of a join, a server then reads the table once. */
bool sql_loop_can_hash(const struct sql_loop *loop);

/* Plans a query with these sources and conditions, which the executor may have rewritten. */
struct sql_plan *sql_plan_new(struct sql_unit *unit, struct sql_query *query, const struct sql_sources *sources,
                              const struct sql_exprs *conditions);

/* Whether the index has each column that the statement reads from the source. */
bool sql_plan_covers(const struct sql_index *index, const struct sql_source *source);
/* The first secondary index that covers a source of a SELECT without a hint, or NULL. */
struct sql_index *sql_plan_covering(const struct sql_source *source);

/* How many columns of an index a search can bound. In InnoDB, an index that is not unique ends with the rows' key. */
static inline size_t sql_searched_width(const struct sql_index *index, enum sql_dialect dialect) {
    return sql_is_innodb(dialect) && !index->unique ? index->columns.count : index->declared;
}

/* ---- sql_bound.c ---- */

/* Whether the condition is a bound on a column of the source. */
bool sql_bound_of(struct sql_unit *unit, struct sql_expr *condition, const struct sql_source *source,
                  struct sql_bound *bound);
/* The column of the source that an expression is, or -1. An indexed expression has an internal column. */
int sql_bound_column(const struct sql_expr *expr, const struct sql_source *source);
/* Whether the value may differ from row to row. */
bool sql_bound_is_volatile(const struct sql_expr *expr, enum sql_dialect dialect);
/* In `name = BINARY 'a'`, an index that ignores case finds too many rows. */
bool sql_bound_mixes_cases(const struct sql_unit *unit, const struct sql_expr *condition);

/* ---- sql_simplify.c ---- */

/* Appends what remains of a condition without the constant parts of its OR: `1 IS NULL OR id = 1` is `id = 1`. */
void sql_simplify_fold(struct sql_unit *unit, struct sql_expr *condition, struct sql_exprs *out);
/* Computes an expression of literals. Returns false for any other expression, and for one that raises an error. */
bool sql_simplify_literal(struct sql_unit *unit, const struct sql_expr *expr, int64_t *value);
/* Whether the condition cannot hold if all columns of the source are NULL. */
bool sql_simplify_needs_row(const struct sql_expr *condition, const struct sql_source *source);
/* If the loop reads a plain query in FROM, that query also gets the loop's conditions on its columns. */
void sql_simplify_push_down(struct sql_unit *unit, const struct sql_loop *loop);
/* Whether a planner proves from a condition that the source's row fulfils `needed`, which is not bound. */
bool sql_simplify_implies(const struct sql_expr *condition, const struct sql_expr *needed,
                          const struct sql_source *source, enum sql_dialect dialect);

/* ---- sql_interval.c ---- */

/* One part of an index that a loop reads. */
struct sql_interval {
    int cursor;
    int prefix, width; /* the registers with the values of the equalities */
    bool is_exact;     /* the search has a prefix and no range */
};

/* A loop over the intervals of loop->index, in the direction of the search. A comparison with NULL leaves none. The
 * values of an IN subquery keep their order if `as_found` is set. Without an index, the interval is the whole table. */
int sql_each_interval(struct sql_unit *unit, const struct sql_loop *loop, bool as_found, struct sql_interval *interval,
                      int done_label);
/* Returns a new cursor for the entries whose first `width` columns equal the registers from `prefix` on. With
 * `skips_null`, their next column is not NULL. */
int sql_cursor_new(struct sql_unit *unit, struct sql_index *index, int prefix, int width, bool skips_null);

#endif

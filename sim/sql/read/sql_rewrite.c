/* sql_rewrite.c - expresses two forms of queries by simpler ones, so that the compiler need not know them.
 *
 * (a, b) IN (SELECT ...) becomes several INs of single values. A WITH RECURSIVE that only counts becomes
 * generate_series. */
#include <stdio.h>
#include <string.h>

#include "sim/sql/read/sql_grammar.h"

/* SELECT item FROM source */
static struct sql_query *select_from(struct sql_parser *parser, struct sql_expr *item, struct sql_source *source) {
    struct sql_query *query = sql_query_begin(parser, SQL_SELECT);
    query->place = source->place;
    sql_push(parser->arena, &query->items, (struct sql_item){.expr = item});
    sql_push(parser->arena, &query->sources, source);
    return query;
}

/* ---- A row IN a subquery ---- */

/* A name that no file uses. */
static const char *name_for(struct sql_parser *parser, const char *what, size_t number) {
    char name[48];
    snprintf(name, sizeof name, "%s %zu of IN", what, number);
    return sql_arena_string(parser->arena, name, strlen(name));
}

/* value IN (SELECT item FROM with) */
static struct sql_expr *in_with(struct sql_parser *parser, struct sql_expr *value, struct sql_expr *item,
                                const struct sql_with *with) {
    struct sql_source source = {.place = with->query->place, .name = with->name, .alias = with->name};
    struct sql_expr *in = sql_expr_of(parser->arena, SQL_IN_QUERY, value, NULL);
    in->query = select_from(parser, item, sql_arena_copy(parser->arena, &source, sizeof source));
    return in;
}

/* The subquery moves into WITH q(x, y), so it runs once. Then (a, b) IN q becomes
 *     a IN (SELECT x FROM q) AND b IN (SELECT y FROM q) AND TRUE IN (SELECT a = x AND b = y FROM q).
 * The first parts let the plan use an index. They find too many keys, which InnoDB would lock. */
struct sql_expr *sql_rewrite_row_in(struct sql_parser *parser, const struct sql_expr *row, struct sql_query *query) {
    struct sql_expr *all = sql_expr_new(parser->arena, SQL_AND, row->place);
    struct sql_expr *equal = sql_expr_new(parser->arena, SQL_AND, row->place);

    bool columns_match_row = query->items.count == row->args.count && row->args.count > 1;
    for (size_t i = 0; i < query->items.count; i++) {
        columns_match_row &= query->items.items[i].expr->op != SQL_STAR;
    }
    bool is_outside_query = parser->head == NULL;
    if (is_outside_query || !columns_match_row || sql_is_innodb(parser->running)) {
        sql_stop_unmodelled(parser, row->place,
                            "ccsim does not model a row IN a subquery of this form; write EXISTS or a join");
        return all;
    }

    struct sql_with with = {
        .name = name_for(parser, "subquery", parser->head->with.count + 1), .query = query, .is_of_in = true};
    for (size_t i = 0; i < row->args.count; i++) {
        struct sql_expr *column = sql_expr_new(parser->arena, SQL_COLUMN, row->place);
        column->name = name_for(parser, "column", i + 1);
        sql_push(parser->arena, &with.columns, column->name);
        sql_expr_add(parser->arena, all, in_with(parser, row->args.items[i], column, &with));
        sql_expr_add(parser->arena, equal, sql_expr_of(parser->arena, SQL_EQ, row->args.items[i], column));
    }

    struct sql_expr *true_value = sql_node_value(parser, row->place, 1, SQL_BOOLEAN);
    sql_expr_add(parser->arena, all, in_with(parser, true_value, equal, &with));
    sql_push(parser->arena, &parser->head->with, with);
    return all;
}

/* ---- WITH RECURSIVE ---- */

static bool is_whole(const struct sql_expr *expr) { return expr->op == SQL_VALUE && sql_is_integer(expr->value); }

static bool is_plain(const struct sql_query *query, size_t sources) {
    bool groups = query->group.count > 0 || query->having != NULL;
    bool limits = query->limit != NULL || query->offset != NULL;
    bool selects_one_value = query->verb == SQL_SELECT && query->items.count == 1;
    return selects_one_value && query->sources.count == sources && !groups && !limits;
}

static bool has_counter(const struct sql_expr *expr, const char *name) {
    return expr != NULL && expr->args.count == 2 && expr->args.items[0]->op == SQL_COLUMN &&
           sql_same_name(expr->args.items[0]->name, name);
}

/* The last number of SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 9. NULL if the query has another form. */
static struct sql_expr *last_number_of(struct sql_parser *parser, const struct sql_with *with, const char *counter) {
    const struct sql_query *first = with->query->arms.items[0];
    const struct sql_query *rest = with->query->arms.items[1];
    bool starts_with_number =
        is_plain(first, /*sources=*/0) && first->where == NULL && is_whole(first->items.items[0].expr);
    bool reads_itself = is_plain(rest, /*sources=*/1) && sql_same_name(rest->sources.items[0]->name, with->name);
    if (!starts_with_number || !reads_itself) {
        return NULL;
    }

    const struct sql_expr *next = rest->items.items[0].expr;
    const struct sql_expr *test = rest->where;
    if (!has_counter(next, counter) || !has_counter(test, counter)) {
        return NULL;
    }
    struct sql_expr *step = next->args.items[1];
    bool adds_one = next->op == SQL_ADD && is_whole(step) && step->value == 1;
    bool has_upper_bound = test->op == SQL_LT || test->op == SQL_LE;
    if (!adds_one || !has_upper_bound) {
        return NULL;
    }

    struct sql_expr *bound = test->args.items[1];
    if (test->op == SQL_LE) {
        /* With i <= 9, the row 9 still passes the test, and yields 10. */
        bound = sql_expr_of(parser->arena, SQL_ADD, bound, step);
    }

    /* The query returns its first number even if that is above the bound. */
    struct sql_expr *last = sql_node_call(parser, test->place, "greatest");
    sql_expr_add(parser->arena, last, first->items.items[0].expr);
    sql_expr_add(parser->arena, last, bound);
    return last;
}

/* A query that counts becomes generate_series. Under RECURSIVE, only a query with UNION can refer to itself. */
void sql_rewrite_recursion(struct sql_parser *parser, struct sql_with *with) {
    const struct sql_query *query = with->query;
    /* The parser wraps a UNION in a SELECT if it lacks ALL or has a LIMIT. Look inside. */
    while (query->sources.count == 1 && query->sources.items[0]->query != NULL) {
        query = query->sources.items[0]->query;
    }
    if (query->verb != SQL_UNION || parser->file->mistake->found) {
        return;
    }

    const struct sql_query *first = query->arms.items[0];
    const char *counter = NULL;
    if (with->columns.count == 1) {
        counter = with->columns.items[0];
    } else if (first->items.count == 1) {
        counter = first->items.items[0].name;
    }

    struct sql_expr *last = NULL;
    bool is_plain_union_all = query == with->query;
    if (is_plain_union_all && query->arms.count == 2 && counter != NULL) {
        last = last_number_of(parser, with, counter);
    }
    if (last == NULL) {
        sql_stop_unmodelled(
            parser, query->place,
            "ccsim does not model WITH RECURSIVE, except SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 9. "
            "It accepts generate_series in each dialect");
        return;
    }

    struct sql_expr *call = sql_node_call(parser, query->place, "generate_series");
    sql_expr_add(parser->arena, call, first->items.items[0].expr);
    sql_expr_add(parser->arena, call, last);
    with->query =
        select_from(parser, sql_expr_new(parser->arena, SQL_STAR, query->place), sql_series_source(parser, call));
    with->columns = (struct sql_names){0};
    sql_push(parser->arena, &with->columns, counter);
}

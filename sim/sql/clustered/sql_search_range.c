/* sql_search_range.c - conditions that the range optimizer of MySQL and MariaDB understands beyond sql_plan.h.
 *
 * The form of a search decides its gap locks. For example, id BETWEEN 5 AND 5 must lock like id = 5, and not like a
 * range. */
#include "sim/sql/clustered/sql_search.h"

/* Whether two conditions are `x >= a` and `x <= a`. */
static bool is_one_value(const struct sql_expr *low, const struct sql_expr *high) {
    if (low->op != SQL_GE || high->op != SQL_LE || low->waits) {
        return false;
    }
    const struct sql_expr *a = low->args.items[0];
    const struct sql_expr *b = high->args.items[0];
    bool is_same_column = a->op == SQL_REGISTER && b->op == SQL_REGISTER && a->value == b->value;
    return is_same_column && !sql_expr_needs_row(low->args.items[1]) &&
           sql_expr_equal(low->args.items[1], high->args.items[1]);
}

/* Turns `x = a OR x = b` into `x IN (a, b)`. Returns any other condition as it is. */
static struct sql_expr *as_list(struct sql_unit *unit, struct sql_expr *condition) {
    bool may_have_subquery = condition->waits;
    if (condition->op != SQL_OR || may_have_subquery) {
        return condition;
    }

    struct sql_expr *list = NULL;
    for (size_t i = 0; i < condition->args.count; i++) {
        const struct sql_expr *choice = as_list(unit, condition->args.items[i]);
        if (choice->op != SQL_EQ && choice->op != SQL_IN) {
            return condition;
        }
        /* A column is an SQL_REGISTER, whose `value` is the register's number. All choices must test the same one. */
        struct sql_expr *column = choice->args.items[0];
        if (column->op != SQL_REGISTER) {
            return condition;
        }

        if (list == NULL) {
            list = sql_expr_of(unit->arena, SQL_IN, column, NULL);
        } else if (column->value != list->args.items[0]->value) {
            return condition;
        }
        for (size_t j = 1; j < choice->args.count; j++) {
            sql_expr_add(unit->arena, list, choice->args.items[j]);
        }
    }
    return list;
}

void sql_search_simplify(struct sql_unit *unit, struct sql_exprs *conditions, struct sql_exprs *constants) {
    /* Turn `x >= a AND x <= a` into `x = a`. */
    for (size_t i = 0; i < conditions->count; i++) {
        for (size_t j = 0; j < conditions->count; j++) {
            struct sql_expr *low = conditions->items[i];
            if (is_one_value(low, conditions->items[j])) {
                conditions->items[i] = sql_expr_of(unit->arena, SQL_EQ, low->args.items[0], low->args.items[1]);
                conditions->items[j] = sql_constant(unit, 1); /* TRUE: the equality replaces both bounds */
            }
        }
    }

    size_t kept = 0;
    for (size_t i = 0; i < conditions->count; i++) {
        struct sql_expr *condition = as_list(unit, conditions->items[i]);
        bool is_constant = !sql_expr_needs_row(condition) && !condition->waits;
        if (is_constant) {
            sql_push(unit->arena, constants, condition);
        } else {
            conditions->items[kept++] = condition;
        }
    }
    conditions->count = kept;
}

/* The bounds that the loop's filters put on one column. An equality makes the others unnecessary. */
static struct sql_bounds bounds_on(struct sql_unit *unit, const struct sql_loop *loop, int column) {
    struct sql_bounds found = {0};
    for (size_t i = 0; i < loop->filters.count; i++) {
        struct sql_bound bound;
        if (!sql_bound_of(unit, loop->filters.items[i], loop->source, &bound)) {
            continue;
        }
        if (bound.column != column || bound.op == SQL_IS_NULL || bound.op == SQL_IN_QUERY) {
            continue;
        }

        if (bound.op == SQL_EQ) {
            found.count = 0;
            sql_push(unit->arena, &found, bound);
            break;
        }
        sql_push(unit->arena, &found, bound);
    }
    return found;
}

/* With `a IN (1, 2) AND b > 5` and an index on (a, b), the list joins the equalities, and b gives the range. */
void sql_search_extend(struct sql_unit *unit, struct sql_loop *loop) {
    bool has_keys_from_or = loop->listed.count > 0;
    bool is_min_or_max = loop->extreme;
    if (is_min_or_max || has_keys_from_or) {
        return;
    }

    while (loop->range.count == 1) {
        enum sql_operator op = loop->range.items[0].op;
        if (op != SQL_IN && op != SQL_EQ) {
            return;
        }

        size_t next_position = loop->equal.count + 1;
        struct sql_bounds next_bounds = {0};
        if (next_position < sql_searched_width(loop->index, unit->dialect)) {
            next_bounds = bounds_on(unit, loop, loop->index->columns.items[next_position]);
        }
        if (next_bounds.count == 0 && op == SQL_IN) {
            return;
        }

        sql_push(unit->arena, &loop->equal, loop->range.items[0]);
        loop->range = next_bounds;
    }
}

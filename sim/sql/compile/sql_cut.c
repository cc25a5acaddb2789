#include "sim/sql/compile/sql_cut.h"

/* The number of sort keys before the first random one. Behind them, any order is possible. */
static size_t stable_keys(const struct sql_unit *unit, const struct sql_plan *plan) {
    size_t count = 0;
    while (count < plan->order.count && !sql_bound_is_volatile(plan->order.items[count].expr, unit->dialect)) {
        count++;
    }
    return count;
}

bool sql_cut_applies(const struct sql_unit *unit, const struct sql_plan *plan) {
    const struct sql_query *query = plan->query;
    bool merges_rows =
        query->group.count > 0 || query->aggregates.count > 0 || query->having != NULL || query->distinct;
    if (!plan->sorts || query->limit == NULL || merges_rows || plan->loops.count != 1) {
        return false;
    }

    const struct sql_loop *loop = plan->loops.items[0];
    bool needs_steps = loop->after.count > 0;
    for (size_t i = 0; i < loop->conditions.count; i++) {
        needs_steps |= loop->conditions.items[i]->waits;
    }
    for (size_t i = 0; i < stable_keys(unit, plan); i++) {
        needs_steps |= plan->order.items[i].expr->waits;
    }
    return loop->source->relation != NULL && !needs_steps;
}

/* Whether the row sorts before the value `last` in this key. */
static struct sql_expr *precedes(struct sql_unit *unit, const struct sql_order *order, struct sql_expr *last) {
    struct sql_expr *by_value = sql_expr_of(unit->arena, order->descending ? SQL_GT : SQL_LT, order->expr, last);
    bool null_is_first = sql_order_puts_null_first(unit->values, order);
    struct sql_expr *missing = null_is_first ? order->expr : last;
    struct sql_expr *present = null_is_first ? last : order->expr;
    struct sql_expr *by_null =
        sql_both(unit, sql_expr_of(unit->arena, SQL_IS_NULL, missing, NULL), sql_present(unit, present));
    return sql_expr_of(unit->arena, SQL_OR, by_value, by_null);
}

void sql_cut_emit(struct sql_unit *unit, const struct sql_plan *plan, int last_keys) {
    /* A later key decides only if the earlier ones are equal. */
    struct sql_expr *is_before = sql_constant(unit, 0);
    for (size_t i = stable_keys(unit, plan); i-- > 0;) {
        const struct sql_order *order = &plan->order.items[i];
        struct sql_expr *last = sql_register(unit, last_keys + (int)i);
        struct sql_expr *by_later_keys =
            sql_both(unit, sql_expr_of(unit->arena, SQL_SAME, order->expr, last), is_before);
        is_before = sql_expr_of(unit->arena, SQL_OR, precedes(unit, order, last), by_later_keys);
    }

    const struct sql_loop *loop = plan->loops.items[0];
    struct sql_exprs tests = {0};
    sql_push_all(unit->arena, &tests, &loop->conditions);
    sql_push(unit->arena, &tests, is_before);
    struct sql_filter *filter = sql_filter_new(unit, &tests, loop->source->relation, loop->source->row);
    sql_emit(unit, (struct sql_op){.code = SQL_OP_CUT, .subject = filter});
}

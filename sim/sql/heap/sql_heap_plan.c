/* sql_heap_plan.c - what PostgreSQL's planner adds to the rule of sql_plan.h.
 *
 * An uncorrelated IN subquery becomes the outer loop of a join. A correlated EXISTS on one table becomes an inner loop,
 * which ends at its first row. This matters for the recheck, which keeps the old partners of a join. */
#include "sim/core/base/assertion.h"
#include "sim/core/base/sort.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/heap/sql_heap_shared.h"

/* ---- The order of conditions ---- */

/* Whether the planner gives the operator itself a cost. */
static bool has_cost(const struct sql_expr *expr) {
    for (size_t i = 0; i < expr->args.count; i++) {
        if (expr->args.items[i]->op == SQL_VALUE && expr->args.items[i]->type.kind == SQL_BOOLEAN) {
            return false;
        }
    }

    bool is_comparison = sql_operator_is_predicate(expr->op) && expr->op != SQL_IS_NULL;
    return is_comparison || sql_operator_is_arithmetic(expr->op) || expr->op == SQL_CONCAT;
}

static int cost_of(const struct sql_expr *expr) {
    int cost = has_cost(expr) ? 1 : 0;
    for (size_t i = 0; i < expr->args.count; i++) {
        cost += cost_of(expr->args.items[i]);
    }
    return cost;
}

/* Conditions with fewer operators come first. Among equally cheap ones, equalities come last. */
static int rank_of(const struct sql_expr *condition) {
    int rank = 2 * cost_of(condition);
    if (condition->op == SQL_EQ && has_cost(condition)) {
        rank++;
    }
    return rank;
}

static int by_rank(const void *a, const void *b) {
    return rank_of(*(struct sql_expr *const *)a) - rank_of(*(struct sql_expr *const *)b);
}

/* ---- Subqueries ---- */

/* Whether the query only searches one table. */
static bool is_simple(const struct sql_query *query) {
    if (query->verb != SQL_SELECT || query->sources.count != 1) {
        return false;
    }

    const struct sql_source *source = query->sources.items[0];
    bool is_plain_read = source->relation != NULL && source->strength == SQL_UNLOCKED;
    bool is_limited = query->limit != NULL || query->offset != NULL;
    bool is_grouped = query->aggregates.count > 0 || query->group.count > 0 || query->having != NULL;
    return is_plain_read && !is_limited && !is_grouped;
}

static bool is_fixed(struct sql_unit *unit, const struct sql_query *query, int column) {
    for (size_t i = 0; i < query->conditions.count; i++) {
        struct sql_bound bound;
        if (sql_bound_of(unit, query->conditions.items[i], query->sources.items[0], &bound) && bound.op == SQL_EQ &&
            bound.column == column) {
            return true;
        }
    }
    return false;
}

/* Whether equalities fix all columns of the index other than `free_column`. */
static bool fixes_other_columns(struct sql_unit *unit, const struct sql_query *query, const struct sql_index *index,
                                int free_column) {
    for (size_t i = 0; i < index->declared; i++) {
        int column = index->columns.items[i];
        if (column != free_column && !is_fixed(unit, query, column)) {
            return false;
        }
    }
    return true;
}

/* Whether a unique index proves that an IN subquery has no duplicates. */
static bool has_distinct_values(struct sql_unit *unit, const struct sql_query *query) {
    const struct sql_expr *item = query->items.items[0].expr;
    bool is_column = item->op == SQL_REGISTER && item->source != NULL;
    if (!is_simple(query) || query->order.count > 0 || !is_column) {
        return false;
    }

    const struct sql_relation *relation = query->sources.items[0]->relation;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        bool is_key = index->unique && !index->is_pending && index->where == NULL;
        if (is_key && fixes_other_columns(unit, query, index, item->column)) {
            return true;
        }
    }
    return false;
}

/* A query after its subqueries have become joins. */
struct rewriting {
    struct sql_sources sources, distinct;
    struct sql_exprs conditions;
    struct sql_exprs partners; /* the EXISTS and NOT EXISTS that become inner loops */
};

static void rewrite(struct sql_unit *unit, struct sql_query *query, struct sql_expr *condition, struct rewriting *out) {
    const struct sql_expr *test = condition->op == SQL_NOT ? condition->args.items[0] : condition;
    if (condition->op == SQL_IN_QUERY && test->query->outer == 0 && test->query->items.count == 1) {
        struct sql_source *source = sql_source_new(unit, test->query, query);
        struct sql_expr *equality =
            sql_expr_of(unit->arena, SQL_EQ, test->args.items[0], sql_column_of(unit, source, 0));
        sql_push(unit->arena, &out->sources, source);
        sql_push(unit->arena, &out->conditions, equality);
        if (test->query->verb != SQL_SELECT || !has_distinct_values(unit, test->query)) {
            sql_push(unit->arena, &out->distinct, source);
        }
    } else if (test->op == SQL_EXISTS && test->query->outer != 0 && is_simple(test->query)) {
        sql_push(unit->arena, &out->partners, condition);
    } else {
        sql_push(unit->arena, &out->conditions, condition);
    }
}

static struct sql_loop *partner_loop(struct sql_unit *unit, const struct sql_expr *condition) {
    const struct sql_expr *exists = condition->op == SQL_NOT ? condition->args.items[0] : condition;
    struct sql_query *query = exists->query;
    CHECK(is_simple(query)); /* so its plan has exactly one loop */
    struct sql_loop *loop = sql_plan_new(unit, query, &query->sources, &query->conditions)->loops.items[0];
    loop->join = condition->op == SQL_NOT ? SQL_ANTI : SQL_SEMI;
    return loop;
}

static struct sql_plan *plan_with_joins(struct sql_unit *unit, struct sql_query *query) {
    struct rewriting rewritten = {0};
    sql_push_all(unit->arena, &rewritten.sources, &query->sources);
    for (size_t i = 0; i < query->conditions.count; i++) {
        rewrite(unit, query, query->conditions.items[i], &rewritten);
    }

    struct sql_plan *plan = sql_plan_new(unit, query, &rewritten.sources, &rewritten.conditions);
    for (size_t i = 0; i < rewritten.partners.count; i++) {
        struct sql_loop *loop = partner_loop(unit, rewritten.partners.items[i]);
        sql_push(unit->arena, &plan->loops, loop);
    }

    for (size_t i = 0; i < plan->loops.count; i++) {
        struct sql_loop *loop = plan->loops.items[i];
        sort_stable(loop->filters.items, loop->filters.count, sizeof(struct sql_expr *), by_rank);
        for (size_t d = 0; d < rewritten.distinct.count; d++) {
            if (rewritten.distinct.items[d] == loop->source) {
                loop->own = loop->source; /* any pointer but NULL makes sql_heap_is_distinct true */
            }
        }
    }
    return plan;
}

struct sql_plan *sql_heap_plan(struct sql_unit *unit, struct sql_query *query) {
    struct sql_plan *plan;
    if (sql_heap_facts_of(unit)->joins_subqueries && query->sources.count > 0) {
        plan = plan_with_joins(unit, query);
    } else {
        plan = sql_plan_new(unit, query, &query->sources, &query->conditions);
    }
    plan->buffers = query->verb != SQL_SELECT && sql_heap_sees_own_writes(unit);
    return plan;
}

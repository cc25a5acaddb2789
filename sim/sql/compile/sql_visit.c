/* sql_visit.c - visits the expressions of a bound query (sql_bind.h).
 *
 * The visitor gets only the root of each expression. It decides itself whether to descend into the arguments and the
 * subqueries. */
#include "sim/sql/compile/sql_bind.h"

struct sql_visitor {
    void (*visit)(void *context, struct sql_expr *expr);
    void *context;
};

static void visit_one(struct sql_visitor visitor, struct sql_expr *expr) {
    if (expr != NULL) {
        visitor.visit(visitor.context, expr);
    }
}

static void visit_all(struct sql_visitor visitor, const struct sql_exprs *exprs) {
    for (size_t i = 0; i < exprs->count; i++) {
        visit_one(visitor, exprs->items[i]);
    }
}

void sql_query_visit(const struct sql_query *query, void (*visit)(void *context, struct sql_expr *expr),
                     void *context) {
    struct sql_visitor visitor = {visit, context};
    visit_all(visitor, &query->conditions);
    for (size_t i = 0; i < query->sources.count; i++) {
        visit_one(visitor, query->sources.items[i]->on);
    }
    for (size_t i = 0; i < query->order.count; i++) {
        visit_one(visitor, query->order.items[i].expr);
    }

    for (size_t i = 0; i < query->rows.count; i++) {
        visit_all(visitor, &query->rows.items[i]);
    }
    for (size_t i = 0; i < query->assignments.count; i++) {
        visit_one(visitor, query->assignments.items[i].expr);
    }
    for (size_t i = 0; i < query->items.count; i++) {
        visit_one(visitor, query->items.items[i].expr);
    }

    visit_all(visitor, &query->aggregates);
    visit_all(visitor, &query->group);
    visit_one(visitor, query->having);
    visit_one(visitor, query->limit);
    visit_one(visitor, query->offset);
}

struct sql_collector {
    struct sql_arena *arena;
    struct sql_exprs *found;
};

static void collect(void *context, struct sql_expr *expr) {
    struct sql_collector *collector = context;
    if (expr->query != NULL) {
        sql_push(collector->arena, collector->found, expr);
    }
    if (!expr->waits) { /* no argument has a subquery */
        return;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        collect(context, expr->args.items[i]);
    }
}

void sql_query_subqueries(struct sql_arena *arena, const struct sql_query *query, struct sql_exprs *out) {
    sql_query_visit(query, collect, &(struct sql_collector){arena, out});
}

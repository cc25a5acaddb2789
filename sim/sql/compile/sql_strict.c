/* sql_strict.c - refuses the queries that PostgreSQL rejects although they could run (sql_scope.h).
 *
 * Examples are a column that is missing from GROUP BY, and FOR UPDATE with an aggregate. A prediction for such a
 * query would mislead, because the server never runs it. */
#include "sim/sql/compile/sql_scope.h"

/* ---- Conditions ---- */

static void refuse_non_boolean(struct sql_unit *unit, const struct sql_query *query, const struct sql_expr *condition,
                               const char *clause) {
    if (condition == NULL) {
        return;
    }

    enum sql_kind kind = condition->type.kind;
    if (sql_operator_is_logical(condition->op)) {
        for (size_t i = 0; i < condition->args.count; i++) {
            refuse_non_boolean(unit, query, condition->args.items[i], clause);
        }
    } else if (kind != SQL_BOOLEAN && kind != SQL_UNKNOWN && kind != SQL_OPAQUE) {
        sql_refuse(unit->mistake, condition->place.line > 0 ? condition->place : query->place,
                   "PostgreSQL needs a boolean in %s (error 42804)", clause);
    }
}

/* ---- Groups ---- */

struct sql_grouping {
    struct sql_unit *unit;
    const struct sql_query *query;
};

bool sql_strict_alike(const struct sql_expr *a, const struct sql_expr *b) {
    if (a->op != b->op || a->args.count != b->args.count || a->source != b->source) {
        return false;
    }

    /* Each use of a variable or an aggregate has its own register, so the numbers say nothing. */
    bool is_plain_register = a->op == SQL_REGISTER && a->source == NULL;
    if (a->value != b->value && !is_plain_register && a->op != SQL_ONCE) {
        return false;
    }

    for (size_t i = 0; i < a->args.count; i++) {
        if (!sql_strict_alike(a->args.items[i], b->args.items[i])) {
            return false;
        }
    }
    return true;
}

static bool is_key(const struct sql_query *query, const struct sql_expr *expr) {
    for (size_t i = 0; i < query->group.count; i++) {
        if (sql_strict_alike(query->group.items[i], expr)) {
            return true;
        }
    }
    return false;
}

static bool groups_by_index(const struct sql_query *query, struct sql_source *source, const struct sql_index *index) {
    for (size_t i = 0; i < index->declared; i++) {
        struct sql_expr column = {.op = SQL_REGISTER, .source = source, .value = source->row + index->columns.items[i]};
        if (!is_key(query, &column)) {
            return false;
        }
    }
    return true;
}

/* Whether GROUP BY has all columns of the source's primary key. */
static bool has_primary_key(const struct sql_query *query, struct sql_source *source) {
    if (source->relation == NULL) {
        return false;
    }

    for (size_t i = 0; i < source->relation->indexes.count; i++) {
        const struct sql_index *index = source->relation->indexes.items[i];
        if (index->primary && !index->is_internal && groups_by_index(query, source, index)) {
            return true;
        }
    }
    return false;
}

static void refuse_ungrouped(void *context, struct sql_expr *expr) {
    const struct sql_grouping *grouping = context;
    const struct sql_query *query = grouping->query;
    if (is_key(query, expr)) {
        return;
    }
    if (expr->source != NULL && expr->source->home == query && !has_primary_key(query, expr->source)) {
        sql_refuse(grouping->unit->mistake, expr->place.line > 0 ? expr->place : query->place,
                   "PostgreSQL needs %s.%s in GROUP BY or in an aggregate (error 42803)", expr->table, expr->name);
    }

    for (size_t i = 0; i < expr->args.count; i++) {
        refuse_ungrouped(context, expr->args.items[i]);
    }
    if (expr->query != NULL) {
        sql_query_visit(expr->query, refuse_ungrouped, context);
    }
}

/* ---- Locking clauses ---- */

/* A later condition on the right table may turn a LEFT JOIN into an inner join, which can be locked. */
static void refuse_nullable_locks(struct sql_unit *unit, const struct sql_query *query) {
    uint64_t null_rejected = 0;
    for (size_t i = 0; i < query->conditions.count; i++) {
        const struct sql_expr *condition = query->conditions.items[i];
        if (condition->op != SQL_IS_NULL) {
            null_rejected |= condition->uses;
        }
    }

    /* Go backwards, because the ON of an inner join also rejects the NULLs of earlier tables. */
    for (size_t i = query->sources.count; i-- > 0;) {
        const struct sql_source *source = query->sources.items[i];
        bool is_nullable = source->left && (source->bit & null_rejected) == 0;
        if (is_nullable && source->strength != SQL_UNLOCKED) {
            sql_refuse(unit->mistake, source->place,
                       "PostgreSQL cannot lock %s, the right side of a LEFT JOIN; name the other tables after OF",
                       source->alias);
        }
        if (!is_nullable && source->on != NULL) {
            null_rejected |= source->on->uses;
        }
    }
}

void sql_strict_check(struct sql_unit *unit, const struct sql_query *query) {
    for (size_t i = 0; i < query->sources.count; i++) {
        refuse_non_boolean(unit, query, query->sources.items[i]->on, "ON");
    }
    refuse_non_boolean(unit, query, query->where, "WHERE");
    refuse_non_boolean(unit, query, query->having, "HAVING");
    refuse_nullable_locks(unit, query);

    bool groups = query->aggregates.count > 0 || query->group.count > 0 || query->having != NULL;
    bool merges_rows = groups || query->distinct;
    if (query->locking.strength != SQL_UNLOCKED && merges_rows) {
        sql_refuse(unit->mistake, query->place,
                   "PostgreSQL allows no locking clause with an aggregate, GROUP BY or DISTINCT");
    }
    if (groups) {
        struct sql_query results = {.items = query->items, .order = query->order, .having = query->having};
        sql_query_visit(&results, refuse_ungrouped, &(struct sql_grouping){unit, query});
    }
}

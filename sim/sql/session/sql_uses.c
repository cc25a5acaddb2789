/* sql_uses.c - lists the tables that a query names, before it is compiled.
 *
 * A query locks its tables before it is compiled, so the list comes from the parser's tree. Its order decides which
 * deadlocks can occur. It is PostgreSQL's order: WITH, the target of a change, FROM, and then the subqueries. */
#include "sim/sql/session/sql_stage.h"

static const struct sql_locking no_locking = {.strength = SQL_UNLOCKED};

/* The queries of WITH that a name can refer to. */
struct scope {
    const struct sql_query *query;
    size_t count;
    const struct scope *outer;
};

static void list_query(const struct sql_query *query, const struct scope *outer, struct sql_locking inherited,
                       struct sql_uses *out);

static bool names_with_query(const struct scope *scope, const struct sql_source *source) {
    if (source->schema != NULL) {
        return false;
    }

    for (; scope != NULL; scope = scope->outer) {
        for (size_t i = 0; i < scope->count; i++) {
            if (sql_same_name(scope->query->with.items[i].name, source->name)) {
                return true;
            }
        }
    }
    return false;
}

static void list_expr(const struct sql_expr *expr, const struct scope *scope, struct sql_uses *out) {
    if (expr == NULL) {
        return;
    }

    for (size_t i = 0; i < expr->args.count; i++) {
        list_expr(expr->args.items[i], scope, out);
    }
    if (expr->query != NULL) {
        list_query(expr->query, scope, no_locking, out);
    }
}

static void list_subqueries(const struct sql_query *query, const struct scope *scope, struct sql_uses *out) {
    for (size_t i = 0; i < query->sources.count; i++) {
        list_expr(query->sources.items[i]->on, scope, out);
    }
    for (size_t i = 0; i < query->rows.count; i++) {
        for (size_t k = 0; k < query->rows.items[i].count; k++) {
            list_expr(query->rows.items[i].items[k], scope, out);
        }
    }

    for (size_t i = 0; i < query->items.count; i++) {
        list_expr(query->items.items[i].expr, scope, out);
    }
    list_expr(query->where, scope, out);
    for (size_t i = 0; i < query->assignments.count; i++) {
        list_expr(query->assignments.items[i].expr, scope, out);
    }

    for (size_t i = 0; i < query->group.count; i++) {
        list_expr(query->group.items[i], scope, out);
    }
    list_expr(query->having, scope, out);
    for (size_t i = 0; i < query->order.count; i++) {
        list_expr(query->order.items[i].expr, scope, out);
    }
    list_expr(query->offset, scope, out);
    list_expr(query->limit, scope, out);
}

/* An UPDATE of a join names its target only in its assignments. */
static const struct sql_source *target_of(const struct sql_query *query) {
    if (query->target != NULL || query->verb != SQL_UPDATE) {
        return query->target;
    }
    const char *named = query->assignments.items[0].table;
    for (size_t i = 0; i < query->sources.count; i++) {
        if (named != NULL && sql_same_name(query->sources.items[i]->alias, named)) {
            return query->sources.items[i];
        }
    }
    return query->sources.items[0];
}

static struct sql_locking locking_of(const struct sql_source *source, struct sql_locking clause) {
    if (sql_locking_covers(&clause, source)) {
        return (struct sql_locking){.strength = clause.strength, .patience = clause.patience};
    }
    return (struct sql_locking){.strength = source->strength, .patience = source->patience};
}

/* Appends each table that the query uses, with its table lock: ROW EXCLUSIVE (RX) for a change, ROW SHARE (RS) for a
 * locking read, or else ACCESS SHARE (AS). A subquery in FROM gets the outer query's locking clause as `inherited`. */
static void list_query(const struct sql_query *query, const struct scope *outer, struct sql_locking inherited,
                       struct sql_uses *out) {
    /* scope.count is the number of visible WITH queries. It grows, so that each sees only the earlier ones. */
    struct scope scope = {.query = query, .count = 0, .outer = outer};
    for (; scope.count < query->with.count; scope.count++) {
        list_query(query->with.items[scope.count].query, &scope, no_locking, out);
    }

    const struct sql_source *target = target_of(query);
    if (sql_query_changes(query)) {
        vector_push(out, ((struct sql_table_use){.source = target, .mode = TABLE_RX}));
    }

    struct sql_locking clause = query->locking.strength != SQL_UNLOCKED ? query->locking : inherited;
    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        struct sql_locking locking = locking_of(source, clause);
        if (source->query != NULL) {
            list_query(source->query, &scope, locking, out);
        } else if (source != target && !names_with_query(&scope, source)) {
            struct sql_table_use use = {.source = source,
                                        .mode = locking.strength != SQL_UNLOCKED ? TABLE_RS : TABLE_AS,
                                        .strength = locking.strength,
                                        .patience = locking.patience};
            vector_push(out, use);
        }
    }

    if (query->input != NULL) {
        list_query(query->input, &scope, no_locking, out);
    }
    for (size_t i = 0; i < query->arms.count; i++) {
        list_query(query->arms.items[i], &scope, no_locking, out);
    }
    list_subqueries(query, &scope, out);
}

void sql_uses_list(const struct sql_query *query, struct sql_uses *out) { list_query(query, NULL, no_locking, out); }

struct sql_relation *sql_use_relation(const struct sql_session *session, struct sql_table_use *use) {
    const char *qualifier = use->source->schema != NULL ? use->source->schema : session->settings.database;
    if (use->relation == NULL || use->shape != session->server->shape || use->qualifier != qualifier) {
        use->relation = sql_relation_find(session->server->schema, qualifier, use->source->name);
        use->shape = session->server->shape;
        use->qualifier = qualifier;
    }
    return use->relation;
}

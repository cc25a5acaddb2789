/* sql_search_plan.c - what the optimizers of MySQL and MariaDB add to a plan: subqueries that become joins, constant
 * tables, covering indexes, and the lock that each table gets.
 *
 * A *constant table* is one whose unique key the statement gives as constants. The server reads its row first.
 *
 * Subqueries and conditions are rewritten before the general planner runs, because they change which index it finds.
 * The searches are then planned from the outer loop inwards, because a table is constant only if all tables before
 * it are. Conditions are postponed after that, when the constant tables are known. */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/clustered/sql_search.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/compile/sql_row.h"

/* A query while it is planned. */
struct search_planner {
    struct sql_unit *unit;
    struct sql_query *query;
    struct sql_sources sources;
    struct sql_exprs conditions;
    struct sql_exprs joined;     /* the conditions with subqueries that the server runs as joins */
    bool is_single_table_change; /* an UPDATE or a DELETE that the server runs without a join */
};

static bool is_change(const struct sql_query *query) { return query->verb == SQL_UPDATE || query->verb == SQL_DELETE; }
static bool changes_join(const struct sql_query *query) { return is_change(query) && query->sources.count > 1; }

static bool is_joined(const struct search_planner *planner, const struct sql_expr *condition) {
    for (size_t i = 0; i < planner->joined.count; i++) {
        if (planner->joined.items[i] == condition) {
            return true;
        }
    }
    return false;
}

bool sql_search_is_constant(const struct sql_loop *loop) {
    return loop->source->relation != NULL && ((const struct sql_search *)loop->own)->is_constant;
}

bool sql_search_reads(struct sql_unit *unit, const struct sql_query *query, const struct sql_relation *relation,
                      bool with_derived) {
    bool found = false;
    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        found |= source->relation == relation;
        if (with_derived && source->query != NULL) {
            found |= sql_search_reads(unit, source->query, relation, with_derived);
        }
    }
    for (size_t i = 0; i < query->arms.count; i++) {
        found |= sql_search_reads(unit, query->arms.items[i], relation, with_derived);
    }

    struct sql_exprs subqueries = {0};
    sql_query_subqueries(unit->arena, query, &subqueries);
    for (size_t i = 0; i < subqueries.count; i++) {
        found |= sql_search_reads(unit, subqueries.items[i]->query, relation, with_derived);
    }
    return found;
}

bool sql_search_reads_target(struct sql_unit *unit, const struct sql_query *query, const struct sql_relation *target) {
    struct sql_exprs subqueries = {0};
    sql_query_subqueries(unit->arena, query, &subqueries);
    for (size_t i = 0; i < subqueries.count; i++) {
        if (!sql_search_reads(unit, subqueries.items[i]->query, target, /*with_derived=*/false)) {
            continue;
        }
        if (unit->dialect == SQL_MYSQL) {
            sql_refuse(
                unit->mistake, subqueries.items[i]->place,
                "MySQL rejects a subquery on %s, which this statement changes (error 1093). Use a join or a query "
                "in FROM",
                target->name);
        }
        return true;
    }
    return false;
}

/* ---- Subqueries that become joins ---- */

static bool can_join(const struct sql_expr *subquery) {
    const struct sql_query *query = subquery->query;
    bool is_correlated_exists = subquery->op == SQL_EXISTS && sql_query_is_correlated(query);
    if (subquery->op != SQL_IN_QUERY && !is_correlated_exists) {
        return false;
    }

    bool reads_one_table =
        query->verb == SQL_SELECT && query->sources.count == 1 && query->sources.items[0]->relation != NULL;
    bool is_limited = query->limit != NULL || query->offset != NULL;
    bool is_grouped = query->aggregates.count > 0 || query->group.count > 0 || query->having != NULL;
    return reads_one_table && !is_limited && !is_grouped;
}

static bool binds_all_columns(const struct sql_index *index, const bool *is_bound) {
    for (size_t i = 0; i < index->declared; i++) {
        if (!is_bound[index->columns.items[i]]) {
            return false;
        }
    }
    return true;
}

/* Whether the conditions bind all columns of a unique index. */
static bool finds_one_row(struct sql_unit *unit, const struct sql_source *source, const struct sql_exprs *conditions) {
    const struct sql_relation *relation = source->relation;
    bool *is_bound = sql_arena_new(unit->arena, relation->columns.count, sizeof *is_bound);
    for (size_t i = 0; i < conditions->count; i++) {
        struct sql_bound bound;
        if (!sql_bound_of(unit, conditions->items[i], source, &bound)) {
            continue;
        }
        if (bound.op == SQL_EQ || bound.op == SQL_IN_QUERY) {
            is_bound[bound.column] = true;
        }
    }

    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        if (index->unique && !index->is_pending && binds_all_columns(index, is_bound)) {
            return true;
        }
    }
    return false;
}

static void move_to_front(struct sql_sources *sources, size_t position) {
    struct sql_source *source = sources->items[position];
    memmove(sources->items + 1, sources->items, position * sizeof(struct sql_source *));
    sources->items[0] = source;
}

/* Joins the subquery's table to the outer query, if it has at most one row for each outer row. Returns whether it
 * did. For `x IN (SELECT ...)`, that table becomes the outermost loop. */
static bool merge_subquery(struct search_planner *planner, struct sql_expr *subquery) {
    struct sql_unit *unit = planner->unit;
    struct sql_query *query = subquery->query;
    struct sql_source *source = query->sources.items[0];
    struct sql_exprs conditions = {0};
    sql_push_all(unit->arena, &conditions, &query->conditions);
    if (subquery->op == SQL_IN_QUERY) {
        struct sql_expr *equality =
            sql_expr_of(unit->arena, SQL_EQ, query->items.items[0].expr, subquery->args.items[0]);
        sql_push(unit->arena, &conditions, equality);
    }

    if (!finds_one_row(unit, source, &conditions)) {
        return false;
    }

    sql_push_all(unit->arena, &planner->conditions, &conditions);
    struct sql_sources *sources = &planner->sources;
    sql_push(unit->arena, sources, source);
    if (subquery->op == SQL_IN_QUERY) {
        move_to_front(sources, sources->count - 1);
    }
    return true;
}

/* Fills the planner's sources and conditions, and turns subqueries into joins where the server does. MariaDB does
 * so only for IN, and only in a SELECT. */
static void flatten(struct search_planner *planner) {
    struct sql_unit *unit = planner->unit;
    const struct sql_query *query = planner->query;
    bool is_mysql = unit->dialect == SQL_MYSQL;
    sql_push_all(unit->arena, &planner->sources, &query->sources);

    for (size_t i = 0; i < query->conditions.count; i++) {
        struct sql_expr *condition = query->conditions.items[i];
        struct sql_expr *subquery = condition->op == SQL_NOT ? condition->args.items[0] : condition;
        bool is_select_in = query->verb == SQL_SELECT && subquery->op == SQL_IN_QUERY;
        bool server_may_join = is_mysql || is_select_in;

        bool is_merged = false;
        if (server_may_join && query->sources.count > 0 && can_join(subquery)) {
            sql_push(unit->arena, &planner->joined, condition);
            if (condition->op != SQL_NOT) {
                is_merged = merge_subquery(planner, subquery);
            }
        }
        if (!is_merged) {
            sql_push(unit->arena, &planner->conditions, condition);
        }
    }
    planner->is_single_table_change = is_change(query) && !changes_join(query) && planner->joined.count == 0;
}

/* The server first reads a table whose unique key is given by constants, wherever an inner join names it. */
static void put_constant_first(struct search_planner *planner) {
    struct sql_sources *sources = &planner->sources;
    for (size_t i = 0; i < sources->count; i++) {
        struct sql_source *source = sources->items[i];
        if (source->relation == NULL || source->left) { /* no stored table, or a LEFT JOIN */
            return;
        }

        struct sql_exprs all = {0}, own = {0};
        sql_push_all(planner->unit->arena, &all, &planner->conditions);
        sql_expr_split(planner->unit->arena, source->on, &all);
        for (size_t k = 0; k < all.count; k++) {
            /* A condition with a subquery can keep the first table in front, but moves no other table there. */
            bool may_have_subquery = all.items[k]->waits;
            bool is_usable = i == 0 || !may_have_subquery;
            if (sql_expr_uses_only(all.items[k], source) && is_usable) {
                sql_push(planner->unit->arena, &own, all.items[k]);
            }
        }

        if (finds_one_row(planner->unit, source, &own)) {
            move_to_front(sources, i);
            return;
        }
    }
}

/* ---- Locks ---- */

/* Whether the statement locks the rows of a table that has no locking clause. */
static bool locks_plain_reads(const struct sql_unit *unit) {
    const struct sql_query *top = unit->top;
    if (!sql_query_changes(top)) {
        bool is_serializable = unit->context->level == LEVEL_SER && unit->context->in_transaction;
        return is_serializable || top->is_of_command;
    }
    if (sql_locks_gaps(unit)) {
        return true;
    }

    bool is_insert_select = top->verb == SQL_INSERT && top->input->verb != SQL_ROWS;
    bool updates_one_table = top->verb == SQL_UPDATE && !changes_join(top);
    return !is_insert_select && !updates_one_table;
}

static enum step_locking locking_of(const struct sql_unit *unit, const struct sql_source *source) {
    bool is_target = is_change(source->home) && source == source->home->target;
    if (is_target || sql_strength_is_exclusive(source->strength)) {
        return LOCKING_UPDATE;
    }
    if (source->strength == SQL_UNLOCKED && !locks_plain_reads(unit)) {
        return LOCKING_NONE;
    }

    const struct sql_context *context = unit->context;
    bool is_exclusive =
        context->is_write_locked != NULL && context->is_write_locked(context->session, source->relation);
    return is_exclusive ? LOCKING_UPDATE : LOCKING_SHARE;
}

static bool has_nowait(struct sql_unit *unit, const struct sql_query *query) {
    bool found = query->input != NULL && has_nowait(unit, query->input);
    for (size_t i = 0; i < query->sources.count; i++) {
        const struct sql_source *source = query->sources.items[i];
        found |= source->patience == SQL_NOWAIT;
        found |= source->query != NULL && has_nowait(unit, source->query);
    }

    struct sql_exprs subqueries = {0};
    sql_query_subqueries(unit->arena, query, &subqueries);
    for (size_t i = 0; i < subqueries.count; i++) {
        found |= has_nowait(unit, subqueries.items[i]->query);
    }
    return found;
}

/* In MariaDB, NOWAIT holds for the whole statement. */
static enum step_patience patience_of(struct sql_unit *unit, const struct sql_source *source) {
    bool inherits = source->patience == SQL_WAIT && unit->dialect == SQL_MARIADB && has_nowait(unit, unit->top);
    return inherits ? PATIENCE_NOWAIT : (enum step_patience)source->patience;
}

/* ---- The search of one table ---- */

/* A SELECT that reads all rows prefers a secondary index that covers its columns. */
static struct sql_index *index_of(const struct sql_loop *loop) {
    struct sql_index *index = loop->index != NULL ? loop->index : sql_plan_covering(loop->source);
    return index != NULL ? index : sql_rows_of(loop->source->relation);
}

static bool has_bound(const struct sql_bounds *bounds, enum sql_operator op) {
    for (size_t i = 0; i < bounds->count; i++) {
        if (bounds->items[i].op == op) {
            return true;
        }
    }
    return false;
}

/* A list of values for the last declared column is taken backwards, but the entries of each value are read forwards,
 * unless their order matters too. */
static bool reads_backwards(const struct sql_plan *plan, const struct sql_loop *loop, const struct sql_index *index) {
    if (!loop->backwards) {
        return false;
    }

    size_t bound_columns = loop->equal.count + 1 + loop->listed.count;
    bool ends_with_list = has_bound(&loop->range, SQL_IN) && bound_columns == index->declared;
    if (!ends_with_list) {
        return true;
    }

    for (size_t i = 0; i < plan->order.count; i++) {
        if (!sql_numbers_have(&index->columns, index->declared, plan->order.items[i].expr->column)) {
            return true;
        }
    }
    return false;
}

/* Whether a unique search finds its row from constants and constant tables. */
static bool is_constant(const struct search_planner *planner, const struct sql_plan *plan, size_t depth) {
    const struct sql_loop *loop = plan->loops.items[depth];
    if (loop->way != SQL_BY_KEY || planner->is_single_table_change || has_bound(&loop->equal, SQL_IN_QUERY)) {
        return false;
    }

    uint64_t constant_tables = 0;
    for (size_t i = 0; i < depth; i++) {
        if (!sql_search_is_constant(plan->loops.items[i])) {
            return false;
        }
        constant_tables |= plan->loops.items[i]->source->bit;
    }

    for (size_t i = 0; i < loop->equal.count; i++) {
        const struct sql_expr *value = loop->equal.items[i].args.items[0];
        bool uses_other_table = (value->uses & ~constant_tables) != 0;
        if (uses_other_table) {
            return false;
        }
    }
    return true;
}

/* The facts that the engine gets with each step of the loop's search. */
static struct part part_of(const struct search_planner *planner, const struct sql_plan *plan, size_t depth) {
    const struct sql_loop *loop = plan->loops.items[depth];
    const struct sql_search *search = loop->own;
    bool is_mysql = planner->unit->dialect == SQL_MYSQL;
    struct part part = {.backwards = reads_backwards(plan, loop, search->index),
                        .consistent = search->locking == LOCKING_NONE,
                        .looks_up = !planner->is_single_table_change && loop->range.count == 0 &&
                                    !has_bound(&loop->equal, SQL_IN),
                        .built_at = &search->index->built_at};

    if (!sql_holds_rows(search->index)) {
        bool is_target = is_change(plan->query) && loop->source == plan->query->target;
        bool is_changed = is_target || changes_join(planner->unit->top);
        bool direction_allows_pushdown = !loop->backwards || (is_mysql && loop->range.count > 0);
        part.needs_row = !search->covering || search->locking == LOCKING_UPDATE;
        part.tests_entry = !search->covering && !is_changed && direction_allows_pushdown;
    }

    if (plan->query->verb == SQL_UPDATE && search->patience == PATIENCE_BLOCK) {
        bool is_sorted = depth == 0 && plan->sorts;
        bool may_be_semi_consistent = planner->is_single_table_change || (is_mysql && depth == 0);
        part.tests_first = may_be_semi_consistent && !is_sorted;
    }
    return part;
}

static void plan_search(const struct search_planner *planner, struct sql_plan *plan, size_t depth) {
    struct sql_unit *unit = planner->unit;
    struct sql_loop *loop = plan->loops.items[depth];
    const struct sql_source *source = loop->source;
    const struct sql_column *columns = source->relation->columns.items;
    struct sql_search *search = sql_arena_new(unit->arena, 1, sizeof *search);
    struct sql_index *index = index_of(loop);
    search->index = index;
    loop->own = search;

    search->locking = locking_of(unit, source);
    search->patience = patience_of(unit, source);
    search->covering = source != source->home->target && sql_plan_covers(index, source);
    search->is_constant = is_constant(planner, plan, depth);

    bool is_min = loop->extreme && !loop->backwards;
    if (is_min && loop->equal.count < index->declared) {
        int min_column = index->columns.items[loop->equal.count];
        search->skips_nulls = !columns[min_column].not_null;
    }
    for (size_t i = 0; i < loop->equal.count; i++) {
        search->is_empty |= loop->equal.items[i].op == SQL_IS_NULL && columns[loop->equal.items[i].column].not_null;
    }

    search->part = part_of(planner, plan, depth);
    if (loop->extreme && loop->way != SQL_BY_KEY) {
        /* min() and max() lock the first entry that they meet, even if it does not match. A forward range and a backward
         * lookup would lock only its gap. */
        search->part.looks_up = !loop->backwards;
    }

    search->answer = sql_registers(unit, 1);
    search->key = sql_registers(unit, 1);
    /* A lookup that may run again remembers its last key and row (look_up in sql_search.c). */
    bool may_run_again = !search->is_constant || source->left || plan->query != unit->top;
    if (loop->way == SQL_BY_KEY && search->part.looks_up && may_run_again) {
        search->lookup = sql_registers(unit, SQL_LOOKUP_WIDTH);
        search->saved = sql_row_new(unit, source->relation);
    }
}

/* ---- When the conditions are tested ---- */

/* Adds IS NOT NULL to the filters of an outer table for each of its columns that this loop uses as a key. */
static void reject_nulls(struct sql_unit *unit, struct sql_plan *plan, size_t depth) {
    const struct sql_loop *loop = plan->loops.items[depth];
    bool is_left_joined = loop->source->left;
    if (is_left_joined) {
        return;
    }

    for (size_t i = 0; i < loop->equal.count; i++) {
        const struct sql_bound *bound = &loop->equal.items[i];
        bool equals_column = bound->op == SQL_EQ && bound->args.items[0]->op == SQL_REGISTER;
        if (!equals_column) {
            continue;
        }

        struct sql_expr *key = bound->args.items[0];
        for (size_t j = 0; j < depth; j++) {
            if (plan->loops.items[j]->source == key->source && !key->source->left) {
                sql_push(unit->arena, &plan->loops.items[j]->filters, sql_present(unit, key));
            }
        }
    }
}

static void add_with_joins_last(const struct search_planner *planner, const struct sql_exprs *conditions,
                                struct sql_exprs *out) {
    for (size_t i = 0; i < conditions->count; i++) {
        if (!is_joined(planner, conditions->items[i])) {
            sql_push(planner->unit->arena, out, conditions->items[i]);
        }
    }
    for (size_t i = 0; i < conditions->count; i++) {
        if (is_joined(planner, conditions->items[i])) {
            sql_push(planner->unit->arena, out, conditions->items[i]);
        }
    }
}

/* Moves some conditions from a loop's `filters` to its `after`. This matters because a row is released only if it
 * fails a filter. A condition on a constant table is tested when all constant tables have been read. A subquery that
 * the server runs as a join is tested last. */
static void postpone_conditions(const struct search_planner *planner, struct sql_plan *plan) {
    struct sql_arena *arena = planner->unit->arena;
    struct sql_exprs pending = {0};
    for (size_t depth = 0; depth < plan->loops.count; depth++) {
        struct sql_loop *loop = plan->loops.items[depth];
        bool is_constant_table = sql_search_is_constant(loop) && !loop->source->left;
        struct sql_exprs early = {0};
        for (size_t i = 0; i < loop->filters.count; i++) {
            struct sql_expr *filter = loop->filters.items[i];
            if (is_constant_table || is_joined(planner, filter)) {
                sql_push(arena, &pending, filter);
            } else {
                sql_push(arena, &early, filter);
            }
        }
        sql_push_all(arena, &pending, &loop->after);
        loop->filters = early;
        loop->after = (struct sql_exprs){0};

        bool next_is_constant = depth + 1 < plan->loops.count && sql_search_is_constant(plan->loops.items[depth + 1]);
        if (next_is_constant) {
            continue;
        }
        add_with_joins_last(planner, &pending, &loop->after);
        pending.count = 0;
    }
}

/* ---- Changes that find all rows first ---- */

static bool moves_entries(const struct sql_query *update, const struct sql_index *index) {
    for (size_t i = 0; i < index->columns.count; i++) {
        if (sql_query_may_change(update, index->columns.items[i])) {
            return true;
        }
    }
    return false;
}

/* Sets plan->buffers if an UPDATE or a DELETE must find all its rows before it changes the first. */
static void plan_change(struct sql_unit *unit, struct sql_plan *plan) {
    struct sql_query *query = plan->query;
    /* Find the target's loop. Any loop around it forces a buffer, except for a constant table in a DELETE. */
    size_t depth = 0;
    for (; plan->loops.items[depth]->source != query->target; depth++) {
        plan->buffers |= query->verb == SQL_UPDATE || !sql_search_is_constant(plan->loops.items[depth]);
    }

    const struct sql_loop *loop = plan->loops.items[depth];
    const struct sql_search *search = loop->own;
    plan->buffers |= has_bound(&loop->equal, SQL_IN_QUERY);
    if (query->verb == SQL_UPDATE) {
        bool may_meet_row_again = loop->way != SQL_BY_KEY && moves_entries(query, search->index);
        plan->buffers |= query->order.count > 0 || may_meet_row_again;
    } else if (plan->buffers && query->order.count == 0) {
        /* The rows of a join are deleted in the order of their keys. */
        const struct sql_index *clustered_index = sql_rows_of(query->target->relation);
        plan->order = (struct sql_orders){0};
        plan->sorts = true;
        for (size_t i = 0; i < clustered_index->columns.count; i++) {
            struct sql_order order = {.expr = sql_column_of(unit, query->target, clustered_index->columns.items[i])};
            sql_push(unit->arena, &plan->order, order);
        }
    }
}

struct sql_plan *sql_search_plan(struct sql_unit *unit, struct sql_query *query) {
    CHECK(unit->top != NULL); /* the locks depend on the whole statement, so no routine may contain a query */
    struct search_planner planner = {.unit = unit, .query = query};
    struct sql_exprs constants = {0};
    flatten(&planner);
    if (planner.joined.count == 0) {
        put_constant_first(&planner);
    }
    sql_search_simplify(unit, &planner.conditions, &constants);

    struct sql_plan *plan = sql_plan_new(unit, query, &planner.sources, &planner.conditions);
    /* The constant conditions go in front of the others that are tested before the loops. */
    sql_push_all(unit->arena, &constants, &plan->before);
    plan->before = constants;

    for (size_t depth = 0; depth < plan->loops.count; depth++) {
        if (plan->loops.items[depth]->source->relation != NULL) {
            sql_search_extend(unit, plan->loops.items[depth]);
            reject_nulls(unit, plan, depth);
            plan_search(&planner, plan, depth);
        }
    }

    postpone_conditions(&planner, plan);
    if (is_change(query)) {
        plan_change(unit, plan);
        plan->buffers |= sql_search_reads_target(unit, query, query->target->relation);
    }
    return plan;
}

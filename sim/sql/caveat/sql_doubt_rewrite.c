/* sql_doubt_rewrite.c - where MySQL and MariaDB may rewrite a subquery or a join (sql_doubt.h).
 *
 * Source: the locks of single statements, measured on MySQL 8.4 and MariaDB 10.11. */
#include "sim/sql/caveat/sql_doubt.h"
#include "sim/sql/compile/sql_bind.h"

/* Whether the search looks one row up by constants. */
static bool is_constant(const struct sql_loop *loop) {
    for (size_t i = 0; i < loop->equal.count; i++) {
        const struct sql_bound *bound = &loop->equal.items[i];
        if (bound->op != SQL_EQ || sql_expr_needs_row(bound->args.items[0])) {
            return false;
        }
    }
    return loop->way == SQL_BY_KEY;
}

/* ---- Subqueries ---- */

/* Whether `inner` is a subquery of the kind `op`, such as EXISTS, at any depth of `outer`. */
static bool contains_subquery(const struct sql_query *outer, const struct sql_query *inner, enum sql_operator op) {
    if (outer == NULL) {
        return false;
    }
    if (contains_subquery(outer->input, inner, op)) {
        return true;
    }

    struct sql_arena arena = {0};
    struct sql_exprs subqueries = {0};
    sql_query_subqueries(&arena, outer, &subqueries);
    bool found = false;
    for (size_t i = 0; i < subqueries.count; i++) {
        const struct sql_expr *subquery = subqueries.items[i];
        bool is_wanted = subquery->query == inner && subquery->op == op;
        if (is_wanted || contains_subquery(subquery->query, inner, op)) {
            found = true;
            break;
        }
    }
    sql_arena_free(&arena);
    return found;
}

/* Whether the search belongs to a subquery of this kind. */
static bool is_inside(const struct sql_doubt *doubt, enum sql_operator op) {
    return contains_subquery(doubt->sample->program->query, doubt->query, op);
}

/* The server drops the result columns of EXISTS, so an index may cover the rest. */
static void add_exists_columns(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_index *index = doubt->loop->index;
    if (index == NULL || sql_holds_rows(index) || sql_plan_covers(index, doubt->source)) {
        return;
    }

    bool selects_column = doubt->query->items.items != NULL && sql_expr_needs_row(doubt->query->items.items[0].expr);
    if (selects_column && is_inside(doubt, SQL_EXISTS)) {
        text_add(out, "for EXISTS, the server may lock only the index %s, and no row. To see that plan, write SELECT 1",
                 index->name);
    }
}

static bool supplies_keys(const struct sql_doubt *doubt) {
    const struct sql_program *program = doubt->sample->program;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_bounds *equal = &program->loops.items[i]->equal;
        for (size_t k = 0; k < equal->count; k++) {
            if (equal->items[k].condition->query == doubt->query) {
                return true;
            }
        }
    }
    return false;
}

static void add_probed_subquery(const struct sql_doubt *doubt, struct text *out) {
    bool reads_all = sql_doubt_plan(doubt) != NULL && doubt->loop->way != SQL_BY_KEY && !supplies_keys(doubt);
    if (reads_all && is_inside(doubt, SQL_IN_QUERY)) {
        text_add(
            out,
            "ccsim reads the whole subquery of IN. The server may search it for each value. To see that plan, write EXISTS");
    }
}

static void add_kept_rows(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_query *top = doubt->sample->program->query;
    bool is_in_values = top->verb == SQL_INSERT && top->input->verb == SQL_ROWS;
    bool may_keep = doubt->dialect == SQL_MARIADB && (is_in_values || doubt->query->aggregates.count > 0);
    if (may_keep && doubt->sample->level < LEVEL_RR && doubt->loop->filters.count > 0) {
        text_add(out, "ccsim releases the rows that do not match. The server may keep their locks");
    }
}

/* Two conditions on one column of the key may let the optimizer prove that no row matches. */
static bool retests_key(const struct sql_loop *loop) {
    size_t count = 0;
    for (size_t i = 0; i < loop->conditions.count; i++) {
        if (sql_doubt_uses_key(loop, loop->conditions.items[i])) {
            count++;
        }
    }
    return count > loop->equal.count;
}

/* Whether the server may search another table first than the model does, or the subquery through another index. */
static bool may_plan_otherwise(const struct sql_doubt *doubt, const struct sql_expr *subquery) {
    const struct sql_loop *inner = sql_doubt_loop_of(doubt, subquery->query, 0);
    bool locks_inner = sql_query_changes(doubt->sample->program->query) || doubt->sample->level == LEVEL_SER ||
                       subquery->query->locking.strength != SQL_UNLOCKED;
    bool inner_has_one_row = inner != NULL && is_constant(inner);
    bool outer_has_one_row = is_constant(doubt->loop);
    if (outer_has_one_row) {
        bool reads_many = subquery->op == SQL_IN_QUERY && !inner_has_one_row;
        bool may_read_less = reads_many || (inner != NULL && retests_key(inner));
        return locks_inner && may_read_less;
    }

    if (subquery->op == SQL_EXISTS) {
        bool is_correlated = sql_query_is_correlated(subquery->query);
        if (!is_correlated) {
            return false;
        }
        bool inner_plan_may_differ = inner == NULL || inner->way == SQL_BY_ALL || subquery->query->conditions.count > 1;
        bool scans_outer = doubt->loop->equal.count == 0 && locks_inner;
        return inner_plan_may_differ || scans_outer || doubt->query->limit != NULL;
    }

    /* The subquery is that of an IN. */
    if (doubt->dialect == SQL_MARIADB || doubt->query->limit != NULL || doubt->query->order.count > 0) {
        return true;
    }
    if (inner_has_one_row) {
        return false;
    }
    bool outer_is_plain_key_lookup = doubt->query->conditions.count == 1 && doubt->loop->way == SQL_BY_KEY;
    if (!outer_is_plain_key_lookup) {
        return true;
    }

    /* The order is clear, but the subquery may use another index. */
    if (!locks_inner || inner == NULL) {
        return false;
    }
    return inner->equal.count == 0 || sql_doubt_uses_key(inner, subquery->query->items.items[0].expr);
}

static void add_semijoin(const struct sql_doubt *doubt, struct text *out) {
    const char *table = doubt->source->relation->name;
    for (size_t i = 0; i < doubt->query->conditions.count; i++) {
        const struct sql_expr *test = doubt->query->conditions.items[i];
        if (test->op == SQL_NOT) {
            test = test->args.items[0];
        }
        bool may_become_join = test->op == SQL_IN_QUERY || test->op == SQL_EXISTS;
        if (!may_become_join || !may_plan_otherwise(doubt, test)) {
            continue;
        }

        bool subquery_gives_keys = doubt->loop->equal.count > 0 && doubt->loop->equal.items[0].condition == test;
        if (doubt->dialect == SQL_MARIADB && subquery_gives_keys) {
            text_add(out,
                     "ccsim begins with the subquery. The server may scan all of %s instead. To avoid that plan, "
                     "write a join",
                     table);
        } else {
            text_add(out,
                     "the server may join %s and the subquery in another order, and lock other rows. Compare "
                     "the plan with EXPLAIN",
                     table);
        }
        return;
    }
}

static bool has_subquery(const struct sql_expr *expr) {
    for (size_t i = 0; i < expr->args.count; i++) {
        if (has_subquery(expr->args.items[i])) {
            return true;
        }
    }
    return expr->query != NULL;
}

/* The optimizer itself tests a condition that needs no row. It knows the columns that an equality fixes. */
static bool has_early_subquery(const struct sql_loop *loop, const struct sql_exprs *tests) {
    for (size_t i = 0; i < tests->count; i++) {
        const struct sql_expr *test = tests->items[i];
        if (!has_subquery(test)) {
            continue;
        }
        if (!sql_expr_needs_row(test) || sql_doubt_uses_key(loop, test)) {
            return true;
        }
    }
    return false;
}

static void add_early_subquery(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    if (has_early_subquery(loop, &loop->filters) || has_early_subquery(loop, &loop->after)) {
        text_add(out,
                 "ccsim's plan locks rows of %s before it tests the subquery. The server may test it first, and "
                 "then lock no row",
                 doubt->source->relation->name);
    }
}

/* MariaDB plans an UPDATE or a DELETE before it knows the value of a costly subquery. */
static void add_late_key(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_loop *loop = doubt->loop;
    if (doubt->dialect != SQL_MARIADB || doubt->query->target != doubt->source) {
        return;
    }

    for (size_t i = 0; i < loop->equal.count; i++) {
        const struct sql_bound *bound = &loop->equal.items[i];
        if (bound->op != SQL_EQ || bound->args.items[0]->query == NULL) {
            continue;
        }

        const struct sql_loop *inner = sql_doubt_loop_of(doubt, bound->args.items[0]->query, 0);
        bool is_cheap = inner != NULL && (inner->way == SQL_BY_KEY || inner->extreme);
        if (!is_cheap || loop->filters.count > 0) {
            text_add(out,
                     "ccsim takes the key of %s from the subquery. The server may scan the table or another index. "
                     "Compare the plan with EXPLAIN",
                     doubt->source->relation->name);
            return;
        }
    }
}

static void add_sorted_subquery(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_query *query = doubt->query;
    bool stops_early = query->limit != NULL && query->order.count > 0 && !sql_doubt_plan(doubt)->sorts;
    bool is_correlated_scan = sql_query_is_correlated(query) && doubt->loop->way != SQL_BY_KEY;
    if (doubt->dialect == SQL_MYSQL && is_correlated_scan && stops_early) {
        text_add(out,
                 "ccsim's plan stops at the LIMIT of the subquery. The server may lock and sort all matching rows");
    }
}

/* ---- Joins ---- */

/* The server merges such a query in FROM into the join, but the model reads it first. */
static bool can_merge(const struct sql_query *query) {
    bool reads_tables = query->verb == SQL_SELECT && query->sources.count > 0;
    bool combines_rows = query->distinct || query->group.count > 0 || query->aggregates.count > 0;
    return reads_tables && !combines_rows && query->limit == NULL;
}

/* Whether a condition tests only the loop's own table, so that a join could begin there. */
static bool has_own_condition(const struct sql_query *query, const struct sql_loop *loop) {
    for (size_t i = 0; i < query->conditions.count; i++) {
        if (sql_expr_uses_only(query->conditions.items[i], loop->source)) {
            return true;
        }
    }
    return loop->filters.count > 0;
}

/* Whether the server may join the tables in another order, or without an index. */
static bool has_other_join(const struct sql_doubt *doubt) {
    const struct sql_plan *plan = sql_doubt_plan(doubt);
    const struct sql_loop *first = plan->loops.items[0];
    bool begins_with_derived = first->source->query != NULL;
    if (begins_with_derived) {
        const struct sql_query *derived = first->source->query;
        bool has_few_rows = derived->limit != NULL || derived->sources.count == 0;
        return can_merge(derived) || !has_few_rows || doubt->loop->way != SQL_BY_KEY;
    }

    bool limits_after_sort = doubt->query->limit != NULL && plan->sorts;
    bool begins_without_equality = first->equal.count == 0;
    if (begins_without_equality || limits_after_sort) {
        return true;
    }
    bool has_fixed_order = is_constant(first) && plan->loops.count == 2;
    if (has_fixed_order) {
        return false;
    }

    for (size_t i = 1; i < plan->loops.count; i++) {
        const struct sql_loop *inner = plan->loops.items[i];
        if (inner->equal.count == 0 || has_own_condition(doubt->query, inner)) {
            return true;
        }
    }
    return false;
}

static void add_other_join(const struct sql_doubt *doubt, struct text *out) {
    if (doubt->query->sources.count > 1 && has_other_join(doubt)) {
        text_add(out, "the server may join the tables in another order or without an index, and lock other rows. "
                      "Compare the plan with EXPLAIN");
    }
}

static void add_outer_limit(const struct sql_doubt *doubt, struct text *out) {
    if (doubt->loop->way == SQL_BY_KEY || !can_merge(doubt->query)) {
        return;
    }

    const struct sql_program *program = doubt->sample->program;
    for (size_t i = 0; i < program->loops.count; i++) {
        const struct sql_source *reader = program->loops.items[i]->source;
        if (reader->query != doubt->query) {
            continue;
        }
        if (reader->home->limit != NULL || reader->home->aggregates.count > 0) {
            text_add(
                out,
                "ccsim plans the query in FROM by itself. The server may merge it with the outer query, and lock fewer rows");
            return;
        }
    }
}

/* MariaDB leaves out a LEFT JOIN that cannot change the result. */
static void add_unused_table(const struct sql_doubt *doubt, struct text *out) {
    const struct sql_query *query = doubt->query;
    uint64_t used = 0;
    for (size_t i = 0; i < query->items.count; i++) {
        used |= query->items.items[i].expr->uses;
    }
    for (size_t i = 0; i < query->conditions.count; i++) {
        used |= query->conditions.items[i]->uses;
    }

    bool is_unused = (used & doubt->source->bit) == 0 && query->target != doubt->source;
    bool keeps_row_count = doubt->source->left && doubt->loop->way == SQL_BY_KEY;
    if (doubt->dialect == SQL_MARIADB && keeps_row_count && is_unused) {
        text_add(out, "the server's plan may leave out the LEFT JOIN, and lock nothing in %s",
                 doubt->source->relation->name);
    }
}

sql_doubt_rule *const sql_doubt_rewrite_rules[] = {
    add_semijoin,        add_early_subquery, add_late_key,  add_sorted_subquery,
    add_probed_subquery, add_exists_columns, add_kept_rows, add_other_join,
    add_outer_limit,     add_unused_table,   NULL};

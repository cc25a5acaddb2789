/* sql_clustered.c - the table of this executor's functions, and UPDATE and DELETE.
 *
 * InnoDB locks a row while it searches, and reads the newest version. So the new row is computed once, after any
 * wait, and no recheck is needed. Each row is usually changed in all indexes before the search goes on, so the locks
 * of the search and of the changes alternate. A statement finds all its rows first if its changes could disturb its
 * search (plan_change in sql_search_plan.c). */
#include "sim/sql/clustered/sql_clustered.h"

#include "sim/core/base/assertion.h"
#include "sim/sql/clustered/sql_entry.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/compile/sql_row.h"

/* How many rows decide the value of a subquery. 0 means all. */
static int rows_needed(const struct sql_expr *subquery) {
    switch (subquery->op) {
    case SQL_EXISTS: return 1;
    case SQL_SCALAR: return 2; /* a second row is an error */
    default: return 0;
    }
}

/* MariaDB first runs a subquery that finds its row by a constant key, or at the end of an index. */
static void start(struct sql_unit *unit) {
    CHECK(sql_is_innodb(unit->dialect));
    struct sql_exprs subqueries = {0};
    if (unit->dialect != SQL_MARIADB) {
        return;
    }

    sql_query_subqueries(unit->arena, unit->top, &subqueries);
    if (unit->top->verb == SQL_INSERT && unit->top->input->verb == SQL_ROWS) {
        sql_query_subqueries(unit->arena, unit->top->input, &subqueries);
    }

    for (size_t i = 0; i < subqueries.count; i++) {
        const struct sql_expr *subquery = subqueries.items[i];
        if (sql_query_is_correlated(subquery->query) || subquery->query->verb != SQL_SELECT) {
            continue;
        }

        const struct sql_plan *plan = sql_plan_of(unit, subquery->query);
        bool is_constant = plan->loops.count > 0;
        for (size_t j = 0; j < plan->loops.count; j++) {
            is_constant &= sql_search_is_constant(plan->loops.items[j]) || plan->loops.items[j]->extreme;
        }
        if (is_constant) {
            sql_materialize(unit, subquery->query, rows_needed(subquery));
        }
    }
}

/* A join may find a row twice. The statement's own cascades may have changed a row that it found earlier. */
static void refresh_target(struct sql_unit *unit, const struct sql_plan *plan, int skip_label) {
    const struct sql_source *target = plan->query->target;
    int key = sql_row_key(target->relation, target->row);
    if (target->left) {
        const struct sql_index *rows = sql_rows_of(target->relation);
        sql_unless(unit, sql_row_has_all(unit, rows->columns.items, 1, target->row), skip_label);
    }
    if (plan->loops.count > 1) {
        sql_remember(unit, sql_buffer_new(unit), key, 1, skip_label);
    }

    bool may_be_stale = plan->loops.count > 1 || plan->buffers || plan->sorts;
    if (target->relation->children.count > 0 && may_be_stale) {
        sql_step(unit, sql_search_fetch(unit, target->relation, target->row, LOCKING_UPDATE, SQL_TO_CHANGE),
                 skip_label);
    }
}

/* A loop over the rows of an UPDATE. Sets *after to the registers of the new row. If an assignment reads the table,
 * all new rows are computed before the first is written. Returns the label of the loop's next round. */
static int each_assigned(struct sql_unit *unit, struct sql_plan *plan, int *after, int done_label) {
    const struct sql_source *target = plan->query->target;
    /* Only the subqueries in SET count, so the test gets a query without the other clauses. */
    bool computes_first =
        sql_search_reads_target(unit, &(struct sql_query){.assignments = plan->query->assignments}, target->relation);
    int all_found_label = done_label;
    if (computes_first) {
        all_found_label = sql_label(unit);
    }

    int next_label = sql_find(unit, plan, all_found_label);
    refresh_target(unit, plan, next_label);
    *after = sql_row_assign(unit, plan->query, /*in_sequence=*/true);
    if (!computes_first) {
        return next_label;
    }

    /* The first loop buffers each old row with its new row. The caller gets a second loop over these pairs. */
    int width = sql_row_width(target->relation);
    int buffer = sql_buffer_new(unit);
    int old_and_new = sql_registers(unit, 2 * width);
    sql_append(unit, buffer, target->row, width);
    sql_append(unit, buffer, *after, width);
    sql_jump(unit, next_label);

    sql_place(unit, all_found_label);
    next_label = sql_each(unit, buffer, old_and_new, 2 * width, done_label);
    sql_copy(unit, target->row, old_and_new, width);
    *after = old_and_new + width;
    return next_label;
}

/* Emits the loop of an UPDATE or a DELETE, which jumps to `done_label` at its end. Returns the label of its next
 * round. */
static int change(struct sql_unit *unit, struct sql_query *query, int done_label) {
    const struct sql_source *target = query->target;
    struct sql_plan *plan = sql_plan_of(unit, query);
    bool has_ignore = query->conflict != SQL_CONFLICT_FAILS;
    if (has_ignore) {
        sql_refuse_unmodelled(unit->mistake, query->place, "UPDATE IGNORE and DELETE IGNORE are not modelled");
    }

    int count_match_label = sql_label(unit);
    int next_label;
    if (query->verb == SQL_DELETE) {
        next_label = sql_find(unit, plan, done_label);
        refresh_target(unit, plan, next_label);
        sql_entry_delete_row(unit, target->relation, target->row);
    } else {
        int after = 0; /* the first register of the new row */
        next_label = each_assigned(unit, plan, &after, done_label);
        sql_entry_update_row(unit, target->relation, target->row, after, query, count_match_label);
        bool has_returning = query->items.count > 0;
        if (has_returning) {
            sql_copy(unit, target->row, after, sql_row_width(target->relation));
        }
    }

    /* A row that stays the same counts as matched, but not as changed. */
    sql_count(unit, query, 1);
    sql_place(unit, count_match_label);
    const int matched_rows = 1;
    sql_emit(unit, (struct sql_op){.code = SQL_OP_COUNT, .b = matched_rows, .c = sql_count_bit(unit, query)});
    return next_label;
}

const struct sql_executor sql_clustered_executor = {.start = start,
                                                    .plan = sql_search_plan,
                                                    .read = sql_search_read,
                                                    .skip = sql_search_skip,
                                                    .change = change,
                                                    .insert = sql_clustered_insert};

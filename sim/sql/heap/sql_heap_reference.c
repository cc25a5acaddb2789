/* sql_heap_reference.c - foreign keys. Their checks and actions are routines that run ordinary queries, at the end of
 * the statement or at the COMMIT. Each query is a statement of its own for the engine, so READ COMMITTED gives it a
 * new snapshot. The arguments of a routine are the changed row before and after its change.
 *
 * The checks wait for the end of the statement, so one INSERT may add a child before its parent. A check locks the
 * parent FOR KEY SHARE. That keeps the parent from being deleted, but admits updates of its other columns. */
#include "sim/core/base/assertion.h"
#include "sim/core/base/table_mode.h"
#include "sim/sql/compile/sql_bind.h"
#include "sim/sql/heap/sql_heap_shared.h"

enum { ARGUMENTS = 1 }; /* the first register of a routine */

/* ---- Queries ---- */

/* Describes a search along a foreign key: the rows of `relation` whose `columns` equal the `row_columns` of the row
 * in the registers from `row` on. */
struct key_match {
    struct sql_relation *relation;
    const struct sql_numbers *columns;
    int row;
    const struct sql_numbers *row_columns;
};

static struct sql_query *query_new(struct sql_unit *unit, enum sql_verb verb, const struct key_match *match) {
    CHECK(match->columns->count == match->row_columns->count);
    struct sql_query *query = sql_arena_new(unit->arena, 1, sizeof *query);
    struct sql_source *source = sql_arena_new(unit->arena, 1, sizeof *source);
    source->relation = match->relation;
    source->name = source->alias = match->relation->name;
    sql_push(unit->arena, &query->sources, source);
    query->verb = verb;
    query->target = verb != SQL_SELECT ? source : NULL;

    for (size_t i = 0; i < match->columns->count; i++) {
        struct sql_expr *column = sql_expr_new(unit->arena, SQL_COLUMN, query->place);
        column->name = match->relation->columns.items[match->columns->items[i]].name;
        struct sql_expr *value = sql_register(unit, match->row + match->row_columns->items[i]);
        query->where = sql_both(unit, query->where, sql_expr_of(unit->arena, SQL_EQ, column, value));
    }
    return query;
}

static void lock_table(struct sql_unit *unit, const struct sql_relation *relation, enum table_mode mode) {
    if (sql_heap_facts_of(unit)->locks_tables) {
        sql_control(unit, STEP_LOCK_TABLE, (int)mode, sql_rows_of(relation));
    }
}

/* A loop over the result of a query. The caller has locked its table. */
static int each_result(struct sql_unit *unit, const struct sql_query *query, int done_label) {
    sql_control(unit, STEP_FINISH, 1, NULL); /* the statement goes on */
    return sql_select(unit, sql_bind(unit, query), done_label);
}

/* Locks the first matching row FOR KEY SHARE, and jumps if there is one. */
static void jump_if_found(struct sql_unit *unit, const struct key_match *match, int found_label) {
    struct sql_query *query = query_new(unit, SQL_SELECT, match);
    struct sql_item one = {.expr = sql_constant(unit, 1)};
    sql_push(unit->arena, &query->items, one);
    query->locking.strength = SQL_FOR_KEY_SHARE;

    int none_label = sql_label(unit);
    each_result(unit, query, none_label);
    sql_jump(unit, found_label);
    sql_place(unit, none_label);
}

static void set_cause(struct sql_unit *unit, struct sql_heap_cause cause) {
    unit->own = sql_arena_copy(unit->arena, &cause, sizeof cause);
}

/* ---- Routines ---- */

/* Emits the check that a written child row has a parent. A key with NULL needs no parent, but PostgreSQL still locks
 * the parent's table for a moment. */
static void check_child(struct sql_unit *unit, const void *subject, int variant) {
    (void)variant;
    const struct sql_reference *reference = subject;
    const struct sql_relation *child = reference->child;
    const struct sql_numbers *columns = &reference->columns;
    set_cause(unit, (struct sql_heap_cause){.reference = reference, .purpose = SQL_TO_CHECK_PARENT});
    int written_row = ARGUMENTS + sql_row_width(child); /* the second argument */
    int current_row = sql_row_new(unit, child);
    int end_label = sql_label(unit);
    int has_key_label = sql_label(unit);

    /* The check ends if the child has been deleted since, or now has another foreign key. */
    sql_copy(unit, current_row, written_row, sql_row_width(child));
    struct sql_access *access = sql_heap_row_access(unit, STEP_SELECT, child, current_row, SQL_TO_SEARCH);
    access->part.latest = true;
    access->form.flags |= STEP_MARK; /* the STEP_UNDO below returns to this point */
    sql_step(unit, access, end_label);
    sql_if(unit, sql_rows_differ(unit, columns->items, columns->count, written_row, current_row), end_label);

    lock_table(unit, reference->parent, TABLE_RS);
    sql_if(unit, sql_row_has_all(unit, columns->items, columns->count, written_row), has_key_label);
    /* The key has a NULL, so the table lock is released again. */
    sql_control(unit, STEP_UNDO, SQL_HEAP_UNDO_TO_MARK, /*index=*/NULL);
    sql_jump(unit, end_label);

    sql_place(unit, has_key_label);
    struct key_match parent = {.relation = reference->parent,
                               .columns = &reference->parent_columns,
                               .row = written_row,
                               .row_columns = columns};
    jump_if_found(unit, &parent, end_label);
    sql_fail(unit, (struct sql_failure){.kind = SQL_FAILS_NO_PARENT, .relation = child, .reference = reference},
             written_row);
    sql_place(unit, end_label);
}

/* NO ACTION passes if another parent has the key by now. RESTRICT does not look for one. */
static void refuse_children(struct sql_unit *unit, const struct sql_reference *reference,
                            const struct key_match *children, enum sql_action action) {
    int end_label = sql_label(unit);
    int found_label = sql_label(unit);
    lock_table(unit, reference->child, TABLE_RS);
    if (action == SQL_NO_ACTION) {
        lock_table(unit, reference->parent, TABLE_RS);
        /* The parent's table is searched for the old parent's key, so both sides have the same columns. */
        struct key_match other_parent = {.relation = reference->parent,
                                         .columns = children->row_columns,
                                         .row = children->row,
                                         .row_columns = children->row_columns};
        jump_if_found(unit, &other_parent, end_label);
    }

    jump_if_found(unit, children, found_label);
    sql_jump(unit, end_label);
    sql_place(unit, found_label);
    sql_fail(unit,
             (struct sql_failure){.kind = action == SQL_RESTRICT ? SQL_FAILS_RESTRICTED : SQL_FAILS_HAS_CHILD,
                                  .relation = reference->parent,
                                  .reference = reference},
             children->row);
    sql_place(unit, end_label);
}

/* Adds the SET of a cascade: the child's foreign key becomes the parent's new key, or NULL. */
static void assign_foreign_key(struct sql_unit *unit, struct sql_query *update, const struct sql_reference *reference,
                               enum sql_action action) {
    int new_parent = ARGUMENTS + sql_row_width(reference->parent);
    for (size_t i = 0; i < reference->columns.count; i++) {
        struct sql_assignment assignment = {.name = reference->child->columns.items[reference->columns.items[i]].name};
        if (action == SQL_CASCADE) {
            assignment.expr = sql_register(unit, new_parent + reference->parent_columns.items[i]);
        } else {
            assignment.expr = sql_constant(unit, SQL_NULL);
        }
        sql_push(unit->arena, &update->assignments, assignment);
    }
}

/* A parent has lost its key. `verb` is SQL_UPDATE or SQL_DELETE. */
static void act_on_children(struct sql_unit *unit, const void *subject, int verb) {
    const struct sql_reference *reference = subject;
    enum sql_action action = verb == SQL_DELETE ? reference->on_delete : reference->on_update;
    struct key_match children = {.relation = reference->child,
                                 .columns = &reference->columns,
                                 .row = ARGUMENTS,
                                 .row_columns = &reference->parent_columns};
    set_cause(unit, (struct sql_heap_cause){.reference = reference, .purpose = SQL_TO_CHECK_CHILDREN, .recent = true});
    if (!sql_action_cascades(action)) {
        refuse_children(unit, reference, &children, action);
        return;
    }

    /* CASCADE repeats the parent's verb on the children. SET NULL and SET DEFAULT update them. */
    struct sql_query *query = query_new(unit, action == SQL_CASCADE ? (enum sql_verb)verb : SQL_UPDATE, &children);
    int done_label = sql_label(unit);
    if (query->verb == SQL_UPDATE) {
        assign_foreign_key(unit, query, reference, action);
    }

    lock_table(unit, reference->child, TABLE_RX);
    int next_child_label = each_result(unit, query, done_label);
    sql_jump(unit, next_child_label); /* the query changes the children, so the loop needs no body */
    sql_place(unit, done_label);
}

/* ---- What a change makes due ---- */

static void call(struct sql_unit *unit, const struct sql_heap_write *write, enum sql_moment moment,
                 sql_routine *routine, const struct sql_reference *reference, int variant) {
    int width = sql_row_width(write->relation);
    int arguments = sql_registers(unit, 2 * width);
    if (sql_heap_has_old_row(write)) {
        sql_copy(unit, arguments, write->before, width);
    }
    if (sql_heap_has_new_row(write)) {
        sql_copy(unit, arguments + width, write->after, width);
    }
    sql_call(unit, moment, routine, reference, variant, arguments, 2 * width);
}

static enum sql_moment moment_of(const struct sql_unit *unit, const struct sql_reference *reference,
                                 enum sql_action action) {
    if (action != SQL_NO_ACTION) {
        return sql_heap_facts_of(unit)->acts_at_once ? SQL_NOW : SQL_AT_END;
    }
    return reference->deferred ? SQL_AT_COMMIT : SQL_AT_END;
}

static void schedule_as_parent(struct sql_unit *unit, const struct sql_heap_write *write,
                               const struct sql_reference *reference) {
    const struct sql_numbers *columns = &reference->parent_columns;
    enum sql_action action = sql_heap_has_new_row(write) ? reference->on_update : reference->on_delete;
    int end_label = sql_label(unit);
    sql_unless(unit, sql_row_has_all(unit, columns->items, columns->count, write->before), end_label);
    if (sql_heap_has_new_row(write)) {
        sql_unless(unit, sql_heap_write_changes(unit, write, columns), end_label);
    }

    call(unit, write, moment_of(unit, reference, action), act_on_children, reference,
         sql_heap_has_new_row(write) ? SQL_UPDATE : SQL_DELETE);
    sql_place(unit, end_label);
}

/* Queues the check that the row has a parent. An update that keeps the foreign key usually needs none. It does need
 * one if this transaction wrote the old version, or if the row has a new key. The old version's check may still be
 * queued, and may skip the row because it has changed. */
static void schedule_as_child(struct sql_unit *unit, const struct sql_heap_write *write,
                              const struct sql_reference *reference) {
    const struct sql_numbers *columns = &reference->columns;
    int end_label = sql_label(unit);
    int due_label = sql_label(unit);

    /* PostgreSQL checks even an inserted key with NULL: see check_child. */
    bool checks_nulls =
        !sql_heap_has_old_row(write) && sql_heap_facts_of(unit)->locks_tables && !unit->context->is_direct;
    if (!checks_nulls) {
        sql_unless(unit, sql_row_has_all(unit, columns->items, columns->count, write->after), end_label);
    }

    if (sql_heap_has_old_row(write)) {
        const struct sql_relation *child = write->relation;
        sql_if(unit, sql_heap_answer_has(unit, write->answer, PART_IS_OWN), due_label);
        sql_if(unit, sql_differ(unit, sql_row_key(child, write->before), sql_row_key(child, write->after)), due_label);
        sql_unless(unit, sql_heap_write_changes(unit, write, columns), end_label);
    }

    sql_place(unit, due_label);
    call(unit, write, moment_of(unit, reference, SQL_NO_ACTION), check_child, reference, /*variant=*/0);
    sql_place(unit, end_label);
}

void sql_heap_reference_schedule(struct sql_unit *unit, const struct sql_heap_write *write) {
    CHECK(sql_heap_has_old_row(write) || sql_heap_has_new_row(write));
    const struct sql_relation *relation = write->relation;
    if (!unit->context->checks_references) {
        return;
    }

    if (sql_heap_has_old_row(write)) {
        for (size_t i = 0; i < relation->children.count; i++) {
            schedule_as_parent(unit, write, relation->children.items[i]);
        }
    }
    if (sql_heap_has_new_row(write)) {
        for (size_t i = 0; i < relation->parents.count; i++) {
            schedule_as_child(unit, write, relation->parents.items[i]);
        }
    }
}

/* sql_entry.c - emits the change of one locked row in each of InnoDB's indexes (sql_entry.h).
 *
 * The index of the rows comes first, because the other entries contain the row's key. In each index whose columns
 * change, the order is: mark the old entry as deleted, visit the children, check the parents, and insert the new
 * entry. Any of these steps can wait while the locks of the earlier ones are held.
 *
 * Foreign keys act at once, not at the end of the statement. The old entry is marked before the children are
 * visited, so a cascade that leads back to this row finds it deleted and ends. */
#include "sim/sql/clustered/sql_entry.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/compile/sql_assigned.h"
#include "sim/sql/compile/sql_row.h"
#include "sim/sql/data/sql_uncomputed.h"
#include "sim/sql/key/sql_key.h"

/* The change of one locked row. */
struct row_change {
    struct sql_relation *relation;
    int before, after;                 /* `after` is 0 for a deletion */
    const bool *may_differ;            /* for each column */
    const struct sql_reference *cause; /* the foreign key whose cascade this is, or NULL */
    const struct sql_query *update;    /* the statement whose SET makes the change, or NULL */
};

static void change_row(struct sql_unit *unit, const struct row_change *change);

/* ---- Foreign keys ---- */

/* The first index that begins with these columns. */
static struct sql_index *index_on(struct sql_unit *unit, const struct sql_relation *relation,
                                  const struct sql_numbers *columns) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        struct sql_index *index = relation->indexes.items[i];
        if (!index->is_pending && index->columns.count >= columns->count &&
            memcmp(index->columns.items, columns->items, columns->count * sizeof *columns->items) == 0) {
            return index;
        }
    }
    sql_refuse(unit->mistake, unit->top != NULL ? unit->top->place : (struct sql_place){1, 1},
               "InnoDB needs an index of the table %s that begins with the columns of its foreign key", relation->name);
    return NULL;
}

/* The part that finds the next live record at the other end of a foreign key. */
static struct sql_access *related(struct sql_unit *unit, const struct sql_reference *reference, struct sql_index *index,
                                  int cursor, enum sql_purpose purpose) {
    struct sql_access *access = sql_search_step(unit, index, cursor, (int)reference->columns.count,
                                                sql_row_new(unit, index->relation), purpose);
    access->form.locking = LOCKING_SHARE;
    access->part.checks = true;
    access->reference = reference;
    return access;
}

void sql_entry_check_parents(struct sql_unit *unit, struct sql_index *index, int row,
                             const struct sql_reference *cause) {
    if (!unit->context->checks_references) {
        return;
    }

    struct sql_relation *relation = index->relation;
    for (size_t i = 0; i < relation->parents.count; i++) {
        const struct sql_reference *reference = relation->parents.items[i];
        const struct sql_numbers *columns = &reference->columns;
        struct sql_index *parent = index_on(unit, reference->parent, &reference->parent_columns);
        /* A foreign key is checked only with its own index, and not during its own cascade. */
        if (reference == cause || parent == NULL || index_on(unit, relation, columns) != index) {
            continue;
        }

        int done_label = sql_label(unit);
        int missing_label = sql_label(unit);
        /* A foreign key with a NULL needs no parent. */
        sql_unless(unit, sql_row_has_all(unit, columns->items, columns->count, row), done_label);
        int cursor = sql_search_cursor(unit, parent, columns->items, columns->count, row);
        sql_step(unit, related(unit, reference, parent, cursor, SQL_TO_CHECK_PARENT), missing_label);
        sql_jump(unit, done_label);

        sql_place(unit, missing_label);
        sql_fail(unit, (struct sql_failure){.kind = SQL_FAILS_NO_PARENT, .relation = relation, .reference = reference},
                 row);
        sql_place(unit, done_label);
    }
}

/* Changes a child as the foreign key's action says. A row is given by its first register. `new_parent_row` is 0 if
 * the parent was deleted. Jumps to `next_label` if the child is gone. */
static void cascade(struct sql_unit *unit, const struct sql_reference *reference, int child_row, int new_parent_row,
                    int next_label) {
    struct sql_relation *relation = reference->child;
    bool is_parent_deleted = new_parent_row == 0;
    enum sql_action action = is_parent_deleted ? reference->on_delete : reference->on_update;
    CHECK(sql_action_cascades(action));
    struct sql_access *lock = sql_search_fetch(unit, relation, child_row, LOCKING_UPDATE, SQL_TO_CHANGE);
    lock->reference = reference;
    sql_step(unit, lock, next_label);

    bool *may_differ = sql_arena_new(unit->arena, relation->columns.count, sizeof *may_differ);
    struct row_change change = {
        .relation = relation, .before = child_row, .may_differ = may_differ, .cause = reference};
    bool deletes_child = is_parent_deleted && action != SQL_SET_NULL;
    if (deletes_child) {
        change_row(unit, &change);
        return;
    }

    change.after = sql_row_new(unit, relation);
    sql_copy(unit, change.after, child_row, sql_row_width(relation));
    for (size_t i = 0; i < reference->columns.count; i++) {
        int column = reference->columns.items[i];
        may_differ[column] = true;
        if (action == SQL_CASCADE) {
            sql_set(unit, change.after + column,
                    sql_register(unit, new_parent_row + reference->parent_columns.items[i]));
        } else {
            sql_set(unit, change.after + column, sql_constant(unit, SQL_NULL));
        }
    }
    change_row(unit, &change);
}

/* Emits the routine that finds the children of a changed parent, and cascades to them or fails. `subject` is the
 * foreign key. `updates` is 1 for an update of the parent, and 0 for its deletion. The routine's registers begin
 * with the parent's old row, followed by the new row of an update. An update does not cascade within one table. */
static void visit_children(struct sql_unit *unit, const void *subject, int updates) {
    const struct sql_reference *reference = subject;
    const struct sql_numbers *columns = &reference->parent_columns;
    enum sql_action action = updates ? reference->on_update : reference->on_delete;
    int old_parent_row = 1; /* the first register of a routine */
    int new_parent_row = updates ? old_parent_row + sql_row_width(reference->parent) : 0;
    struct sql_index *index = index_on(unit, reference->child, &reference->columns);
    if (index == NULL) {
        return;
    }

    int start_label = sql_place(unit, sql_label(unit));
    int no_child_label = sql_label(unit);
    int done_label = sql_label(unit);
    int cursor = sql_search_cursor(unit, index, columns->items, columns->count, old_parent_row);
    struct sql_access *access = related(unit, reference, index, cursor, SQL_TO_CHECK_CHILDREN);
    access->form.scan = true; /* it also locks the gap behind the only child */
    access->form.limit = 1;
    access->answer = sql_registers(unit, 1);

    int next_label = sql_place(unit, sql_label(unit));
    sql_step(unit, access, no_child_label);
    bool updates_own_table = updates && reference->child == reference->parent;
    if (sql_action_cascades(action) && !updates_own_table) {
        cascade(unit, reference, access->row, new_parent_row, next_label);
        sql_jump(unit, next_label);
    } else {
        struct sql_failure failure = {
            .kind = SQL_FAILS_HAS_CHILD, .relation = reference->parent, .reference = reference};
        sql_fail(unit, failure, old_parent_row);
    }

    sql_place(unit, no_child_label);
    /* A check that has waited starts again. */
    sql_unless_answer(unit, access->answer, PART_AGAIN, done_label);
    sql_jump(unit, start_label);
    sql_place(unit, done_label);
}

/* Calls visit_children for each foreign key that refers to this index, unless the old key has a NULL or stays the
 * same. */
static void follow_children(struct sql_unit *unit, const struct row_change *change, const struct sql_index *index) {
    if (!unit->context->checks_references) {
        return;
    }

    const struct sql_relation *relation = change->relation;
    int width = sql_row_width(relation);
    bool is_update = change->after != 0;
    int argument_count = is_update ? 2 * width : width;
    for (size_t i = 0; i < relation->children.count; i++) {
        const struct sql_reference *reference = relation->children.items[i];
        const struct sql_numbers *columns = &reference->parent_columns;
        if (index_on(unit, relation, columns) != index) {
            continue;
        }

        int done_label = sql_label(unit);
        int argument_registers = sql_registers(unit, argument_count);
        sql_unless(unit, sql_row_has_all(unit, columns->items, columns->count, change->before), done_label);
        sql_copy(unit, argument_registers, change->before, width);
        if (is_update) {
            sql_unless(unit, sql_rows_differ(unit, columns->items, columns->count, change->before, change->after),
                       done_label);
            sql_copy(unit, argument_registers + width, change->after, width);
        }
        sql_call(unit, SQL_NOW, visit_children, reference, is_update, argument_registers, argument_count);
        sql_place(unit, done_label);
    }
}

/* ---- The size of a row ---- */

struct size_test {
    struct row_test test;
    const struct sql_values *values;
    const struct sql_relation *relation;
    int64_t *rows; /* room to unpack two rows */
};

/* Only texts differ in size, so only they need their value. */
static size_t size_of(const struct sql_values *values, int64_t value, enum sql_kind kind) {
    if (value == SQL_NULL) {
        return SIZE_MAX;
    }
    if (sql_is_uncomputed(values, value)) {
        if (kind == SQL_TEXT || sql_may_be_null(values, value)) {
            sql_need_open(values, value);
            sql_need_place(values, (struct sql_place){0}, "InnoDB's test whether the row changes its size");
        }
        return 0;
    }
    return sql_kind_of(values, value) == SQL_TEXT ? strlen(sql_text_of(values, value)) : 0;
}

/* Whether a column has another size in one version of a row than in the other. */
static bool sizes_differ(const struct row_test *test, int64_t other, int64_t key, int64_t value) {
    const struct size_test *own = (const struct size_test *)(const void *)test;
    size_t count = own->relation->columns.count;
    int64_t *a = own->rows;
    int64_t *b = a + count;
    sql_row_unpack(own->values, own->relation, key, other, a);
    sql_row_unpack(own->values, own->relation, key, value, b);
    for (size_t i = 0; i < count; i++) {
        enum sql_kind kind = own->relation->columns.items[i].type.kind;
        if (a[i] != b[i] && size_of(own->values, a[i], kind) != size_of(own->values, b[i], kind)) {
            return true;
        }
    }
    return false;
}

static const struct row_test *size_test_new(struct sql_unit *unit, const struct sql_relation *relation) {
    struct size_test *test = sql_arena_new(unit->arena, 1, sizeof *test);
    *test = (struct size_test){.test = {sizes_differ},
                               .values = unit->values,
                               .relation = relation,
                               .rows = sql_arena_new(unit->arena, 2 * relation->columns.count, sizeof(int64_t))};
    return &test->test;
}

/* ---- One index ---- */

struct sql_access *sql_entry_insertion(struct sql_unit *unit, struct sql_index *index, int row) {
    int key = sql_row_key_in(unit, index, row);
    if (sql_holds_rows(index)) {
        sql_copy(unit, sql_row_key(index->relation, row), key, 1);
    }
    struct sql_access *access = sql_access_new(unit, STEP_INSERT, index, key, row, SQL_TO_INSERT);
    access->part.has_twins = index->unique && !index->is_pending && !sql_holds_rows(index);
    access->part.resizes = sql_holds_rows(index) ? size_test_new(unit, index->relation) : NULL;
    return access;
}

void sql_entry_fail_duplicate(struct sql_unit *unit, struct sql_index *index, int row) {
    sql_fail(unit, (struct sql_failure){.kind = SQL_FAILS_DUPLICATE, .relation = index->relation, .index = index}, row);
}

static void write_record(struct sql_unit *unit, const struct row_change *change, struct sql_access *access) {
    int done_label = sql_label(unit);
    access->reference = change->cause;
    sql_step(unit, access, done_label);
    sql_place(unit, done_label);
}

/* Marks the old entry as deleted. Unless the change is a deletion, it then inserts the new entry. */
static void move_entry(struct sql_unit *unit, const struct row_change *change, struct sql_index *index) {
    int key_register;
    if (sql_holds_rows(index)) {
        key_register = sql_row_key(change->relation, change->before);
    } else {
        key_register = sql_row_key_in(unit, index, change->before);
    }
    write_record(unit, change, sql_access_new(unit, STEP_DELETE, index, key_register, change->before, SQL_TO_CHANGE));
    follow_children(unit, change, index);
    bool is_deletion = change->after == 0;
    if (is_deletion) {
        return;
    }

    int duplicate_label = sql_label(unit);
    int done_label = sql_label(unit);
    sql_entry_check_parents(unit, index, change->after, change->cause);
    struct sql_access *insertion = sql_entry_insertion(unit, index, change->after);
    insertion->reference = change->cause;
    sql_step(unit, insertion, duplicate_label);
    sql_jump(unit, done_label);

    sql_place(unit, duplicate_label);
    sql_entry_fail_duplicate(unit, index, change->after);
    sql_place(unit, done_label);
}

static void update_in_place(struct sql_unit *unit, const struct row_change *change) {
    struct sql_relation *relation = change->relation;
    struct sql_access *access = sql_access_new(unit, STEP_UPDATE, sql_rows_of(relation),
                                               sql_row_key(relation, change->before), change->after, SQL_TO_CHANGE);
    access->part.resizes = size_test_new(unit, relation);
    sql_assigned_describe(unit, change->update, access);
    write_record(unit, change, access);
}

/* ---- One row ---- */

static bool may_move(const struct row_change *change, const struct sql_index *index) {
    for (size_t i = 0; i < index->columns.count; i++) {
        if (change->may_differ[index->columns.items[i]]) {
            return true;
        }
    }
    return false;
}

static void change_row(struct sql_unit *unit, const struct row_change *change) {
    bool is_deletion = change->after == 0;
    CHECK(change->before != 0 && (is_deletion || change->may_differ != NULL));
    for (size_t i = 0; i < change->relation->indexes.count; i++) {
        struct sql_index *index = change->relation->indexes.items[i];
        if (is_deletion) {
            move_entry(unit, change, index);
            continue;
        }

        int same_key_label = sql_label(unit);
        int done_label = sql_label(unit);
        if (may_move(change, index)) {
            sql_unless(unit,
                       sql_rows_differ(unit, index->columns.items, index->columns.count, change->before, change->after),
                       same_key_label);
            move_entry(unit, change, index);
            sql_jump(unit, done_label);
        }

        sql_place(unit, same_key_label);
        bool index_holds_rows = i == 0;
        if (index_holds_rows) {
            update_in_place(unit, change);
        }
        sql_place(unit, done_label);
    }
}

void sql_entry_delete_row(struct sql_unit *unit, struct sql_relation *relation, int row) {
    change_row(unit, &(struct row_change){.relation = relation, .before = row});
}

/* `before` and `after` are the first registers of the old and the new row. Jumps to `same_label` if they do not
 * differ. */
void sql_entry_update_row(struct sql_unit *unit, struct sql_relation *relation, int before, int after,
                          const struct sql_query *query, int same_label) {
    bool *may_differ = sql_arena_new(unit->arena, relation->columns.count, sizeof *may_differ);
    struct sql_numbers columns = {0};
    for (size_t i = 0; i < relation->columns.count; i++) {
        may_differ[i] = sql_query_may_change(query, (int)i);
        if (may_differ[i]) {
            sql_push(unit->arena, &columns, (int)i);
        }
    }

    sql_row_validate(unit, relation, after, query, /*spares_serial=*/false);
    sql_unless(unit, sql_rows_differ(unit, columns.items, columns.count, before, after), same_label);
    change_row(unit,
               &(struct row_change){
                   .relation = relation, .before = before, .after = after, .may_differ = may_differ, .update = query});

    /* A higher value in the auto-increment column raises the table's counter. */
    int serial_column = sql_serial_of(relation);
    int done_label = sql_label(unit);
    if (serial_column >= 0 && may_differ[serial_column]) {
        sql_unless(unit, sql_differ(unit, before + serial_column, after + serial_column), done_label);
        sql_row_raise(unit, relation->columns.items[serial_column].sequence, after + serial_column);
    }
    sql_place(unit, done_label);
}

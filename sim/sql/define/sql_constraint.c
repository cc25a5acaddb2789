/* sql_constraint.c - adds and drops the indexes, checks and foreign keys of a relation.
 *
 * An index has only its declared columns here, and a foreign key has only the name of its parent. sql_shape.c
 * completes both when all DDL is known. In InnoDB, each foreign key gets an index of its own, which sql_shape.c
 * drops if another index can serve. */
#include <string.h>

#include "sim/sql/define/sql_draft.h"
#include "sim/sql/read/sql_tokens.h"

enum { CONSTRAINTS_MAX = 250 }; /* per table; indexes count too */

struct sql_index *sql_constraint_primary(const struct sql_relation *relation) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        if (relation->indexes.items[i]->primary) {
            return relation->indexes.items[i];
        }
    }
    return NULL;
}

static void check_columns(struct sql_draft *draft, const struct sql_relation *relation, const struct sql_expr *expr) {
    if (expr->op == SQL_COLUMN) {
        sql_alter_require_column(draft, relation, expr->name, expr->place);
    } else if (expr->query != NULL || expr->op == SQL_VARIABLE) {
        sql_refuse(draft->mistake, expr->place, "a constraint or an index cannot use a subquery or a variable");
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        check_columns(draft, relation, expr->args.items[i]);
    }
}

/* Returns the column of a key, or -1 for an expression. An index on a prefix of a column counts as one on the whole
 * column, unless the prefix is what must be unique. */
static int column_of_key(struct sql_draft *draft, const struct sql_relation *relation, const struct sql_expr *key,
                         enum sql_constraint_kind kind) {
    check_columns(draft, relation, key);
    bool is_prefix = key->op == SQL_FUNCTION && sql_same_name(key->name, "left") && key->args.count == 2;
    if (is_prefix && kind == SQL_PLAIN_INDEX && sql_is_innodb(draft->dialect)) {
        key = key->args.items[0];
    }
    if (key->op == SQL_COLUMN) {
        return sql_column_find(relation, key->name);
    }

    if (kind == SQL_PRIMARY_KEY || kind == SQL_FOREIGN_KEY) {
        sql_refuse_unmodelled(draft->mistake, key->place, "a primary or foreign key must consist of whole columns");
    }
    return -1;
}

static struct sql_numbers columns_of(struct sql_draft *draft, const struct sql_relation *relation,
                                     const struct sql_alteration *alteration) {
    const struct sql_constraint *constraint = &alteration->constraint;
    struct sql_numbers columns = {0};
    if (constraint->keys.count > SQL_KEY_COLUMNS_MAX) {
        sql_refuse_unmodelled(draft->mistake, alteration->place, "a key may have at most %d columns",
                              SQL_KEY_COLUMNS_MAX);
    }

    for (size_t i = 0; i < constraint->keys.count; i++) {
        int column = column_of_key(draft, relation, constraint->keys.items[i], constraint->kind);
        sql_push(draft->arena, &columns, column);
    }
    return columns;
}

static struct sql_index *new_index(struct sql_draft *draft, struct sql_relation *relation,
                                   const struct sql_alteration *alteration, const char *name) {
    struct sql_draft_index *made = sql_arena_new(draft->arena, 1, sizeof *made);
    made->index = (struct sql_index){.name = name,
                                     .relation = relation,
                                     .columns = columns_of(draft, relation, alteration),
                                     .declared = alteration->constraint.keys.count};
    made->index.moves_nulls = alteration->constraint.moves_nulls;
    made->keys = alteration->constraint.keys;
    made->is_late = sql_draft_of(relation)->creation != draft->statement;
    made->is_constraint = draft->statement->definition->kind != SQL_CREATE_INDEX;
    made->is_from_session = made->is_late && draft->is_in_session;
    sql_push(draft->arena, &relation->indexes, &made->index);
    return &made->index;
}

static void add_index(struct sql_draft *draft, struct sql_relation *relation, const struct sql_alteration *alteration,
                      const char *name) {
    const struct sql_constraint *constraint = &alteration->constraint;
    if (constraint->kind != SQL_PLAIN_INDEX) {
        sql_alter_refuse_in_session(draft, alteration->place, "adding a unique index");
    }
    if (constraint->expr != NULL && sql_is_innodb(draft->dialect)) {
        sql_refuse(draft->mistake, alteration->place, "InnoDB has no partial indexes");
    }

    struct sql_index *index = new_index(draft, relation, alteration, name);
    index->unique = constraint->kind != SQL_PLAIN_INDEX;
    index->primary = constraint->kind == SQL_PRIMARY_KEY;
    if (sql_is_innodb(draft->dialect) || draft->dialect == SQL_POSTGRES) {
        index->descending = constraint->descending;
    }
    for (size_t i = 0; i < index->declared && !draft->mistake->found; i++) {
        const struct sql_expr *key = constraint->keys.items[i];
        /* The parser stores the prefix key `name(10)` as left(name, 10). Any other call has a negative column. */
        bool is_prefix = key->op == SQL_FUNCTION && index->columns.items[i] >= 0;
        if (is_prefix) {
            index->prefix = key->args.items[1]->value;
        }
    }

    index->follows_rows = sql_reveal_is_late(draft, relation);
    index->where = constraint->expr;
    if (index->where != NULL) {
        check_columns(draft, relation, index->where);
    }

    bool forbids_null = index->primary && draft->dialect != SQL_SQLITE; /* sql_shape.c decides for SQLite */
    if (forbids_null && !draft->mistake->found) {
        for (size_t i = 0; i < index->declared; i++) {
            relation->columns.items[index->columns.items[i]].not_null = true;
        }
    }

    /* No plan may use the index until the session has run this statement. */
    if (draft->is_in_session) {
        sql_reveal_add(draft, (struct sql_revelation){.kind = SQL_REVEALS_INDEX, .relation = relation, .index = index});
    }
}

static void add_reference(struct sql_draft *draft, struct sql_relation *relation,
                          const struct sql_alteration *alteration, const char *name) {
    const struct sql_constraint *constraint = &alteration->constraint;
    if (draft->dialect != SQL_POSTGRES) {
        sql_alter_refuse_in_session(draft, alteration->place, "adding a foreign key");
    }

    if (sql_is_innodb(draft->dialect)) {
        /* InnoDB needs an index on the foreign key. sql_shape.c drops this one if another can serve. */
        const char *index_name = constraint->name != NULL ? constraint->name : constraint->index_name;
        if (index_name == NULL) {
            struct sql_constraint plain_index = {.kind = SQL_PLAIN_INDEX, .keys = constraint->keys};
            index_name = sql_naming_default(draft, relation, &plain_index);
        }
        struct sql_index *index = new_index(draft, relation, alteration, index_name);
        sql_draft_index_of(index)->is_implicit = true;
    }

    struct sql_draft_reference made = {
        .reference = {.name = name,
                      .child = relation,
                      .columns = columns_of(draft, relation, alteration),
                      .on_delete = constraint->on_delete,
                      .on_update = constraint->on_update,
                      .deferred = constraint->deferred && !sql_is_innodb(draft->dialect)},
        .alteration = alteration,
        .parent_schema = constraint->parent_schema != NULL ? constraint->parent_schema : relation->schema,
        .parent_name = constraint->parent,
        .statement = draft->statement,
        .added_at = draft->ddl_count,
        .serial = draft->references++,
        .is_hidden = sql_reveal_is_late(draft, relation),
    };
    /* The reference is the first member of the draft, so the copy serves as both. */
    struct sql_reference *reference = sql_arena_copy(draft->arena, &made, sizeof made);
    sql_push(draft->arena, &relation->parents, reference);
}

static bool has_index(const struct sql_relation *relation, const char *name) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        struct sql_index *index = relation->indexes.items[i];
        if (sql_same_name(index->name, name) && !sql_draft_index_of(index)->is_implicit) {
            return true;
        }
    }
    return false;
}

static bool has_constraint(const struct sql_relation *relation, const char *name) {
    for (size_t i = 0; i < relation->parents.count; i++) {
        if (sql_same_name(relation->parents.items[i]->name, name)) {
            return true;
        }
    }
    for (size_t i = 0; i < relation->checks.count; i++) {
        if (sql_same_name(relation->checks.items[i].name, name)) {
            return true;
        }
    }
    return has_index(relation, name);
}

void sql_constraint_add(struct sql_draft *draft, struct sql_relation *relation,
                        const struct sql_alteration *alteration) {
    const struct sql_constraint *constraint = &alteration->constraint;
    if (draft->statement->definition->is_conditional_ddl && has_constraint(relation, constraint->name)) {
        return; /* in a DO block, an existing constraint stays as it is */
    }
    if (constraint->kind == SQL_FOREIGN_KEY && constraint->is_inline && draft->dialect == SQL_MYSQL) {
        return; /* MySQL ignores a REFERENCES inside a column */
    }
    if (relation->indexes.count + relation->checks.count + relation->parents.count >= CONSTRAINTS_MAX) {
        sql_refuse_unmodelled(draft->mistake, alteration->place, "a table may have at most %d indexes and constraints",
                              CONSTRAINTS_MAX);
        return;
    }

    bool is_primary = constraint->kind == SQL_PRIMARY_KEY;
    bool has_fixed_name = is_primary && sql_is_innodb(draft->dialect);
    const char *name = constraint->name;
    if (name == NULL || has_fixed_name) {
        name = sql_naming_default(draft, relation, constraint);
    }

    if (constraint->kind == SQL_FOREIGN_KEY) {
        add_reference(draft, relation, alteration, name);
    } else if (constraint->kind == SQL_CHECK) {
        sql_alter_refuse_in_session(draft, alteration->place, "adding a CHECK");
        check_columns(draft, relation, constraint->expr);
        sql_reveal_add(draft, (struct sql_revelation){
                                  .kind = SQL_REVEALS_CHECK, .relation = relation, .check = {name, constraint->expr}});
    } else if (is_primary && sql_constraint_primary(relation) != NULL) {
        sql_refuse(draft->mistake, alteration->place, "the table %s has a primary key already", relation->name);
    } else if (!has_index(relation, name)) {
        add_index(draft, relation, alteration, name);
    } else if (!alteration->is_optional && !draft->statement->definition->is_optional) {
        /* Neither the clause nor the statement says IF NOT EXISTS. */
        sql_refuse(draft->mistake, alteration->place, "the table %s has an index %s already", relation->name, name);
    }
}

/* A check that was added after the rows and is dropped again is never tested. */
static void forget_check(struct sql_schema *schema, const struct sql_expr *expr) {
    for (size_t i = 0; i < schema->revelations.count; i++) {
        if (schema->revelations.items[i].check.expr == expr) {
            schema->revelations.items[i].statement = NULL;
            sql_values_note(schema->values, "ccsim does not test a CHECK that the set-up adds and then drops");
        }
    }
}

/* Ends a skipped index or constraint, and returns whether there is one. A foreign key also has an entry for its parent. */
static bool end_skipped(struct sql_draft *draft, const struct sql_relation *relation, const char *name) {
    const struct sql_statement *creator = NULL;
    for (size_t i = 0; i < draft->schema->skips.count; i++) {
        struct sql_skipped *object = &draft->schema->skips.items[i];
        bool is_constraint = strcmp(object->kind, "index") == 0 || strcmp(object->kind, "check") == 0 ||
                             strcmp(object->kind, "constraint") == 0 || strcmp(object->kind, "foreign key") == 0;
        bool is_of_table = object->relation == relation || (creator != NULL && object->owner == creator);
        if (is_constraint && is_of_table && object->end.line == 0 && sql_same_name(object->name, name)) {
            object->end = draft->statement->place;
            creator = object->owner;
        }
    }
    return creator != NULL;
}

/* The schema does not keep an index that no plan uses, such as GIN. So only an earlier statement shows its name. */
static bool has_unused_index(const struct sql_draft *draft, const struct sql_relation *relation, const char *name) {
    const struct sql_statements *setup = &draft->script->setup;
    for (size_t i = 0; i < setup->count && setup->items[i] != draft->statement; i++) {
        const struct sql_statement *earlier = setup->items[i];
        const struct sql_definition *table = earlier->definition != NULL ? earlier->definition : earlier->unused_index;
        if (table == NULL || !table->has_unused_index || !sql_same_name(table->name, relation->name)) {
            continue;
        }

        struct sql_tokens tokens = sql_tokens_read(draft->arena, earlier->text, earlier->place, draft->dialect);
        for (size_t k = 0; k < tokens.count; k++) {
            if (sql_same_name(sql_token_text(draft->arena, &tokens.items[k], draft->dialect), name)) {
                return true;
            }
        }
    }
    return false;
}

/* Returns false if the table has no constraint or index of this name. */
bool sql_constraint_drop(struct sql_draft *draft, struct sql_relation *relation, const char *name) {
    /* In InnoDB, the index of a foreign key has the key's name, and stays when the key is dropped. */
    for (size_t i = 0; i < relation->parents.count; i++) {
        if (sql_same_name(relation->parents.items[i]->name, name)) {
            sql_remove(&relation->parents, i);
            return true;
        }
    }

    for (size_t i = 0; i < relation->checks.count; i++) {
        if (sql_same_name(relation->checks.items[i].name, name)) {
            forget_check(draft->schema, relation->checks.items[i].expr);
            sql_remove(&relation->checks, i);
            return true;
        }
    }

    for (size_t i = 0; i < relation->indexes.count; i++) {
        const struct sql_index *index = relation->indexes.items[i];
        bool drops_primary_key = name == NULL;
        bool is_meant = drops_primary_key ? index->primary : sql_same_name(index->name, name);
        if (is_meant) {
            sql_remove(&relation->indexes, i);
            return true;
        }
    }
    return name != NULL && (end_skipped(draft, relation, name) || has_unused_index(draft, relation, name));
}

static bool mentions(const struct sql_expr *expr, const char *name) {
    if (expr == NULL) {
        return false;
    }
    for (size_t i = 0; i < expr->args.count; i++) {
        if (mentions(expr->args.items[i], name)) {
            return true;
        }
    }
    return expr->op == SQL_COLUMN && sql_same_name(expr->name, name);
}

/* The name of an index, a constraint or a generated column that uses the column, or NULL. With `only_expressions`, a
 * use as a plain key column does not count. */
const char *sql_constraint_using(const struct sql_relation *relation, int column, bool only_expressions) {
    const char *name = relation->columns.items[column].name;
    for (size_t i = 0; i < relation->indexes.count; i++) {
        struct sql_index *index = relation->indexes.items[i];
        for (size_t k = 0; k < index->declared; k++) {
            int key = index->columns.items[k];
            bool is_key = !only_expressions && key == column;
            bool is_expression = key < 0;
            bool is_in_expression = is_expression && mentions(sql_draft_index_of(index)->keys.items[k], name);
            if (is_key || is_in_expression || mentions(index->where, name)) {
                return index->name;
            }
        }
    }

    for (size_t i = 0; i < relation->checks.count; i++) {
        if (mentions(relation->checks.items[i].expr, name)) {
            return relation->checks.items[i].name;
        }
    }

    for (size_t i = 0; i < relation->parents.count; i++) {
        const struct sql_reference *reference = relation->parents.items[i];
        if (!only_expressions && sql_numbers_have(&reference->columns, reference->columns.count, column)) {
            return reference->name;
        }
    }

    for (size_t i = 0; i < relation->columns.count; i++) {
        if (mentions(relation->columns.items[i].generated, name)) {
            return relation->columns.items[i].name;
        }
    }
    return NULL;
}

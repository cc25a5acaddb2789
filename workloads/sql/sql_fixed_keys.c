#include "workloads/sql/sql_fixed_keys.h"

#include "sim/sql/data/sql_definition.h"

static bool constraint_may_index(const struct sql_constraint *constraint, const char *column) {
    if (constraint->kind == SQL_CHECK) {
        return false;
    }
    if (constraint->expr != NULL) {
        return true; /* a row can enter or leave a partial index */
    }

    for (size_t i = 0; i < constraint->keys.count; i++) {
        const struct sql_expr *key = constraint->keys.items[i];
        if (key->op != SQL_COLUMN || sql_same_name(key->name, column)) {
            return true;
        }
    }
    return false;
}

/* A key may also depend on the column through a computed column, or under an earlier name. */
static bool alteration_may_index(const struct sql_alteration *alteration, const char *column) {
    switch (alteration->kind) {
    case SQL_ADD_CONSTRAINT: return constraint_may_index(&alteration->constraint, column);
    case SQL_ADD_COLUMN: return alteration->column.generated != NULL || alteration->column.on_update != NULL;
    case SQL_MODIFY_COLUMN:
    case SQL_RENAME_COLUMN: return true;
    default: return false;
    }
}

static bool may_be_indexed(const struct sql_script *script, const char *column) {
    for (size_t i = 0; i < script->setup.count; i++) {
        const struct sql_definition *definition = script->setup.items[i]->definition;
        if (definition == NULL) {
            continue;
        }
        for (size_t j = 0; j < definition->alterations.count; j++) {
            if (alteration_may_index(&definition->alterations.items[j], column)) {
                return true;
            }
        }
    }
    return false;
}

static bool may_change_keys(const struct sql_script *script, const struct sql_query *query) {
    if (query->verb == SQL_INSERT || query->verb == SQL_DELETE || query->with.count > 0) {
        return true; /* WITH can contain any change */
    }

    for (size_t i = 0; i < query->assignments.count; i++) {
        if (may_be_indexed(script, query->assignments.items[i].name)) {
            return true;
        }
    }
    return false;
}

bool sql_fixed_keys_hold(const struct sql_script *script) {
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *statement = script->steps.items[i];
        if (statement->command == SQL_TRUNCATE || statement->command == SQL_DEFINE) {
            return false;
        }
        if (statement->query != NULL && may_change_keys(script, statement->query)) {
            return false;
        }
    }
    return true;
}

/* sql_validate.c - tests the rows of a table against the foreign keys that PostgreSQL's ALTER TABLE adds or validates.
 *
 * The test is an ordinary query for child rows without a parent. It takes a new snapshot after the table locks, so
 * that it sees the rows of the transactions for which ALTER TABLE has waited. */
#include "sim/core/base/assertion.h"
#include "sim/sql/data/sql_definition.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/session/sql_stage.h"

static struct sql_expr *node(struct sql_arena *arena, enum sql_operator op, struct sql_expr *argument) {
    return argument != NULL ? sql_expr_of(arena, op, argument, NULL) : sql_expr_new(arena, op, (struct sql_place){0});
}

static struct sql_expr *column_of(struct sql_arena *arena, const struct sql_query *query, int number) {
    struct sql_expr *column = node(arena, SQL_COLUMN, NULL);
    column->table = query->sources.items[0]->alias;
    column->name = query->sources.items[0]->relation->columns.items[number].name;
    return column;
}

/* SELECT 0 FROM relation AS alias, with an empty AND as its condition. */
static struct sql_query *select_from(struct sql_arena *arena, struct sql_relation *relation, const char *alias) {
    struct sql_query *query = sql_arena_new(arena, 1, sizeof *query);
    struct sql_source *source = sql_arena_new(arena, 1, sizeof *source);
    struct sql_item zero = {node(arena, SQL_VALUE, NULL), NULL};
    *source = (struct sql_source){.name = relation->name, .alias = alias, .relation = relation};
    *query = (struct sql_query){.verb = SQL_SELECT, .where = node(arena, SQL_AND, NULL)};
    sql_push(arena, &query->sources, source);
    sql_push(arena, &query->items, zero);
    return query;
}

/* The query for the child rows whose foreign key has no NULL and matches no parent. */
static struct sql_query *select_orphans(struct sql_arena *arena, const struct sql_reference *reference) {
    CHECK(reference->columns.count == reference->parent_columns.count);
    struct sql_query *children = select_from(arena, reference->child, "child");
    struct sql_expr *exists = node(arena, SQL_EXISTS, NULL);
    exists->query = select_from(arena, reference->parent, "parent");

    for (size_t i = 0; i < reference->columns.count; i++) {
        struct sql_expr *own = column_of(arena, children, reference->columns.items[i]);
        struct sql_expr *equal =
            node(arena, SQL_EQ, column_of(arena, exists->query, reference->parent_columns.items[i]));
        sql_expr_add(arena, equal, own);
        sql_expr_add(arena, exists->query->where, equal);
        sql_expr_add(arena, children->where, node(arena, SQL_NOT, node(arena, SQL_IS_NULL, own)));
    }
    sql_expr_add(arena, children->where, node(arena, SQL_NOT, exists));
    return children;
}

/* The foreign key whose rows the alteration `next_use` tests, or NULL. */
static const struct sql_reference *tested_reference(const struct sql_session *session) {
    const struct sql_definition *definition = session->statement->definition;
    const struct sql_alteration *alteration = &definition->alterations.items[session->next_use];
    const struct sql_relation *child = sql_define_target(session->server->schema, session->statement);
    if (child == NULL) {
        return NULL;
    }

    const struct sql_references *keys = &child->parents;
    if (alteration->kind == SQL_VALIDATE_CONSTRAINT) {
        for (size_t i = 0; i < keys->count; i++) {
            if (sql_same_name(keys->items[i]->name, alteration->name)) {
                return keys->items[i];
            }
        }
        return NULL;
    }
    /* A key that is added as NOT VALID skips the existing rows. */
    if (alteration->constraint.kind != SQL_FOREIGN_KEY || alteration->constraint.skips_rows) {
        return NULL;
    }

    /* The statement has appended its keys to the table's list in order, so count back from the end. */
    size_t keys_from_here = 0;
    for (size_t i = session->next_use; i < definition->alterations.count; i++) {
        if (definition->alterations.items[i].constraint.kind == SQL_FOREIGN_KEY) {
            keys_from_here++;
        }
    }
    return keys_from_here <= keys->count ? keys->items[keys->count - keys_from_here] : NULL;
}

static enum sql_yield take_orphans(struct sql_session *session) {
    const struct sql_reference *reference = tested_reference(session);
    if (session->machine.result.count > 0) {
        return sql_raise(session, "23503", "insert or update on table \"%s\" violates foreign key constraint \"%s\"",
                         reference->child->name, reference->name);
    }
    session->next_use++;
    return sql_then(session, sql_validate);
}

enum sql_yield sql_validate(struct sql_session *session) {
    for (; session->next_use < session->statement->definition->alterations.count; session->next_use++) {
        const struct sql_reference *reference = tested_reference(session);
        if (reference == NULL) {
            continue;
        }

        if (session->transaction.traits.level > LEVEL_RC) { /* the server reads the newest rows at each level */
            sql_refuse_unmodelled(session->server->mistake, session->statement->place,
                                  "ccsim does not model the test of a new foreign key above READ COMMITTED");
            return sql_done(session);
        }
        if (session->has_parts) { /* the test needs a snapshot from after the locks */
            return sql_send(session, (struct step){.kind = STEP_FINISH}, sql_validate);
        }
        return sql_query_run_inner(session, select_orphans(&session->server->schema->arena, reference), take_orphans);
    }
    return sql_succeed(session);
}

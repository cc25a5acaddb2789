/* sql_truncate.c - TRUNCATE in a session of PostgreSQL, and in any set-up.
 *
 * In a session, it deletes each entry of each index, so that a rollback can undo it. The
 * statement's table locks keep all other sessions out.
 *
 * Deletes alone would leave the old rows visible to older snapshots, but on the server those snapshots see an empty
 * table. So the table's `emptied_at` is set after its deletes, and hides the old versions. */
#include "sim/sql/session/sql_stage.h"

static struct sql_relation *named(const struct sql_session *session, size_t number) {
    return sql_tables_find(session, &session->statement->tables.items[number]);
}

static bool is_named(const struct sql_session *session, const struct sql_relation *relation) {
    for (size_t i = 0; i < session->statement->tables.count; i++) {
        if (named(session, i) == relation) {
            return true;
        }
    }
    return false;
}

/* A foreign key from a table that the statement does not name, or NULL. */
static const struct sql_reference *find_obstacle(const struct sql_session *session) {
    size_t count = session->statement->tables.count;
    for (size_t i = 0; i < count; i++) {
        const struct sql_references *children = &named(session, i)->children;
        for (size_t k = 0; k < children->count; k++) {
            if (!is_named(session, children->items[k]->child)) {
                return children->items[k];
            }
        }
    }
    return NULL;
}

/* Finds the first key from *key on whose newest version exists. */
static bool find_live(struct store *store, struct table *table, int64_t *key) {
    store_next(store, table, *key, NULL, key);
    while (*key != INT64_MAX) {
        struct record *record = store_record(store, table, *key);
        bool is_live = !store_newest(store, table, *key, record)->absent;
        store_release(store, table, *key, record);
        if (is_live) {
            return true;
        }
        store_next(store, table, *key + 1, NULL, key);
    }
    return false;
}

static sql_stage delete_next;

/* Ends the TRUNCATE of one table. The extra step creates the conflict with the table's readers at SERIALIZABLE, even
 * if there was no row to delete. */
static enum sql_yield finish_table(struct sql_session *session) {
    struct sql_index *rows = named(session, session->next_use++)->indexes.items[0];
    struct sql_defined undo = {.statement = session->statement,
                               .serial = ++session->server->metadata.serial,
                               .rows = rows,
                               .emptied_before = rows->emptied_at};
    vector_push(&session->defined, undo);
    rows->emptied_at = session->server->store->stamp;
    session->next_index = 0;
    struct step step = {.kind = STEP_LOCK_TABLE, .table = rows->table, .operand = TABLE_AX};
    return sql_send_part(session, step, (struct part){.truncates = true}, delete_next);
}

static enum sql_yield delete_next(struct sql_session *session) {
    if (session->next_use == session->statement->tables.count) {
        return sql_succeed(session);
    }

    const struct sql_relation *relation = named(session, session->next_use);
    for (; session->next_index < relation->indexes.count; session->next_index++) {
        struct table *table = relation->indexes.items[session->next_index]->table;
        if (find_live(session->server->store, table, &session->next_key)) {
            int64_t key = session->next_key++;
            return sql_send_part(session, (struct step){.kind = STEP_DELETE, .table = table, .first = key, .last = key},
                                 (struct part){.latest = true, .truncates = true}, delete_next);
        }
        session->next_key = STORE_KEY_BEFORE_ROWS;
    }
    return finish_table(session);
}

enum sql_yield sql_truncate(struct sql_session *session) {
    const struct sql_reference *obstacle = find_obstacle(session);
    if (obstacle != NULL) {
        text_add(&session->result.detail, "Table \"%s\" references \"%s\".", obstacle->child->name,
                 obstacle->parent->name);
        return sql_raise(session, "0A000", "cannot truncate a table referenced in a foreign key constraint");
    }
    session->next_use = 0;
    session->next_index = 0;
    session->next_key = STORE_KEY_BEFORE_ROWS;
    return delete_next(session);
}

/* ---- In the set-up ---- */

struct sql_truncation {
    struct sql_server *server;
    const struct sql_statement *statement;
    VECTOR(const struct sql_relation *) visited;
};

static void restart_counters(const struct sql_truncation *truncation, const struct sql_relation *relation) {
    for (size_t i = 0; i < relation->columns.count; i++) {
        struct sql_sequence *sequence = relation->columns.items[i].sequence;
        if (sequence == NULL) {
            continue;
        }

        if (sql_is_innodb(truncation->server->script->values.dialect)) {
            sequence->next = 1;
        } else if (truncation->statement->restarts && sequence->next != sequence->start) {
            /* PostgreSQL restarts only a sequence that the column owns, and the schema does not record owners. */
            sql_refuse_unmodelled(
                truncation->server->mistake, truncation->statement->place,
                "ccsim does not model RESTART IDENTITY after a sequence of %s has moved. Use setval()", relation->name);
        }
    }
}

static void truncate_empty(struct sql_truncation *truncation, const struct sql_relation *relation) {
    for (size_t i = 0; i < truncation->visited.count; i++) {
        if (truncation->visited.items[i] == relation) {
            return;
        }
    }
    vector_push(&truncation->visited, relation);

    const struct table *table = relation->indexes.items[0]->table;
    if (table != NULL && table->committed_rows > 0) {
        sql_refuse_unmodelled(truncation->server->mistake, truncation->statement->place,
                              "in the set-up, ccsim truncates only empty tables. Use DELETE for the rows of %s",
                              relation->name);
    }
    restart_counters(truncation, relation);
    for (size_t i = 0; i < relation->children.count && truncation->statement->cascades; i++) {
        truncate_empty(truncation, relation->children.items[i]->child);
    }
}

void sql_truncate_in_set_up(struct sql_server *server, const struct sql_statement *statement) {
    struct sql_truncation truncation = {.server = server, .statement = statement};
    for (size_t i = 0; i < statement->tables.count; i++) {
        const struct sql_table_lock *table = &statement->tables.items[i];
        const struct sql_relation *relation = sql_relation_find(server->schema, table->schema, table->name);
        if (relation != NULL) {
            truncate_empty(&truncation, relation);
        }
    }
    vector_free(&truncation.visited);
}

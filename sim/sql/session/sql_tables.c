/* sql_tables.c - the locks that statements take on whole tables, and the statements that change tables.
 *
 * PostgreSQL's table locks are steps for the engine, because they share its search for deadlocks with the row locks.
 * MySQL and MariaDB keep theirs above the engine (sql_mysql_locks.c). SQLite locks the whole database.
 *
 * DDL in PostgreSQL takes the transaction's snapshot, locks its table, and then locks the parents of new foreign
 * keys. Only then does it reveal its change. All sessions share one schema, so these locks are all that keeps other
 * sessions from using an uncommitted column. The rows are validated last, against the revealed foreign keys. */
#include "sim/sql/data/sql_definition.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/session/sql_mysql_locks.h"

static enum sql_yield lock(struct sql_session *session, const struct sql_relation *relation, enum table_mode mode,
                           sql_stage *then) {
    struct table *table = relation != NULL ? relation->indexes.items[0]->table : NULL;
    if (table == NULL) {
        return sql_then(session, then);
    }

    struct step step = {.kind = STEP_LOCK_TABLE, .table = table, .operand = mode};
    return sql_send_part(session, step, (struct part){.impatient = session->statement->nowait}, then);
}

/* ---- Queries ---- */

static bool breaks_read_only(const struct sql_session *session) {
    if (!session->transaction.traits.read_only) {
        return false;
    }

    bool may_share = sql_is_innodb(sql_dialect_of(session));
    for (size_t i = 0; i < session->uses.count; i++) {
        const struct sql_table_use *use = &session->uses.items[i];
        if (use->mode == TABLE_RX) {
            return true;
        }
        bool is_allowed_lock = may_share && !sql_strength_is_exclusive(use->strength);
        if (use->mode == TABLE_RS && !is_allowed_lock) {
            return true;
        }
    }
    return false;
}

static enum sql_yield begin_query(struct sql_session *session) { return sql_begin(session, sql_query_run); }

enum sql_yield sql_tables_lock(struct sql_session *session) {
    enum sql_dialect dialect = sql_dialect_of(session);
    /* This stage runs again after each lock, until all tables of the query are locked. */
    if (dialect == SQL_POSTGRES && session->next_use < session->uses.count) {
        struct sql_table_use *use = &session->uses.items[session->next_use++];
        return lock(session, sql_use_relation(session, use), use->mode, sql_tables_lock);
    }

    if (breaks_read_only(session)) {
        return sql_raise_for(session, REASON_READ_ONLY);
    }
    /* PRAGMA user_version uses no table, but reads the header of SQLite's file. */
    bool reads_no_data = session->uses.count == 0 && !session->statement->reads_header;
    if (reads_no_data) {
        return sql_query_run(session);
    }

    session->transaction.has_queried = true;
    if (dialect == SQL_SQLITE) { /* a change takes the write lock even if it finds no row */
        return sql_touch(session, sql_query_changes(session->statement->query) ? LOCKING_UPDATE : LOCKING_NONE,
                         sql_query_run);
    }

    /* The metadata locks of two queries never conflict. So they are needed only if the file has DDL, TRUNCATE or
     * LOCK TABLES. */
    if (sql_is_innodb(dialect) && session->server->has_table_commands) {
        return sql_mysql_locks_query(session, begin_query);
    }
    return begin_query(session);
}

/* ---- LOCK TABLE and DDL ---- */

struct sql_relation *sql_tables_find(const struct sql_session *session, const struct sql_table_lock *named) {
    return sql_relation_find(session->server->schema, named->schema, named->name);
}

/* If ccsim does not model PostgreSQL's locks for this statement, returns the words for the message. Otherwise
 * returns NULL. */
static const char *unmodelled_in_postgres(const struct sql_statement *statement) {
    const struct sql_definition *definition = statement->definition;
    if (statement->command != SQL_DEFINE) {
        return statement->command == SQL_UNLOCK_TABLES ? "UNLOCK TABLES" : NULL;
    }
    if (definition->concurrently) {
        return "CREATE INDEX CONCURRENTLY";
    }
    bool is_empty = definition->kind == SQL_ALTER_TABLE && definition->alterations.count == 0;
    return is_empty ? "an ALTER TABLE that changes no column" : NULL;
}

/* The first of the statements that creates the table of `creation`, or NULL. */
static const struct sql_statement *find_creation(const struct sql_statements *statements,
                                                 const struct sql_definition *creation) {
    if (creation->kind != SQL_CREATE_TABLE) {
        return NULL;
    }

    for (size_t i = 0; i < statements->count; i++) {
        const struct sql_definition *other = statements->items[i]->definition;
        if (other == NULL || other->kind != SQL_CREATE_TABLE || !sql_same_name(other->name, creation->name)) {
            continue;
        }
        if (other->schema == NULL || creation->schema == NULL || sql_same_name(other->schema, creation->schema)) {
            return statements->items[i];
        }
    }
    return NULL;
}

struct sql_relation *sql_tables_parent(const struct sql_session *session, size_t number) {
    const struct sql_definition *definition = session->statement->definition;
    const struct sql_constraint *key = &definition->alterations.items[number].constraint;
    bool is_ignored = key->is_inline && sql_dialect_of(session) == SQL_MYSQL;
    bool table_exists = definition->is_optional && find_creation(&session->server->script->setup, definition) != NULL;
    if (key->kind != SQL_FOREIGN_KEY || is_ignored || table_exists) {
        return NULL;
    }
    return sql_relation_find(session->server->schema, key->parent_schema, key->parent);
}

/* In PostgreSQL, the second CREATE TABLE waits for the first at an index of the catalog, which ccsim does not have. */
static void refuse_race(struct sql_server *server, const struct sql_statement *statement) {
    const struct sql_statement *first = find_creation(&server->script->steps, statement->definition);
    if (first != NULL && first->session != statement->session &&
        find_creation(&server->script->setup, statement->definition) == NULL) {
        sql_refuse_unmodelled(
            server->mistake, statement->place,
            "ccsim does not model CREATE TABLE %s in two sessions. If they overlap, the second waits for the "
            "first and then fails with 23505, even with IF NOT EXISTS",
            statement->definition->name);
    }
}

/* Like unmodelled_in_postgres, for any product. */
static const char *unmodelled_in(enum sql_dialect dialect, const struct sql_statement *statement) {
    if (dialect == SQL_POSTGRES) {
        return unmodelled_in_postgres(statement);
    }
    if (sql_is_innodb(dialect)) {
        return NULL;
    }

    if (statement->command == SQL_DEFINE) {
        return dialect == SQL_SQLITE ? NULL : "DDL";
    }
    return statement->command == SQL_TRUNCATE ? "TRUNCATE" : "LOCK TABLE";
}

void sql_tables_check(struct sql_server *server, const struct sql_statement *statement) {
    enum sql_dialect dialect = server->script->values.dialect;
    if (dialect == SQL_POSTGRES && statement->command == SQL_DEFINE) {
        refuse_race(server, statement);
    }

    if (statement->restarts || statement->cascades) {
        sql_refuse_unmodelled(server->mistake, statement->place,
                              "ccsim does not model TRUNCATE with RESTART IDENTITY or CASCADE outside the set-up");
    }
    const char *refused = unmodelled_in(dialect, statement);
    if (refused != NULL) {
        sql_refuse_unmodelled(server->mistake, statement->place,
                              "ccsim does not model %s among the steps for this algorithm", refused);
    }

    if (statement->command == SQL_DEFINE) {
        return;
    }
    for (size_t i = 0; i < statement->tables.count; i++) {
        const struct sql_table_lock *named = &statement->tables.items[i];
        if (sql_relation_find(server->schema, named->schema, named->name) == NULL) {
            sql_refuse(server->mistake, named->place, "the file creates no table %s", named->name);
        }
    }
}

static enum sql_yield lock_named(struct sql_session *session) {
    const struct sql_statement *statement = session->statement;
    bool truncates = statement->command == SQL_TRUNCATE;
    if (session->next_use == statement->tables.count) {
        if (truncates) {
            return sql_truncate(session);
        }
        return sql_succeed(session);
    }
    const struct sql_table_lock *named = &statement->tables.items[session->next_use++];
    return lock(session, sql_tables_find(session, named), truncates ? TABLE_AX : named->mode, lock_named);
}

static enum sql_yield define(struct sql_session *session) {
    struct sql_defined undo = {.statement = session->statement, .serial = ++session->server->metadata.serial};
    sql_server_reveal(session->server, session->statement, session->server->store->stamp);
    vector_push(&session->defined, undo);
    session->next_use = 0;
    if (session->statement->definition->kind == SQL_ALTER_TABLE) {
        return sql_validate(session);
    }
    return sql_succeed(session);
}

/* New foreign keys lock their parents. */
static enum sql_yield lock_parents(struct sql_session *session) {
    const struct sql_definition *definition = session->statement->definition;
    while (session->next_use < definition->alterations.count) {
        const struct sql_relation *parent = sql_tables_parent(session, session->next_use++);
        if (parent != NULL) {
            return lock(session, parent, TABLE_SRX, lock_parents);
        }
    }
    return define(session);
}

/* PostgreSQL takes the strongest mode that any alteration needs. */
static enum table_mode mode_of(const struct sql_definition *definition) {
    if (definition->kind == SQL_CREATE_INDEX) {
        return TABLE_S;
    }

    enum table_mode strongest = TABLE_SUX;
    for (size_t i = 0; i < definition->alterations.count; i++) {
        const struct sql_alteration *alteration = &definition->alterations.items[i];
        if (alteration->kind == SQL_VALIDATE_CONSTRAINT) {
            continue;
        }
        if (alteration->constraint.kind != SQL_FOREIGN_KEY) {
            return TABLE_AX;
        }
        strongest = TABLE_SRX;
    }
    return strongest;
}

static enum sql_yield change_table(struct sql_session *session) {
    static const char *const names[SQL_RESTART_SEQUENCE + 1] = {[SQL_CREATE_TABLE] = "CREATE TABLE",
                                                                [SQL_ALTER_TABLE] = "ALTER TABLE",
                                                                [SQL_CREATE_INDEX] = "CREATE INDEX",
                                                                [SQL_CREATE_SEQUENCE] = "CREATE SEQUENCE"};
    const struct sql_definition *definition = session->statement->definition;
    if (session->transaction.traits.read_only) {
        return sql_raise(session, "25006", "cannot execute %s in a read-only transaction",
                         definition == NULL ? "TRUNCATE TABLE" : names[definition->kind]);
    }

    if (definition == NULL) {
        return lock_named(session);
    }
    return lock(session, sql_define_target(session->server->schema, session->statement), mode_of(definition),
                lock_parents);
}

enum sql_yield sql_tables_command(struct sql_session *session) {
    struct sql_transaction *transaction = &session->transaction;
    if (sql_is_innodb(sql_dialect_of(session))) {
        return sql_mysql_locks_command(session);
    }

    session->next_use = 0;
    sql_transaction_enter(session);
    if (sql_dialect_of(session) == SQL_SQLITE) {
        return sql_lock_database(session, (struct part){.defines = true}, define);
    }
    if (session->statement->command != SQL_LOCK_TABLES) { /* DDL and TRUNCATE take the snapshot, as a query does */
        bool takes_snapshot = !transaction->has_queried && transaction->traits.level > LEVEL_RC;
        transaction->has_queried = true;
        if (takes_snapshot) {
            return sql_touch(session, LOCKING_NONE, change_table);
        }
        return change_table(session);
    }

    /* has_sequel says that another statement follows in the same message. Such statements form a block too. */
    if (!transaction->in_block && !session->has_sequel) {
        return sql_raise(session, "25P01", "LOCK TABLE can only be used in transaction blocks");
    }
    return lock_named(session);
}

void sql_tables_return(struct sql_session *session, size_t mark) {
    sql_mysql_locks_return(session, mark);
    while (session->defined.count > 0 && session->defined.items[session->defined.count - 1].serial > mark) {
        struct sql_defined undo = session->defined.items[--session->defined.count];
        if (undo.rows != NULL) {
            undo.rows->emptied_at = undo.emptied_before;
        } else {
            sql_server_hide(session->server, undo.statement);
        }
    }
}

void sql_tables_end(struct sql_session *session, bool committed) {
    if (!committed) {
        sql_tables_return(session, 0);
    }
    session->defined.count = 0;
    sql_mysql_locks_end(session);
}

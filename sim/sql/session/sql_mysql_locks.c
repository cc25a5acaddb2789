/* sql_mysql_locks.c - takes the metadata locks of a statement in MySQL and MariaDB (sql_mysql_locks.h).
 *
 * A statement first lists the locks that it wants, and then acquires them one by one. It keeps the earlier locks
 * while it waits for a later one, so the order of the list decides which deadlocks can occur.
 *
 * DDL, TRUNCATE and LOCK TABLES commit the open transaction before they ask for any lock. ALTER TABLE starts with a
 * lock that still admits queries, and needs the exclusive lock to finish. If it adds an index, it also takes and
 * releases the exclusive lock before the build. So it can wait twice for other transactions, and new queries queue
 * behind it both times. */
#include "sim/sql/session/sql_mysql_locks.h"

#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/sort.h"
#include "sim/sql/data/sql_definition.h"
#include "sim/sql/define/sql_define.h"

static struct sql_metadata *metadata_of(const struct sql_session *session) { return &session->server->metadata; }
static bool is_mysql(const struct sql_session *session) { return sql_dialect_of(session) == SQL_MYSQL; }

/* ---- Acquiring a list of locks ---- */

static void want(struct sql_session *session, const struct sql_relation *relation, enum sql_metadata_mode mode) {
    struct sql_ticket ticket = {.session = session,
                                .statement = session->statement,
                                .relation = relation,
                                .mode = mode,
                                .lasts = session->statement->command == SQL_LOCK_TABLES};
    vector_push(&session->mysql_locks.wanted, ticket);
}

static void release_new(struct sql_session *session) {
    sql_metadata_release(metadata_of(session), session, session->mysql_locks.first_serial, SIZE_MAX, /*all=*/true);
}

static enum sql_yield acquire_next(struct sql_session *session);

/* Handles a request that has become the victim of a deadlock. If the session held no lock before this statement and
 * asks for a weak mode, it acquires its list again from the start. Otherwise the statement fails. */
static enum sql_yield handle_victim(struct sql_session *session, struct sql_ticket request) {
    release_new(session);
    bool is_get_lock = request.relation == NULL;
    if (is_get_lock) {
        if (is_mysql(session)) {
            return sql_raise(session, "3058",
                             "Deadlock found when trying to get user-level lock; try "
                             "rolling back transaction/releasing locks and restarting "
                             "lock acquisition.");
        }
        return sql_raise_for(session, REASON_DEADLOCK);
    }

    bool is_weak = sql_metadata_is_for_query(request.mode) || request.mode == SQL_METADATA_LOCK_READ;
    /* Three sessions can back off and collide again for ever. On a server, random timing ends that. Here, the
     * statement fails with a deadlock after this many losses. */
    enum { LOSSES_MAX = 300 };
    bool holds_nothing = sql_metadata_newest(metadata_of(session), session) == NULL;
    if (is_weak && holds_nothing && session->mysql_locks.losses < LOSSES_MAX) {
        session->mysql_locks.next = 0;
        return sql_then(session, acquire_next);
    }

    session->result.failure = (struct sql_failure){.kind = SQL_FAILS_IN_ENGINE, .reason = REASON_DEADLOCK};
    session->result.rolls_back = session->transaction.in_block;
    sql_errors_describe(session);
    return sql_end_by_rollback(session, sql_done);
}

static enum sql_yield take_state(struct sql_session *session, enum sql_ticket_state state) {
    CHECK(session->mysql_locks.next < session->mysql_locks.wanted.count);
    struct sql_ticket request = session->mysql_locks.wanted.items[session->mysql_locks.next++];
    if (state == SQL_TICKET_VICTIM) {
        return handle_victim(session, request);
    }
    if (state == SQL_TICKET_EXPIRED) {
        release_new(session);
        if (request.relation == NULL) {
            return sql_answer(session, 0);
        }
        return sql_raise_for(session, session->mysql_locks.may_wait ? REASON_TIMEOUT : REASON_NOWAIT);
    }
    return sql_then(session, acquire_next);
}

/* MariaDB's ALTER reports a timeout if a child table was truncated while it waited for the child's definition. */
static enum sql_yield after_wait(struct sql_session *session) {
    const struct sql_ticket *ticket = sql_metadata_newest(metadata_of(session), session);
    bool is_outdated = ticket->mode == SQL_METADATA_DEFINITION && ticket->state == SQL_TICKET_GRANTED &&
                       ticket->relation->indexes.items[0]->built_at > session->mysql_locks.waits_since;
    return take_state(session, is_outdated ? SQL_TICKET_EXPIRED : ticket->state);
}

static enum sql_yield acquire_next(struct sql_session *session) {
    struct sql_mysql_locks *mysql_locks = &session->mysql_locks;
    if (mysql_locks->next == mysql_locks->wanted.count) {
        mysql_locks->wanted.count = 0;
        return sql_then(session, mysql_locks->then);
    }

    enum sql_ticket_state state =
        sql_metadata_request(metadata_of(session), mysql_locks->wanted.items[mysql_locks->next], mysql_locks->may_wait);
    session->stage = after_wait;
    mysql_locks->waits_since = session->server->store->stamp;
    if (state == SQL_TICKET_WAITS) {
        return SQL_YIELD_WAIT;
    }
    return take_state(session, state);
}

/* Starts a new list. */
static void begin_wanted_list(struct sql_session *session) {
    struct sql_mysql_locks *mysql_locks = &session->mysql_locks;
    mysql_locks->wanted.count = 0;
    mysql_locks->first_serial = metadata_of(session)->serial + 1;
    mysql_locks->timeout_ns = session->settings.metadata_timeout_ns;
    mysql_locks->may_wait = mysql_locks->timeout_ns > 0 && !session->statement->nowait;
}

static enum sql_yield acquire(struct sql_session *session, sql_stage *then) {
    session->mysql_locks.next = 0;
    session->mysql_locks.then = then;
    return acquire_next(session);
}

/* ---- Foreign keys ---- */

struct sql_effects {
    bool inserts, updates, deletes;
};

static bool cascades(const struct sql_reference *reference, struct sql_effects effects) {
    return (effects.updates && sql_action_cascades(reference->on_update)) ||
           (effects.deletes && sql_action_cascades(reference->on_delete));
}

/* Adds to the list the parents and children that a change reads or writes because of foreign keys. */
static void want_neighbours(struct sql_session *session, const struct sql_relation *relation,
                            struct sql_effects effects, enum sql_metadata_mode read, enum sql_metadata_mode write) {
    if (is_mysql(session) && (effects.inserts || effects.updates)) {
        for (size_t i = 0; i < relation->parents.count; i++) {
            want(session, relation->parents.items[i]->parent, read);
        }
    }

    if (is_mysql(session) && !effects.updates && !effects.deletes) {
        return;
    }
    for (size_t i = 0; i < relation->children.count; i++) {
        const struct sql_reference *reference = relation->children.items[i];
        want(session, reference->child, cascades(reference, effects) ? write : read);
    }
}

/* ---- Queries ---- */

/* A lock that the session holds on the table through LOCK TABLES, or NULL. If `relation` is NULL, any table will do.
 * All such locks come from one statement, because each LOCK TABLES releases the locks of the one before it. */
static const struct sql_ticket *held_table_lock(const struct sql_session *session,
                                                const struct sql_relation *relation) {
    const struct sql_metadata *metadata = metadata_of(session);
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *ticket = &metadata->tickets.items[i];
        bool fits = ticket->relation != NULL && (relation == NULL || ticket->relation == relation);
        if (ticket->session == session && ticket->lasts && fits) {
            return ticket;
        }
    }
    return NULL;
}

static inline bool has_locked_tables(const struct sql_session *session) {
    return held_table_lock(session, NULL) != NULL;
}

/* In place of a mode: LOCK TABLES does not name the table. */
#define NOT_NAMED TABLE_MODES

/* The strongest mode in which LOCK TABLES names the table, or NOT_NAMED. */
static enum table_mode named_mode(const struct sql_session *session, const struct sql_ticket *lock) {
    if (lock == NULL) {
        return NOT_NAMED;
    }

    enum table_mode mode = NOT_NAMED;
    for (size_t i = 0; i < lock->statement->tables.count; i++) {
        const struct sql_table_lock *named = &lock->statement->tables.items[i];
        if (sql_tables_find(session, named) == lock->relation && mode != TABLE_AX) {
            mode = named->mode;
        }
    }
    return mode;
}

bool sql_mysql_locks_is_write_locked(const void *session, const struct sql_relation *relation) {
    return named_mode(session, held_table_lock(session, relation)) == TABLE_AX;
}

const struct sql_statement *sql_mysql_locks_locker(const struct sql_session *session) {
    const struct sql_ticket *lock = held_table_lock(session, NULL);
    return lock != NULL ? lock->statement : NULL;
}

/* The mode in which LOCK TABLES names the table under the alias of the use, or NOT_NAMED. */
static enum table_mode alias_mode(const struct sql_session *session, struct sql_table_use *use) {
    const struct sql_statement *locker = sql_mysql_locks_locker(session);
    for (size_t i = 0; i < locker->tables.count; i++) {
        const struct sql_table_lock *named = &locker->tables.items[i];
        const char *alias = named->alias != NULL ? named->alias : named->name;
        if (sql_same_name(alias, use->source->alias) &&
            sql_tables_find(session, named) == sql_use_relation(session, use)) {
            return named->mode;
        }
    }
    return NOT_NAMED;
}

static enum sql_yield fail_read_locked(struct sql_session *session, const char *name) {
    return sql_raise(session, "1099", "Table '%s' was locked with a READ lock and can't be updated", name);
}

static inline bool needs_write_lock(const struct sql_table_use *use) {
    return use->mode == TABLE_RX || use->strength == SQL_FOR_UPDATE;
}

static bool repeats_alias(const struct sql_uses *uses, size_t position) {
    for (size_t i = 0; i < position; i++) {
        if (sql_same_name(uses->items[i].source->alias, uses->items[position].source->alias)) {
            return true;
        }
    }
    return false;
}

/* Under LOCK TABLES a session takes no further lock, so it must hold all that it wants. The statement itself
 * names the first `named_count` wanted tables. Foreign keys lead to the others. */
static enum sql_yield check_locked_tables(struct sql_session *session, size_t named_count, sql_stage *then) {
    const struct sql_ticket *wanted = session->mysql_locks.wanted.items;
    for (size_t i = 0; i < session->mysql_locks.wanted.count; i++) {
        const struct sql_ticket *lock = held_table_lock(session, wanted[i].relation);
        bool is_missing = lock == NULL;
        if (i < named_count) {
            /* LOCK TABLES must have named this table too. A lock that it took for a foreign key is not enough. */
            is_missing = named_mode(session, lock) == NOT_NAMED;
        }
        bool is_engine_lock = wanted[i].mode == SQL_METADATA_SOME_ROWS || wanted[i].mode == SQL_METADATA_ALL_ROWS;
        if (is_missing && !is_engine_lock) {
            return sql_raise(session, "1100", "Table '%s' was not locked with LOCK TABLES", wanted[i].relation->name);
        }
    }

    for (size_t i = 0; i < session->uses.count; i++) { /* a lock covers one use of its table, under its alias */
        struct sql_table_use *use = &session->uses.items[i];
        enum table_mode mode = alias_mode(session, use);
        if (mode == NOT_NAMED || repeats_alias(&session->uses, i)) {
            return sql_raise(session, "1100", "Table '%s' was not locked with LOCK TABLES", use->source->alias);
        }
        if (mode == TABLE_S && needs_write_lock(use)) {
            return fail_read_locked(session, use->source->alias);
        }
    }

    /* A table that is locked only for READ cannot be changed. */
    for (size_t i = 0; i < named_count; i++) {
        if (wanted[i].mode != SQL_METADATA_READ &&
            named_mode(session, held_table_lock(session, wanted[i].relation)) == TABLE_S) {
            return fail_read_locked(session, wanted[i].relation->name);
        }
    }
    return sql_then(session, then);
}

static bool locks_rows(const struct sql_session *session, const struct sql_table_use *use) {
    const struct sql_transaction *transaction = &session->transaction;
    const struct sql_query *query = session->statement->query;
    if (use->mode != TABLE_AS || sql_query_changes(query) || query->is_of_command) {
        return true;
    }
    return transaction->in_block && transaction->traits.level == LEVEL_SER;
}

/* Adds the tables that the query names to the list. Returns the table that it changes, or NULL. */
static inline const struct sql_relation *want_uses(struct sql_session *session) {
    const struct sql_relation *target = NULL;
    for (size_t i = 0; i < session->uses.count; i++) {
        struct sql_table_use *use = &session->uses.items[i];
        const struct sql_relation *relation = sql_use_relation(session, use);
        if (relation != NULL) {
            want(session, relation, needs_write_lock(use) ? SQL_METADATA_WRITE : SQL_METADATA_READ);
        }

        if (use->mode == TABLE_RX) {
            target = relation;
        }
        if (!is_mysql(session) && use->patience == SQL_NOWAIT) {
            session->mysql_locks.may_wait = false;
        }
        session->mysql_locks.has_row_locks |= locks_rows(session, use);
    }
    return target;
}

enum sql_yield sql_mysql_locks_query(struct sql_session *session, sql_stage *then) {
    begin_wanted_list(session);
    const struct sql_relation *target = want_uses(session);
    size_t named_count = session->mysql_locks.wanted.count;

    const struct sql_query *query = session->statement->query;
    struct sql_effects effects = {.inserts = query->verb == SQL_INSERT,
                                  .updates = query->verb == SQL_UPDATE || query->conflict == SQL_CONFLICT_UPDATES,
                                  .deletes = query->verb == SQL_DELETE || query->conflict == SQL_CONFLICT_REPLACES};
    if (target != NULL) {
        want_neighbours(session, target, effects, SQL_METADATA_READ, SQL_METADATA_WRITE);
    }

    /* SOME_ROWS stands for InnoDB's intention lock on a table. Only MariaDB needs it, because only its ALTER waits
     * for such locks. The first `named_count` wanted tickets have the order of session->uses. */
    if (!is_mysql(session)) {
        for (size_t i = 0; i < named_count; i++) {
            if (locks_rows(session, &session->uses.items[i])) {
                want(session, session->mysql_locks.wanted.items[i].relation, SQL_METADATA_SOME_ROWS);
            }
        }
        if (effects.deletes && target != NULL) {
            want_neighbours(session, target, effects, /*read=*/SQL_METADATA_SOME_ROWS,
                            /*write=*/SQL_METADATA_SOME_ROWS);
        }
    }

    if (has_locked_tables(session)) {
        return check_locked_tables(session, named_count, then);
    }
    return acquire(session, then);
}

void sql_mysql_locks_return(struct sql_session *session, size_t mark) {
    session->mysql_locks.has_row_locks &= session->is_open;
    if (!session->mysql_locks.has_row_locks) {
        sql_metadata_release(metadata_of(session), session, mark + 1, SIZE_MAX, /*all=*/false);
    }
}

void sql_mysql_locks_end(struct sql_session *session) {
    session->mysql_locks.has_row_locks = false;
    sql_metadata_release(metadata_of(session), session, 0, SIZE_MAX, /*all=*/false);
}

/* ---- LOCK TABLES ---- */

void sql_mysql_locks_unlock(struct sql_session *session) {
    const struct sql_statement *statement = sql_mysql_locks_locker(session);
    struct sql_metadata *metadata = metadata_of(session);
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        struct sql_ticket *ticket = &metadata->tickets.items[i];
        if (ticket->session == session && ticket->statement == statement) {
            ticket->lasts = false;
        }
    }
    sql_mysql_locks_end(session);
}

static enum sql_yield unlock_tables(struct sql_session *session) {
    sql_mysql_locks_unlock(session);
    return sql_done(session);
}

/* Tables for writing come first, and then the order of the names decides. */
static int by_mode_and_name(const void *left, const void *right) {
    const struct sql_ticket *a = left, *b = right;
    if (a->mode != b->mode) {
        return b->mode == SQL_METADATA_LOCK_WRITE ? 1 : -1;
    }
    return strcmp(a->relation->name, b->relation->name);
}

/* MariaDB first takes a plain lock for READ, and upgrades it last. */
static enum sql_yield lock_tables(struct sql_session *session) {
    const struct sql_statement *statement = session->statement;
    struct sql_mysql_locks *mysql_locks = &session->mysql_locks;
    bool mysql = is_mysql(session);
    enum sql_metadata_mode read_mode = mysql ? SQL_METADATA_LOCK_READ : SQL_METADATA_READ;
    enum sql_metadata_mode cascade_mode = mysql ? SQL_METADATA_LOCK_WRITE : SQL_METADATA_WRITE;
    sql_mysql_locks_unlock(session); /* each LOCK TABLES ends the one before it */
    begin_wanted_list(session);

    for (size_t i = 0; i < statement->tables.count; i++) {
        const struct sql_table_lock *named = &statement->tables.items[i];
        want(session, sql_tables_find(session, named), named->mode == TABLE_S ? read_mode : SQL_METADATA_LOCK_WRITE);
    }
    sort_stable(mysql_locks->wanted.items, mysql_locks->wanted.count, sizeof *mysql_locks->wanted.items,
                by_mode_and_name);

    for (size_t i = 0; i < statement->tables.count; i++) {
        /* Copy the ticket, because the calls below append to the list, which may move it. */
        struct sql_ticket named = mysql_locks->wanted.items[i];
        if (named.mode == SQL_METADATA_LOCK_WRITE) {
            struct sql_effects any_change = {.inserts = true, .updates = true, .deletes = true};
            want_neighbours(session, named.relation, any_change, read_mode, cascade_mode);
        } else if (!mysql) {
            want(session, named.relation, SQL_METADATA_LOCK_READ);
        }
    }
    return acquire(session, sql_done);
}

/* ---- DDL and TRUNCATE ---- */

static struct sql_relation *target_of(const struct sql_session *session) {
    const struct sql_statement *statement = session->statement;
    const struct sql_table_lock *named = statement->tables.items;
    if (statement->command == SQL_TRUNCATE) {
        return sql_tables_find(session, named);
    }
    return sql_define_target(session->server->schema, statement);
}

/* Marks all indexes of the table as built now, so that older snapshots can no longer use the table. */
static void rebuild(struct sql_session *session, const struct sql_relation *relation) {
    for (size_t i = 0; i < relation->indexes.count; i++) {
        relation->indexes.items[i]->built_at = session->server->store->stamp;
    }
}

/* DDL counts as a commit, so that snapshots can be older than it. */
static enum sql_yield define(struct sql_session *session) {
    const struct sql_relation *relation = target_of(session);
    size_t columns = relation != NULL ? relation->shown.count : 0;
    sql_server_reveal(session->server, session->statement, ++session->server->store->stamp);
    if (relation != NULL && relation->shown.count > columns && is_mysql(session)) {
        rebuild(session, relation);
    }
    return sql_end_by_commit(session, sql_done);
}

/* A session can use MODIFY only to change the default or the position of a column. */
static bool changes_only_defaults(const struct sql_definition *definition) {
    for (size_t i = 0; i < definition->alterations.count; i++) {
        const struct sql_alteration *alteration = &definition->alterations.items[i];
        bool stays = !alteration->column.first && alteration->column.after == NULL;
        bool sets_default = alteration->kind == SQL_SET_DEFAULT || (alteration->kind == SQL_MODIFY_COLUMN && stays);
        if (!sets_default) {
            return false;
        }
    }
    return definition->alterations.count > 0;
}

static enum sql_yield finish_alter(struct sql_session *session) {
    const struct sql_relation *relation = target_of(session);
    want(session, relation, SQL_METADATA_EXCLUSIVE);
    /* MariaDB changes a default without InnoDB, which would lock the children. */
    if (!is_mysql(session) && changes_only_defaults(session->statement->definition)) {
        return acquire(session, define);
    }

    for (size_t i = 0; i < relation->children.count; i++) {
        const struct sql_relation *child = relation->children.items[i]->child;
        if (is_mysql(session)) {
            want(session, child, SQL_METADATA_EXCLUSIVE);
        } else {
            want(session, child, SQL_METADATA_DEFINITION);
            want(session, child, SQL_METADATA_ALL_ROWS);
        }
    }
    return acquire(session, define);
}

static enum sql_yield build(struct sql_session *session) {
    return sql_sleep(session, session->mysql_locks.build_ns, finish_alter);
}

/* Releases the exclusive lock, so that other sessions may use the table during the build. */
static enum sql_yield build_in_place(struct sql_session *session) {
    CHECK(sql_metadata_newest(metadata_of(session), session)->mode == SQL_METADATA_EXCLUSIVE);
    size_t serial = sql_metadata_newest(metadata_of(session), session)->serial;
    sql_metadata_release(metadata_of(session), session, serial, serial, /*all=*/false);
    return build(session);
}

/* The relation gets new tables, because deleted records would still bound gaps. */
static enum sql_yield after_truncate(struct sql_session *session) {
    const struct sql_relation *relation = target_of(session);
    struct store *store = session->server->store;
    if ((size_t)store->table_count + relation->indexes.count > STORE_TABLES_MAX) {
        sql_refuse_unmodelled(session->server->mistake, session->statement->place,
                              "each TRUNCATE makes the table and its indexes anew, and a play has at most %d of them",
                              STORE_TABLES_MAX);
        return sql_done(session);
    }

    for (size_t i = 0; i < relation->indexes.count; i++) {
        struct sql_index *index = relation->indexes.items[i];
        const struct table *old = index->table;
        index->table =
            store_add_table(store, old->name, /*first_key=*/0, /*rows=*/0, /*initial_value=*/0, /*absent=*/true);
        index->table->has_labels = old->has_labels;
        /* The first index holds the rows, and its new table owns those of the other indexes. */
        index->table->owner = i == 0 ? NULL : relation->indexes.items[0]->table;
    }

    store->stamp++; /* makes all existing snapshots older than the new table */
    rebuild(session, relation);
    if (sql_serial_of(relation) >= 0) {
        relation->columns.items[sql_serial_of(relation)].sequence->next = 1;
    }
    return sql_done(session);
}

static enum sql_yield commit_truncate(struct sql_session *session) {
    return sql_end_by_commit(session, after_truncate);
}

static enum sql_yield fail_truncate(struct sql_session *session) {
    return sql_raise(session, "1701", "Cannot truncate a table referenced in a foreign key constraint");
}

static enum sql_yield empty_table(struct sql_session *session) {
    struct sql_relation *relation = target_of(session);
    for (size_t i = 0; i < relation->children.count; i++) {
        if (session->settings.checks_references && relation->children.items[i]->child != relation) {
            return sql_end_by_rollback(session, fail_truncate);
        }
    }
    return sql_query_delete_all(session, relation, commit_truncate);
}

static bool adds_index(const struct sql_definition *definition) {
    bool found = false;
    for (size_t i = 0; i < definition->alterations.count; i++) {
        found |= definition->alterations.items[i].kind == SQL_ADD_CONSTRAINT;
    }
    return found;
}

static void want_new_parents(struct sql_session *session) {
    for (size_t i = 0; i < session->statement->definition->alterations.count; i++) {
        const struct sql_relation *parent = sql_tables_parent(session, i);
        if (parent != NULL) {
            want(session, parent, SQL_METADATA_EXCLUSIVE);
        }
    }
}

static enum sql_yield start_alter(struct sql_session *session, const struct sql_relation *relation) {
    enum sql_build kind = session->mysql_locks.build;
    if (kind == SQL_BUILD_NONE && adds_index(session->statement->definition)) {
        kind = SQL_BUILD_ONLINE;
    }
    if (kind == SQL_BUILD_NONE) {
        return acquire(session, finish_alter);
    }

    if (kind == SQL_BUILD_SHARED || kind == SQL_BUILD_COPY) {
        want(session, relation, SQL_METADATA_NO_WRITE);
    }
    if (kind != SQL_BUILD_COPY) {
        want(session, relation, SQL_METADATA_EXCLUSIVE);
    }
    bool is_in_place = kind == SQL_BUILD_ONLINE || kind == SQL_BUILD_SHARED;
    return acquire(session, is_in_place ? build_in_place : build);
}

/* Acquires the metadata locks for a TRUNCATE or for DDL, and continues with the stage that executes it. */
static enum sql_yield change_table(struct sql_session *session) {
    const struct sql_relation *relation = target_of(session);
    const struct sql_definition *definition = session->statement->definition;
    begin_wanted_list(session);
    if (relation == NULL) { /* in MySQL, a new table changes the definitions of its parents */
        if (is_mysql(session) && definition != NULL) {
            want_new_parents(session);
        }
        return acquire(session, define);
    }

    bool truncates = definition == NULL;
    want(session, relation, truncates ? SQL_METADATA_EXCLUSIVE : SQL_METADATA_ALTER);
    if (has_locked_tables(session)) {
        return check_locked_tables(session, /*named_count=*/1, truncates ? empty_table : define);
    }

    if (truncates) {
        return acquire(session, empty_table);
    }
    return start_alter(session, relation);
}

/* All these statements commit first. */
enum sql_yield sql_mysql_locks_command(struct sql_session *session) {
    const struct sql_statement *statement = session->statement;
    if (statement->command == SQL_UNLOCK_TABLES) {
        if (has_locked_tables(session)) {
            return sql_end_by_commit(session, unlock_tables);
        }
        return sql_done(session);
    }
    return sql_end_by_commit(session, statement->command == SQL_LOCK_TABLES ? lock_tables : change_table);
}

/* ---- Named locks ---- */

static enum sql_yield answer_granted(struct sql_session *session) { return sql_answer(session, 1); }

/* The first argument as the tickets spell it. MySQL ignores the case of a name. */
static int64_t name_of(const struct sql_session *session) {
    const struct sql_metadata *metadata = metadata_of(session);
    struct sql_values *values = sql_values_of(session);
    int64_t name = sql_convert(values, session->machine.arguments[0], (struct sql_type){.kind = SQL_TEXT});
    if (!is_mysql(session) || name == SQL_NULL) {
        return name;
    }

    for (size_t i = 0; i < metadata->tickets.count; i++) {
        const struct sql_ticket *ticket = &metadata->tickets.items[i];
        if (ticket->relation == NULL && sql_same_name(sql_text_of(values, ticket->name), sql_text_of(values, name))) {
            return ticket->name;
        }
    }
    return name;
}

enum sql_yield sql_mysql_locks_get_lock(struct sql_session *session) {
    const int64_t *arguments = session->machine.arguments;
    int timeout_sign = sql_compare(sql_values_of(session), arguments[1], 0);
    if (!sql_is_innodb(sql_dialect_of(session)) || !sql_has_host(session)) {
        sql_refuse_unmodelled(session->server->mistake, session->machine.question->place,
                              "GET_LOCK is modelled only in the sessions of MySQL and MariaDB");
        return sql_done(session);
    }
    if (name_of(session) == SQL_NULL) {
        sql_refuse(session->server->mistake, session->machine.question->place,
                   "GET_LOCK needs a name that is not NULL");
        return sql_done(session);
    }

    begin_wanted_list(session);
    want(session, /*relation=*/NULL, SQL_METADATA_EXCLUSIVE);
    struct sql_ticket *ticket = &session->mysql_locks.wanted.items[0];
    ticket->name = name_of(session);
    ticket->lasts = true;

    /* GET_LOCK(name, seconds) does not wait with 0 seconds, and waits without a limit with a negative number. */
    session->mysql_locks.may_wait = timeout_sign != 0;
    session->mysql_locks.timeout_ns = INT64_MAX;
    if (timeout_sign > 0) {
        session->mysql_locks.timeout_ns = sql_functions_duration_ns(session, arguments[1], /*unit_ns=*/1000000000);
    }
    return acquire(session, answer_granted);
}

enum sql_yield sql_mysql_locks_release_lock(struct sql_session *session) {
    int64_t name = name_of(session);
    struct sql_metadata *metadata = metadata_of(session);
    for (size_t i = 0; i < metadata->tickets.count; i++) {
        struct sql_ticket ticket = metadata->tickets.items[i];
        if (ticket.relation == NULL && ticket.name == name && ticket.state == SQL_TICKET_GRANTED) {
            sql_metadata_release(metadata, session, ticket.serial, ticket.serial, /*all=*/true);
            return sql_answer(session, ticket.session == session);
        }
    }
    return sql_answer(session, SQL_NULL);
}

/* sql_transaction.c - BEGIN, COMMIT, ROLLBACK, SET TRANSACTION and savepoints, as each product runs them.
 *
 *                      PostgreSQL              InnoDB             SQLite      SQL Server    Oracle
 *   BEGIN in a block   a warning               commits first      an error    nests         -
 *   COMMIT outside     a warning               nothing            an error    an error      nothing
 *   SAVEPOINT outside  an error                nothing            begins      an error      begins
 *   SET TRANSACTION    this transaction        the next one       -           the session   begins
 *   an error undoes    back to the savepoint   the statement, unless the engine aborts
 *
 * The client's transaction (session->transaction) and the engine's transaction (session->is_open) differ. The
 * engine's usually begins later, with the first step, so that SET TRANSACTION can still change the level. It may
 * also end earlier: after an error, PostgreSQL releases its locks at once, but the client must still send ROLLBACK.
 *
 * A commit runs the deferred checks of foreign keys first, because they can still wait or fail. It then takes the
 * lock for NOTIFY, and then commits in the engine. The metadata locks are released last, so that waiting DDL sees
 * the committed rows. */
#include "sim/core/base/assertion.h"
#include "sim/sql/session/sql_mysql_locks.h"
#include "sim/sql/session/sql_stage.h"

/* ---- Traits ---- */

static bool has_level(const struct sql_server *server, int level) {
    return level == LEVEL_OWN || (server->levels & 1u << level) != 0;
}

void sql_transaction_check(struct sql_server *server, const struct sql_statement *statement) {
    if (server->refuses_levels && !has_level(server, statement->traits.level)) {
        SCOPED_TEXT(levels);
        level_list_as(server->levels, level_sql_names, &levels);
        sql_refuse(server->mistake, statement->place, "this database has no level %s. Its levels are: %s",
                   level_sql_names[statement->traits.level], text_string(&levels));
    }
}

/* Adds the traits that a statement names (`said`) to `traits`. An unnamed level or access mode stays as it is. */
static void merge(struct sql_session *session, struct sql_traits *traits, struct sql_traits said) {
    if (!has_level(session->server, said.level)) {
        session->result.warning = "the algorithm does not have this level, and runs at its own";
    } else if (said.level != LEVEL_OWN) {
        traits->level = said.level;
    }

    if (said.read_only || said.read_write) {
        traits->read_only = said.read_only;
        traits->read_write = said.read_write;
    }
    traits->deferrable |= said.deferrable;
    traits->snapshot = said.snapshot;
    traits->immediate = said.immediate;
    traits->exclusive = said.exclusive;
}

void sql_transaction_enter(struct sql_session *session) {
    struct sql_transaction *transaction = &session->transaction;
    transaction->in_block |= !session->settings.autocommit;
    if (!transaction->has_traits) {
        transaction->has_traits = true;
        transaction->traits = session->settings.traits;
        transaction->traits.read_only |= session->stays_read_only;
        if (session->has_next_traits) {
            merge(session, &transaction->traits, session->next_traits);
        }
        if (transaction->traits.level == LEVEL_OWN) {
            transaction->traits.level = (int)session->server->level;
        }
    }
    session->result.level = (enum level)transaction->traits.level;
}

void sql_transaction_forget(struct sql_session *session, bool committed) {
    sql_tables_end(session, committed);
    if (session->transaction.has_settings) {
        struct sql_traits traits = session->settings.traits;
        session->settings = committed ? session->transaction.after_commit : session->transaction.after_rollback;
        session->settings.traits.level = traits.level;
    }

    if (session->transaction.has_queried || session->transaction.in_block) {
        session->has_next_traits = false;
    }
    session->transaction = (struct sql_transaction){0};
    session->savepoints.count = 0;
    session->counters.count = 0;
    session->machine.deferred.count = 0;
    session->machine.reads.count = 0;
}

/* ---- The end ---- */

static enum sql_yield leave(struct sql_session *session, bool committed) {
    if (session->transaction.has_queried || session->transaction.in_block) {
        session->stays_read_only = false;
    }
    sql_transaction_forget(session, committed);
    return sql_then(session, session->after_end);
}

static enum sql_yield after_commit(struct sql_session *session) {
    session->result.commits_block |= session->transaction.in_block;
    return leave(session, true);
}

static enum sql_yield after_rollback(struct sql_session *session) { return leave(session, false); }

static enum sql_yield commit(struct sql_session *session) {
    CHECK(session->machine.deferred.count == 0); /* all deferred checks have run */
    if (session->transaction.notifies && sql_dialect_of(session) == SQL_POSTGRES && sql_has_host(session)) {
        session->transaction.notifies = false;
        return sql_advisory_lock_queue(session, commit);
    }
    if (session->is_open) {
        return sql_send(session, (struct step){.kind = STEP_COMMIT}, after_commit);
    }
    return after_commit(session);
}

static enum sql_yield roll_back(struct sql_session *session, sql_stage *then) {
    sql_functions_restore_counters(session, 0);
    if (session->is_open) {
        return sql_send(session, (struct step){.kind = STEP_ROLLBACK}, then);
    }
    return sql_then(session, then);
}

enum sql_yield sql_end_by_rollback(struct sql_session *session, sql_stage *then) {
    session->after_end = then;
    return roll_back(session, after_rollback);
}

enum sql_yield sql_end_by_commit(struct sql_session *session, sql_stage *then) {
    session->after_end = then;
    if (session->machine.deferred.count == 0) {
        return commit(session);
    }

    /* Only in SQLite does a transaction survive the failure of its COMMIT. */
    if (sql_dialect_of(session) != SQL_SQLITE) {
        session->transaction.in_block = false;
    }
    return sql_query_run_deferred(session, commit);
}

static enum sql_yield end_block(struct sql_session *session) {
    struct sql_transaction *transaction = &session->transaction;
    bool commits = session->statement->command == SQL_COMMIT;
    enum sql_dialect dialect = sql_dialect_of(session);
    /* Even outside a block, the statement drops the traits that MySQL has kept for the next transaction. */
    session->stays_read_only = false;
    session->has_next_traits = false;

    if (!transaction->in_block && dialect == SQL_SQLITE) {
        return sql_raise(session, "SQLITE_ERROR", "cannot %s - no transaction is active",
                         commits ? "commit" : "rollback");
    }
    if (!transaction->in_block && dialect == SQL_SQLSERVER) {
        const char *code = commits ? "3902" : "3903";
        return sql_raise(session, code, "The %s TRANSACTION request has no corresponding BEGIN TRANSACTION.",
                         commits ? "COMMIT" : "ROLLBACK");
    }
    if (!transaction->in_block && sql_is_like_postgres(session)) {
        session->result.warning = "there is no transaction in progress";
    }

    /* SQL Server counts nested BEGINs, and only the outermost COMMIT commits. */
    bool is_nested = transaction->depth > 0;
    if (commits && is_nested) {
        transaction->depth--;
        return sql_done(session);
    }
    /* The COMMIT of a failed transaction becomes a rollback, and the result says so. */
    session->result.rolls_back = commits && transaction->has_failed;
    if (commits && !transaction->has_failed) {
        return sql_end_by_commit(session, sql_done);
    }
    return sql_end_by_rollback(session, sql_done);
}

/* ---- Savepoints ---- */

static struct sql_savepoint *last_savepoint(const struct sql_session *session) {
    CHECK(session->savepoints.count > 0);
    return &session->savepoints.items[session->savepoints.count - 1];
}

/* Returns the number of savepoints up to the latest one with the statement's name, or 0. */
static size_t find_savepoint(const struct sql_session *session) {
    size_t count = session->savepoints.count;
    while (count > 0 && !sql_same_name(session->savepoints.items[count - 1].name, session->statement->name)) {
        count--;
    }
    return count;
}

/* Returns one of the walker's few numbers for savepoints. If all are in use, it takes that of the oldest savepoint. */
static int take_slot(struct sql_session *session) {
    unsigned used = 0;
    struct sql_savepoint *oldest = NULL;
    for (size_t i = session->savepoints.count; i-- > 0;) {
        if (session->savepoints.items[i].slot >= 0) {
            oldest = &session->savepoints.items[i];
            used |= 1u << oldest->slot;
        }
    }

    int slot = __builtin_ctz(~used); /* the lowest free number */
    if (slot == STEP_SAVEPOINTS_MAX && oldest != NULL) {
        slot = oldest->slot;
        oldest->slot = -1;
    }
    CHECK(slot >= 0 && slot < STEP_SAVEPOINTS_MAX);
    return slot;
}

static enum sql_yield fail_outside_block(struct sql_session *session) {
    const char *words = "ROLLBACK TO SAVEPOINT";
    if (session->statement->command == SQL_SAVEPOINT) {
        words = "SAVEPOINT";
    } else if (session->statement->command == SQL_RELEASE) {
        words = "RELEASE SAVEPOINT";
    }
    return sql_raise(session, "25P01", "%s can only be used in transaction blocks", words);
}

static void remove_savepoint_of_same_name(struct sql_session *session) {
    size_t count = find_savepoint(session);
    if (count == 0) {
        return;
    }

    for (size_t i = count; i < session->savepoints.count; i++) {
        session->savepoints.items[i - 1] = session->savepoints.items[i];
    }
    session->savepoints.count--;
}

static enum sql_yield set_savepoint(struct sql_session *session) {
    enum sql_dialect dialect = sql_dialect_of(session);
    bool is_outside_block = !session->transaction.in_block && session->settings.autocommit;
    if (is_outside_block && sql_is_like_postgres(session)) {
        return fail_outside_block(session);
    }
    if (is_outside_block && dialect == SQL_SQLSERVER) {
        return sql_raise(session, "628", "Cannot issue SAVE TRANSACTION when there is no active transaction.");
    }
    if (is_outside_block && sql_is_innodb(dialect)) {
        return sql_done(session);
    }

    session->transaction.in_block = true;
    sql_transaction_enter(session);
    if (sql_is_innodb(dialect) || dialect == SQL_ORACLE) {
        remove_savepoint_of_same_name(session);
    }

    struct sql_savepoint savepoint = {.name = session->statement->name,
                                      .slot = take_slot(session),
                                      .is_early = sql_is_innodb(dialect) && !session->is_open,
                                      .begins_transaction = is_outside_block && dialect == SQL_SQLITE,
                                      .deferred = session->machine.deferred.count,
                                      .counters = session->counters.count,
                                      .metadata_serial = session->server->metadata.serial};
    vector_push(&session->savepoints, savepoint);
    struct step step = {.kind = STEP_SAVEPOINT, .savepoint = (uint8_t)savepoint.slot};
    /* An early savepoint needs no step, because the engine has no transaction yet. A later ROLLBACK TO it rolls back
     * the engine's whole transaction. */
    if (savepoint.is_early) {
        return sql_done(session);
    }
    return sql_send(session, step, sql_done);
}

static enum sql_yield after_return(struct sql_session *session) {
    sql_functions_restore_counters(session, last_savepoint(session)->counters);
    session->machine.deferred.count = last_savepoint(session)->deferred;
    sql_tables_return(session, last_savepoint(session)->metadata_serial);
    return sql_done(session);
}

/* Rolls back to the latest savepoint. */
static enum sql_yield return_to_savepoint(struct sql_session *session) {
    const struct sql_savepoint *savepoint = last_savepoint(session);
    if (savepoint->is_early) {
        session->transaction.traits.snapshot = false;
        return roll_back(session, after_return);
    }

    if (savepoint->slot < 0) {
        sql_refuse_unmodelled(session->server->mistake, session->statement->place,
                              "ccsim can roll back only to the %d innermost savepoints", STEP_SAVEPOINTS_MAX);
        return sql_done(session);
    }
    return sql_send(session, (struct step){.kind = STEP_ROLLBACK_TO, .savepoint = (uint8_t)savepoint->slot},
                    after_return);
}

static enum sql_yield fail_for_savepoint(struct sql_session *session) {
    const char *name = session->statement->name;
    switch (sql_dialect_of(session)) {
    case SQL_MYSQL:
    case SQL_MARIADB: return sql_raise(session, "1305", "SAVEPOINT %s does not exist", name);
    case SQL_SQLITE: return sql_raise(session, "SQLITE_ERROR", "no such savepoint: %s", name);
    case SQL_SQLSERVER:
        return sql_raise(session, "6401", "Cannot roll back %s. No transaction or savepoint of that name was found.",
                         name);
    case SQL_ORACLE:
        return sql_raise(session, "ORA-01086", "savepoint '%s' never established in this session or is invalid", name);
    default: break;
    }
    if (session->transaction.in_block) {
        return sql_raise(session, "3B001", "savepoint \"%s\" does not exist", name);
    }
    return fail_outside_block(session);
}

static enum sql_yield leave_savepoint(struct sql_session *session) {
    size_t count = find_savepoint(session);
    if (count == 0) {
        return fail_for_savepoint(session);
    }

    if (session->statement->command == SQL_ROLLBACK_TO) {
        session->savepoints.count = count;
        session->transaction.has_failed = false;
        return return_to_savepoint(session);
    }

    if (session->savepoints.items[count - 1].begins_transaction) {
        return sql_end_by_commit(session, sql_done);
    }
    session->savepoints.count = count - 1;
    return sql_done(session);
}

/* ---- After a failure ---- */

static enum sql_yield stay_failed(struct sql_session *session) {
    session->transaction.in_block = true;
    session->transaction.has_failed = true;
    return sql_done(session);
}

enum sql_yield sql_transaction_recover(struct sql_session *session) {
    if (!session->transaction.in_block || session->settings.errors_roll_back) {
        session->result.rolls_back = session->transaction.in_block || session->statement->command == SQL_COMMIT;
        return sql_end_by_rollback(session, sql_done);
    }
    if (!sql_is_like_postgres(session)) {
        return sql_done(session);
    }

    session->transaction.has_failed = true;
    if (session->savepoints.count > 0) {
        return return_to_savepoint(session);
    }
    session->result.rolls_back = true;
    return sql_end_by_rollback(session, stay_failed);
}

/* ---- The beginning ---- */

static enum sql_yield enter_block(struct sql_session *session) {
    session->transaction.in_block = true;
    return sql_succeed(session);
}

/* SQLite's BEGIN EXCLUSIVE takes the lock that a commit needs. */
static enum sql_yield exclude_readers(struct sql_session *session) {
    return sql_lock_database(session, (struct part){.excludes = true}, enter_block);
}

/* Returns what the current BEGIN asks for. SQLite's option `begin` applies if the statement names no kind. */
static struct sql_traits traits_of_begin(const struct sql_session *session) {
    struct sql_traits said = session->statement->traits;
    bool is_plain = session->statement->command == SQL_BEGIN && !said.deferred && !said.exclusive && !said.read_only;
    if (is_plain && session->server->begins_immediate) {
        said.immediate = true;
    }
    return said;
}

/* Opens a transaction block. The engine's transaction usually begins only with the first step. Under a textbook
 * algorithm it begins at once, because the algorithm may take its timestamp or its snapshot then. */
static enum sql_yield open_block(struct sql_session *session) {
    struct sql_traits *traits = &session->transaction.traits;
    enum sql_dialect dialect = sql_dialect_of(session);
    session->stays_read_only = false;
    sql_transaction_enter(session);
    merge(session, traits, traits_of_begin(session));
    session->result.level = (enum level)traits->level;

    /* These forms lock at once, which can fail. So the block opens only after the lock is granted. */
    if (dialect == SQL_SQLITE && (traits->immediate || traits->exclusive)) {
        return sql_begin(session, traits->exclusive ? exclude_readers : enter_block);
    }

    session->transaction.in_block = true;
    if (dialect == SQL_ORACLE && (traits->level == LEVEL_SER || traits->read_only)) {
        /* A read of no rows makes the engine take its snapshot now. */
        return sql_touch(session, LOCKING_NONE, sql_done);
    }
    if (traits->snapshot || dialect == SQL_STANDARD) {
        return sql_begin(session, sql_done);
    }
    return sql_done(session);
}

static enum sql_yield unlock_and_open(struct sql_session *session) {
    sql_mysql_locks_unlock(session);
    return open_block(session);
}

static enum sql_yield fail_nested(struct sql_session *session) {
    return sql_raise(session, "SQLITE_ERROR", "cannot start a transaction within a transaction");
}

static enum sql_yield begin_block(struct sql_session *session) {
    enum sql_dialect dialect = sql_dialect_of(session);
    /* In MySQL and MariaDB, BEGIN commits the open transaction and ends LOCK TABLES. */
    if (sql_is_innodb(dialect)) {
        return sql_end_by_commit(session, unlock_and_open);
    }
    if (!session->transaction.in_block) {
        return open_block(session);
    }

    if (dialect == SQL_SQLITE) { /* SQLite takes the lock before it notices the open transaction */
        struct sql_traits requested = traits_of_begin(session);
        if (requested.immediate || requested.exclusive) {
            return sql_lock_database(session, (struct part){.excludes = requested.exclusive}, fail_nested);
        }
        return fail_nested(session);
    }

    if (dialect == SQL_SQLSERVER) {
        session->transaction.depth++;
    }
    session->result.warning = sql_is_like_postgres(session) ? "there is already a transaction in progress" : NULL;
    return sql_done(session);
}

/* SET TRANSACTION inside a block. The engine learns the level only when its transaction begins. So if that
 * transaction has done nothing yet, it is rolled back, and the next step begins a new one. */
static enum sql_yield change_traits(struct sql_session *session) {
    struct sql_transaction *transaction = &session->transaction;
    struct sql_traits before = transaction->traits;
    struct sql_traits traits = before;
    merge(session, &traits, session->statement->traits);

    bool is_late = transaction->has_queried || session->savepoints.count > 0;
    if (is_late && traits.level != before.level && sql_is_like_postgres(session)) {
        if (transaction->has_queried) {
            return sql_raise(session, "25001", "SET TRANSACTION ISOLATION LEVEL must be called before any query");
        }
        return sql_raise(session, "25001", "SET TRANSACTION ISOLATION LEVEL must not be called in a subtransaction");
    }
    if (is_late && before.read_only && !traits.read_only) {
        return sql_raise(session, "25001", "transaction read-write mode must be set before any query");
    }
    bool can_restart = !is_late && !transaction->has_locked;
    if (traits.level != before.level && !can_restart) {
        /* The recorded mistake stops the host, so the rest of this function does no harm. */
        sql_refuse_unmodelled(
            session->server->mistake, session->statement->place,
            "ccsim does not model a change of the isolation level after a transaction has taken locks");
    }

    transaction->traits = traits;
    session->result.level = (enum level)traits.level;
    if (can_restart) {
        return roll_back(session, sql_done);
    }
    return sql_done(session);
}

static enum sql_yield set_transaction(struct sql_session *session) {
    bool in_block = session->transaction.in_block;
    switch (sql_dialect_of(session)) {
    case SQL_MYSQL:
    case SQL_MARIADB:
        if (in_block) {
            return sql_raise(session, "1568",
                             "Transaction characteristics can't be changed while a transaction is in progress");
        }
        /* The traits apply only to the next transaction. LEVEL_OWN means that no level has been named. */
        if (!session->has_next_traits) {
            session->next_traits = (struct sql_traits){.level = LEVEL_OWN};
        }
        session->has_next_traits = true;
        merge(session, &session->next_traits, session->statement->traits);
        return sql_done(session);
    case SQL_ORACLE:
        if (session->is_open) {
            return sql_raise(session, "ORA-01453", "SET TRANSACTION must be first statement of transaction");
        }
        return open_block(session);
    case SQL_SQLITE:
    case SQL_SQLSERVER: merge(session, &session->settings.traits, session->statement->traits); break;
    case SQL_POSTGRES:
        session->result.warning = in_block ? NULL : "SET TRANSACTION can only be used in transaction blocks";
        break;
    default: /* a textbook algorithm may play a file that was written for Oracle */
        if (!in_block && session->server->script->shown == SQL_ORACLE) {
            return open_block(session);
        }
        break;
    }
    if (in_block) {
        return change_traits(session);
    }
    return sql_done(session);
}

enum sql_yield sql_transaction_command(struct sql_session *session) {
    switch (session->statement->command) {
    case SQL_BEGIN: return begin_block(session);
    case SQL_COMMIT:
    case SQL_ROLLBACK: return end_block(session);
    case SQL_SAVEPOINT: return set_savepoint(session);
    case SQL_ROLLBACK_TO:
    case SQL_RELEASE: return leave_savepoint(session);
    case SQL_SET_TRANSACTION: return set_transaction(session);
    default:
        CHECK(session->statement->command == SQL_SET_SESSION);
        if (session->statement->traits.resets_level) {
            session->settings.traits.level = LEVEL_OWN;
        }
        merge(session, &session->settings.traits, session->statement->traits);
        return sql_done(session);
    }
}

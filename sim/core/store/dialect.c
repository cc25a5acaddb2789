#include "sim/core/store/dialect.h"

#include <stddef.h>

static const struct engine_error postgres[] = {
    {REASON_WRITE_CONFLICT, "40001", "could not serialize access due to concurrent update", NULL},
    {REASON_SSI_PIVOT, "40001", "could not serialize access due to read/write dependencies among transactions", NULL},
    {REASON_DEADLOCK, "40P01", "deadlock detected", NULL},
    {REASON_NOWAIT, "55P03", "could not obtain lock on row", "could not obtain lock on row in relation \"{table}\""},
    {REASON_TIMEOUT, "55P03", "canceling statement due to lock timeout", NULL},
    {REASON_DUPLICATE, "23505", "duplicate key value violates unique constraint", NULL},
    {REASON_READ_ONLY, "25006", "cannot execute this statement in a read-only transaction",
     "cannot execute {verb} in a read-only transaction"},
    {REASON_EARLIER_ERROR, "25P02", "current transaction is aborted, commands ignored until end of transaction block",
     NULL},
    {0},
};
const struct engine_error dialect_postgres_deleted = {REASON_WRITE_CONFLICT, "40001",
                                                      "could not serialize access due to concurrent delete", NULL};

/* MariaDB's list begins behind the errors in which MySQL differs. */
enum { ONLY_MYSQL = 2 };
static const struct engine_error innodb[] = {
    {REASON_NOWAIT, "3572", "Statement aborted because lock(s) could not be acquired immediately and NOWAIT is set.",
     NULL},
    {REASON_READ_ONLY, "1792", "Cannot execute statement in a READ ONLY transaction",
     "Cannot execute statement in a READ ONLY transaction."},
    [ONLY_MYSQL] = {REASON_DEADLOCK, "1213", "Deadlock found when trying to get lock; try restarting transaction",
                    NULL},
    {REASON_TIMEOUT, "1205", "Lock wait timeout exceeded; try restarting transaction", NULL},
    {REASON_NOWAIT, "1205", "Lock wait timeout exceeded; try restarting transaction", NULL},
    {REASON_DUPLICATE, "1062", "Duplicate entry for key 'PRIMARY'", NULL},
    {REASON_WRITE_CONFLICT, "1020", "Record has changed since last read",
     "Record has changed since last read in table '{table}'"},
    {REASON_READ_ONLY, "1792", "Cannot execute statement in a READ ONLY transaction", NULL},
    {0},
};

static const struct engine_error sqlite[] = {
    {REASON_BUSY, "SQLITE_BUSY", "database is locked", NULL},
    {REASON_BUSY_SNAPSHOT, "SQLITE_BUSY_SNAPSHOT", "database is locked", NULL},
    {REASON_DUPLICATE, "SQLITE_CONSTRAINT_PRIMARYKEY", "UNIQUE constraint failed", NULL},
    {REASON_READ_ONLY, "SQLITE_READONLY", "attempt to write a readonly database", NULL},
    {0},
};

static const struct engine_error sqlserver[] = {
    {REASON_DEADLOCK, "1205",
     "Transaction was deadlocked on lock resources with another process and has been chosen as the deadlock victim",
     "Transaction was deadlocked on lock resources with another process and has been chosen as the deadlock victim. Rerun the transaction."},
    {REASON_TIMEOUT, "1222", "Lock request time out period exceeded", "Lock request time out period exceeded."},
    {REASON_NOWAIT, "1222", "Lock request time out period exceeded", "Lock request time out period exceeded."},
    {REASON_DUPLICATE, "2627", "Violation of PRIMARY KEY constraint", NULL},
    {REASON_WRITE_CONFLICT, "3960", "Snapshot isolation transaction aborted due to update conflict",
     "Snapshot isolation transaction aborted due to update conflict."},
    {0},
};

static const struct engine_error oracle[] = {
    {REASON_DEADLOCK, "ORA-00060", "deadlock detected while waiting for resource", NULL},
    {REASON_WRITE_CONFLICT, "ORA-08177", "can't serialize access for this transaction", NULL},
    {REASON_NOWAIT, "ORA-00054", "resource busy and acquire with NOWAIT specified or timeout expired", NULL},
    {REASON_TIMEOUT, "ORA-30006", "resource busy; acquire with WAIT timeout expired", NULL},
    {REASON_DUPLICATE, "ORA-00001", "unique constraint violated", NULL},
    {REASON_READ_ONLY, "ORA-01456", "may not perform insert/delete/update operation inside a READ ONLY transaction",
     NULL},
    {0},
};

const struct dialect dialect_table[SQL_DIALECTS] = {
    [SQL_STANDARD] = {"ccsim", NULL},  [SQL_POSTGRES] = {"PostgreSQL", postgres},
    [SQL_MYSQL] = {"MySQL", innodb},   [SQL_MARIADB] = {"MariaDB", innodb + ONLY_MYSQL},
    [SQL_SQLITE] = {"SQLite", sqlite}, [SQL_SQLSERVER] = {"SQL Server", sqlserver},
    [SQL_ORACLE] = {"Oracle", oracle}};

const struct engine_error *dialect_error(enum sql_dialect dialect, enum reason reason) {
    if (dialect_table[dialect].errors == NULL) {
        return NULL;
    }

    for (const struct engine_error *error = dialect_table[dialect].errors; error->code != NULL; error++) {
        if (error->reason == reason) {
            return error;
        }
    }
    return NULL;
}

/* sql_errors.c - the code and the text that each product returns for a failure.
 *
 * A text may contain these fields:
 *   {table} {name} {index}   the relation, the column or CHECK constraint, and the index of the failure
 *   {key} {child} {parent}   the foreign key and its tables; {definition} is MySQL's description of it
 *   {columns} {values}       the columns of the index or the foreign key, and their values in the failing row
 *   {qualified} {entry}      those columns with their table, and those values joined by hyphens
 *   {row} {value} {verb}     the failing row, the bad value, and the kind of statement
 *   {target}                 MySQL's words for the column and the row that were to store a value, if any */
#include <string.h>

#include "sim/sql/session/sql_stage.h"

struct error {
    enum sql_failure_kind kind;
    enum reason reason;
    const char *code, *text, *detail;
};
#define FAILS(kind)    SQL_FAILS_##kind, REASON_NONE
#define ENGINE(reason) SQL_FAILS_IN_ENGINE, REASON_##reason

static const struct error postgres[] = {
    {FAILS(DUPLICATE), "23505", "duplicate key value violates unique constraint \"{index}\"",
     "Key ({columns})=({values}) already exists."},
    {FAILS(NOT_NULL), "23502", "null value in column \"{name}\" of relation \"{table}\" violates not-null constraint",
     "Failing row contains ({row})."},
    {FAILS(CHECK), "23514", "new row for relation \"{table}\" violates check constraint \"{name}\"",
     "Failing row contains ({row})."},
    {FAILS(NO_PARENT), "23503", "insert or update on table \"{child}\" violates foreign key constraint \"{key}\"",
     "Key ({columns})=({values}) is not present in table \"{parent}\"."},
    {FAILS(HAS_CHILD), "23503",
     "update or delete on table \"{parent}\" violates foreign key constraint \"{key}\" on table \"{child}\"",
     "Key ({columns})=({values}) is still referenced from table \"{child}\"."},
    {FAILS(RESTRICTED), "23001",
     "update or delete on table \"{parent}\" violates RESTRICT setting of foreign key constraint \"{key}\" on table \"{child}\"",
     "Key ({columns})=({values}) is referenced from table \"{child}\"."},
    {FAILS(MANY_ROWS), "21000", "more than one row returned by a subquery used as an expression", NULL},
    {FAILS(ROW_TWICE), "21000", "ON CONFLICT DO UPDATE command cannot affect row a second time", NULL},
    {FAILS(TOO_DEEP), "54001", "stack depth limit exceeded", NULL},
    {FAILS(TABLE_CHANGED), "0A000", "cached plan must not change result type", NULL},
    {FAILS(DIVISION), "22012", "division by zero", NULL},
    {FAILS(OUT_OF_RANGE), "22003", "value out of range", NULL},
    {FAILS(TOO_LONG), "22001", "value too long for its type", NULL},
    {FAILS(WRONG_TYPE), "42804", "column \"{name}\" is of another type than the expression", NULL},
    {FAILS(BAD_TIME), "22007", "invalid input syntax for a date or time: \"{value}\"", NULL},
    {FAILS(TIME_FIELD), "22008", "date/time field value out of range: \"{value}\"", NULL},
    {FAILS(BAD_LABEL), "22P02", "invalid input value for enum: \"{value}\"", NULL},
    {FAILS(BAD_JSON), "22P02", "invalid input syntax for type json", NULL},
    {FAILS(BAD_VALUE), "22P02", "invalid input syntax: \"{value}\"", NULL},
    {ENGINE(WRITE_CONFLICT), "40001", "could not serialize access due to concurrent update", NULL},
    {ENGINE(SSI_PIVOT), "40001", "could not serialize access due to read/write dependencies among transactions", NULL},
    {ENGINE(DEADLOCK), "40P01", "deadlock detected", NULL},
    {ENGINE(NOWAIT), "55P03", "could not obtain lock on row in relation \"{table}\"", NULL},
    {ENGINE(TIMEOUT), "55P03", "canceling statement due to lock timeout", NULL},
    {ENGINE(READ_ONLY), "25006", "cannot execute {verb} in a read-only transaction", NULL},
    {ENGINE(EARLIER_ERROR), "25P02", "current transaction is aborted, commands ignored until end of transaction block",
     NULL},
    {0},
};
static const struct error postgres_table = {ENGINE(NOWAIT), "55P03", "could not obtain lock on relation \"{table}\"",
                                            NULL};
static const struct error postgres_deleted = {ENGINE(WRITE_CONFLICT), "40001",
                                              "could not serialize access due to concurrent delete", NULL};
static const struct error postgres_statement = {ENGINE(TIMEOUT), "57014",
                                                "canceling statement due to statement timeout", NULL};

static const struct error mysql[] = {
    {FAILS(DUPLICATE), "1062", "Duplicate entry '{entry}' for key '{table}.{index}'", NULL},
    {FAILS(NOT_NULL), "1048", "Column '{name}' cannot be null", NULL},
    {FAILS(NO_DEFAULT), "1364", "Field '{name}' doesn't have a default value", NULL},
    {FAILS(CHECK), "3819", "Check constraint '{name}' is violated.", NULL},
    {FAILS(NO_PARENT), "1452", "Cannot add or update a child row: a foreign key constraint fails ({definition})", NULL},
    {FAILS(HAS_CHILD), "1451", "Cannot delete or update a parent row: a foreign key constraint fails ({definition})",
     NULL},
    {FAILS(MANY_ROWS), "1242", "Subquery returns more than 1 row", NULL},
    {FAILS(TOO_DEEP), "3008", "Foreign key cascade delete/update exceeds max depth of 15.", NULL},
    {FAILS(TABLE_CHANGED), "1412", "Table definition has changed, please retry transaction", NULL},
    {FAILS(DIVISION), "1365", "Division by 0", NULL},
    {FAILS(OUT_OF_RANGE), "1264", "Out of range value{target}", NULL},
    {FAILS(OVERFLOW), "1690", "BIGINT value is out of range", NULL},
    {FAILS(TOO_LONG), "1406", "Data too long{target}", NULL},
    {FAILS(BAD_TIME), "1292", "Incorrect date or time value: '{value}'{target}", NULL},
    {FAILS(BAD_LABEL), "1265", "Data truncated{target}", NULL},
    {FAILS(TRUNCATED), "1265", "Data truncated{target}", NULL},
    {FAILS(BAD_JSON), "3140", "Invalid JSON text{target}", NULL},
    {FAILS(BAD_VALUE), "1366", "Incorrect value: '{value}'{target}", NULL},
    {FAILS(NO_NUMBER), "1292", "Truncated incorrect DOUBLE value: '{value}'", NULL},
    {ENGINE(DEADLOCK), "1213", "Deadlock found when trying to get lock; try restarting transaction", NULL},
    {ENGINE(TIMEOUT), "1205", "Lock wait timeout exceeded; try restarting transaction", NULL},
    {ENGINE(NOWAIT), "3572", "Statement aborted because lock(s) could not be acquired immediately and NOWAIT is set.",
     NULL},
    {ENGINE(WRITE_CONFLICT), "1020", "Record has changed since last read in table '{table}'", NULL},
    {ENGINE(READ_ONLY), "1792", "Cannot execute statement in a READ ONLY transaction.", NULL},
    {0},
};
static const struct error mysql_unsigned = {FAILS(OVERFLOW), "1690", "BIGINT UNSIGNED value is out of range", NULL};

/* Only what differs from MySQL. */
static const struct error mariadb[] = {
    {FAILS(DUPLICATE), "1062", "Duplicate entry '{entry}' for key '{index}'", NULL},
    {FAILS(CHECK), "4025", "CONSTRAINT `{name}` failed for `{table}`", NULL},
    {FAILS(TOO_DEEP), "1296", "Got error 193 '{definition}' from InnoDB", NULL},
    {ENGINE(NOWAIT), "1205", "Lock wait timeout exceeded; try restarting transaction", NULL},
    {ENGINE(READ_ONLY), "1792", "Cannot execute statement in a READ ONLY transaction", NULL},
    {0},
};
static const struct error mariadb_counter = {ENGINE(DEADLOCK), "1467",
                                             "Failed to read auto-increment value from storage engine", NULL};

static const struct error sqlite[] = {
    {FAILS(DUPLICATE), "SQLITE_CONSTRAINT_UNIQUE", "UNIQUE constraint failed: {qualified}", NULL},
    {FAILS(NOT_NULL), "SQLITE_CONSTRAINT_NOTNULL", "NOT NULL constraint failed: {table}.{name}", NULL},
    {FAILS(CHECK), "SQLITE_CONSTRAINT_CHECK", "CHECK constraint failed: {name}", NULL},
    {FAILS(NO_PARENT), "SQLITE_CONSTRAINT_FOREIGNKEY", "FOREIGN KEY constraint failed", NULL},
    {FAILS(HAS_CHILD), "SQLITE_CONSTRAINT_FOREIGNKEY", "FOREIGN KEY constraint failed", NULL},
    {FAILS(RESTRICTED), "SQLITE_CONSTRAINT_TRIGGER", "FOREIGN KEY constraint failed", NULL},
    {FAILS(TOO_DEEP), "SQLITE_ERROR", "too many levels of trigger recursion", NULL},
    {FAILS(OUT_OF_RANGE), "SQLITE_ERROR", "integer overflow", NULL},
    {FAILS(BAD_VALUE), "SQLITE_MISMATCH", "datatype mismatch", NULL},
    {ENGINE(BUSY), "SQLITE_BUSY", "database is locked", NULL},
    {ENGINE(BUSY_SNAPSHOT), "SQLITE_BUSY_SNAPSHOT", "database is locked", NULL},
    {ENGINE(READ_ONLY), "SQLITE_READONLY", "attempt to write a readonly database", NULL},
    {0},
};
static const struct error sqlite_primary = {FAILS(DUPLICATE), "SQLITE_CONSTRAINT_PRIMARYKEY",
                                            "UNIQUE constraint failed: {qualified}", NULL};

static const struct error sqlserver[] = {
    {FAILS(DUPLICATE), "2627",
     "Violation of constraint '{index}'. Cannot insert duplicate key in object '{table}'. The duplicate key value is ({values}).",
     NULL},
    {FAILS(NOT_NULL), "515",
     "Cannot insert the value NULL into column '{name}', table '{table}'; column does not allow nulls. {verb} fails.",
     NULL},
    {FAILS(CHECK), "547", "The {verb} statement conflicted with the CHECK constraint \"{name}\".", NULL},
    {FAILS(NO_PARENT), "547", "The {verb} statement conflicted with the FOREIGN KEY constraint \"{key}\".", NULL},
    {FAILS(HAS_CHILD), "547", "The {verb} statement conflicted with the REFERENCE constraint \"{key}\".", NULL},
    {FAILS(MANY_ROWS), "512", "Subquery returned more than 1 value.", NULL},
    {FAILS(DIVISION), "8134", "Divide by zero error encountered.", NULL},
    {FAILS(OUT_OF_RANGE), "8115", "Arithmetic overflow error.", NULL},
    {FAILS(TOO_LONG), "2628", "String or binary data would be truncated.", NULL},
    {FAILS(BAD_VALUE), "245", "Conversion failed when converting the value '{value}'.", NULL},
    {ENGINE(DEADLOCK), "1205",
     "Transaction was deadlocked on lock resources with another process and has been chosen as the deadlock victim. Rerun the transaction.",
     NULL},
    {ENGINE(TIMEOUT), "1222", "Lock request time out period exceeded.", NULL},
    {ENGINE(NOWAIT), "1222", "Lock request time out period exceeded.", NULL},
    {ENGINE(WRITE_CONFLICT), "3960", "Snapshot isolation transaction aborted due to update conflict.", NULL},
    {0},
};

static const struct error oracle[] = {
    {FAILS(DUPLICATE), "ORA-00001", "unique constraint ({index}) violated", NULL},
    {FAILS(NOT_NULL), "ORA-01400", "cannot insert NULL into (\"{table}\".\"{name}\")", NULL},
    {FAILS(CHECK), "ORA-02290", "check constraint ({name}) violated", NULL},
    {FAILS(NO_PARENT), "ORA-02291", "integrity constraint ({key}) violated - parent key not found", NULL},
    {FAILS(HAS_CHILD), "ORA-02292", "integrity constraint ({key}) violated - child record found", NULL},
    {FAILS(MANY_ROWS), "ORA-01427", "single-row subquery returns more than one row", NULL},
    {FAILS(DIVISION), "ORA-01476", "divisor is equal to zero", NULL},
    {FAILS(OUT_OF_RANGE), "ORA-01438", "value larger than specified precision allowed for this column", NULL},
    {FAILS(TOO_LONG), "ORA-12899", "value too large for column \"{name}\"", NULL},
    {FAILS(BAD_VALUE), "ORA-01722", "invalid number", NULL},
    {ENGINE(DEADLOCK), "ORA-00060", "deadlock detected while waiting for resource", NULL},
    {ENGINE(WRITE_CONFLICT), "ORA-08177", "can't serialize access for this transaction", NULL},
    {ENGINE(NOWAIT), "ORA-00054", "resource busy and acquire with NOWAIT specified or timeout expired", NULL},
    {ENGINE(TIMEOUT), "ORA-30006", "resource busy; acquire with WAIT timeout expired", NULL},
    {ENGINE(READ_ONLY), "ORA-01456", "may not perform insert/delete/update operation inside a READ ONLY transaction",
     NULL},
    {0},
};

/* ---- Choosing the error ---- */

static const struct error *find_in(const struct error *list, enum sql_failure_kind kind, int reason) {
    while (list->code != NULL && (list->kind != kind || (kind == SQL_FAILS_IN_ENGINE && (int)list->reason != reason))) {
        list++;
    }
    return list->code != NULL ? list : NULL;
}

/* A product without an error of its own for a failure has that of a similar failure, or else PostgreSQL's. */
static const struct error *find_error(enum sql_dialect dialect, const struct sql_failure *failure) {
    static const struct error *const lists[] = {
        [SQL_STANDARD] = postgres, [SQL_POSTGRES] = postgres,   [SQL_MYSQL] = mysql,  [SQL_MARIADB] = mariadb,
        [SQL_SQLITE] = sqlite,     [SQL_SQLSERVER] = sqlserver, [SQL_ORACLE] = oracle};
    static const enum sql_failure_kind similars[SQL_FAILS_LIMIT + 1] = {[SQL_FAILS_NO_DEFAULT] = SQL_FAILS_NOT_NULL,
                                                                        [SQL_FAILS_RESTRICTED] = SQL_FAILS_HAS_CHILD,
                                                                        [SQL_FAILS_OVERFLOW] = SQL_FAILS_OUT_OF_RANGE,
                                                                        [SQL_FAILS_TRUNCATED] = SQL_FAILS_BAD_VALUE,
                                                                        [SQL_FAILS_TIME_FIELD] = SQL_FAILS_BAD_TIME};
    enum sql_failure_kind similar = similars[failure->kind];
    const struct error *order[] = {lists[dialect], sql_is_innodb(dialect) ? mysql : lists[dialect], postgres};
    const struct error *found = NULL;
    for (size_t i = 0; i < 6 && found == NULL; i++) {
        found = find_in(order[i / 2], i % 2 == 0 ? failure->kind : similar, failure->reason);
    }
    return found;
}

/* Whether the row that the latest step names has been deleted. */
static bool meets_deletion(const struct sql_session *session) {
    const struct step *step = &session->step;
    struct store *store = session->server->store;
    if (step->kind > STEP_DELETE || step->scan || step->table == NULL) {
        return false;
    }
    struct record *record = store_record(store, step->table, step->first);
    bool is_absent = store_committed(store, step->table, step->first, record)->absent;
    store_release(store, step->table, step->first, record);
    return is_absent && step->kind != STEP_SELECT;
}

static bool asks_for_numbers(const struct step *step) {
    return step->kind == STEP_SELECT && (step->flags & STEP_PART) != 0 && step->extra->part->numbers != PART_NO_NUMBERS;
}

static const struct error *choose_error(const struct sql_session *session) {
    const struct sql_failure *failure = &session->result.failure;
    const struct sql_settings *settings = &session->settings;
    enum sql_dialect dialect = sql_dialect_of(session);
    if (dialect == SQL_SQLITE && failure->kind == SQL_FAILS_DUPLICATE && failure->index->primary) {
        return &sqlite_primary;
    }
    if (sql_is_innodb(dialect) && failure->kind == SQL_FAILS_OVERFLOW && sql_is_integer(failure->row)) {
        return &mysql_unsigned; /* the result would fit a signed type */
    }
    if (dialect == SQL_MARIADB && failure->kind == SQL_FAILS_IN_ENGINE && failure->reason == REASON_DEADLOCK &&
        asks_for_numbers(&session->step)) {
        return &mariadb_counter;
    }
    if (sql_is_like_postgres(session) && failure->kind == SQL_FAILS_IN_ENGINE) {
        bool ends_first = settings->lock_timeout_ns < 0 || settings->statement_timeout_ns <= settings->lock_timeout_ns;
        if (failure->reason == REASON_TIMEOUT && settings->statement_timeout_ns > 0 && ends_first) {
            return &postgres_statement;
        }
        if (failure->reason == REASON_NOWAIT && session->step.kind == STEP_LOCK_TABLE) {
            return &postgres_table;
        }
        if (failure->reason == REASON_WRITE_CONFLICT && meets_deletion(session)) {
            return &postgres_deleted;
        }
    }
    return find_error(dialect, failure);
}

/* ---- The fields ---- */

static const struct sql_numbers *key_columns(const struct sql_failure *failure, size_t *count) {
    const struct sql_reference *reference = failure->reference;
    const struct sql_numbers *columns = reference == NULL                      ? &failure->index->columns
                                        : failure->kind == SQL_FAILS_NO_PARENT ? &reference->columns
                                                                               : &reference->parent_columns;
    *count = reference == NULL ? failure->index->declared : columns->count;
    return columns;
}

static void add_columns(const struct sql_relation *relation, const struct sql_numbers *columns, size_t count,
                        const char *quote, bool is_qualified, struct text *out) {
    for (size_t i = 0; i < count; i++) {
        text_add(out, "%s%s%s%s%s%s", i > 0 ? ", " : "", is_qualified ? relation->name : "", is_qualified ? "." : "",
                 quote, relation->columns.items[columns->items[i]].name, quote);
    }
}

static void add_values(const struct sql_session *session, const struct sql_relation *relation,
                       const struct sql_numbers *columns, size_t count, const char *separator, struct text *out) {
    const struct sql_values *values = sql_values_of(session);
    int64_t tuple = session->result.failure.row;
    size_t width = 0;
    const int64_t *row = sql_kind_of(values, tuple) == SQL_TUPLE ? sql_tuple_of(values, tuple, &width) : NULL;
    for (size_t i = 0; row != NULL && i < count && (size_t)columns->items[i] < width; i++) {
        int64_t value = row[columns->items[i]];
        text_add(out, "%s%s", i > 0 ? separator : "", value == SQL_NULL ? "null" : "");
        sql_value_add(values, value, relation->columns.items[columns->items[i]].type.kind, out);
    }
}

static void add_definition(const struct sql_reference *reference, struct text *out) {
    static const char *const actions[] = {[SQL_CASCADE] = "CASCADE", [SQL_SET_NULL] = "SET NULL"};
    text_add(out, "`%s`, CONSTRAINT `%s` FOREIGN KEY (", reference->child->name, reference->name);
    add_columns(reference->child, &reference->columns, reference->columns.count, "`", false, out);
    text_add(out, ") REFERENCES `%s` (", reference->parent->name);
    add_columns(reference->parent, &reference->parent_columns, reference->parent_columns.count, "`", false, out);
    text_add(out, ")");
    if (actions[reference->on_delete] != NULL) {
        text_add(out, " ON DELETE %s", actions[reference->on_delete]);
    }
    if (actions[reference->on_update] != NULL) {
        text_add(out, " ON UPDATE %s", actions[reference->on_update]);
    }
}

static const char *verb_of(const struct sql_session *session) {
    static const char *const locks[] = {"SELECT", "SELECT FOR KEY SHARE", "SELECT FOR SHARE",
                                        "SELECT FOR NO KEY UPDATE", "SELECT FOR UPDATE"};
    const struct sql_query *query = session->statement->query;
    if (query == NULL) {
        return session->statement->command == SQL_TRUNCATE ? "TRUNCATE TABLE" : "this statement";
    }
    return query->verb == SQL_INSERT   ? "INSERT"
           : query->verb == SQL_UPDATE ? "UPDATE"
           : query->verb == SQL_DELETE ? "DELETE"
                                       : locks[query->locking.strength];
}

static const struct sql_relation *relation_of(const struct sql_session *session) {
    const struct sql_failure *failure = &session->result.failure;
    if (failure->reference != NULL) {
        return failure->kind == SQL_FAILS_NO_PARENT ? failure->reference->child : failure->reference->parent;
    }
    const struct sql_index *index = failure->index;
    if (index == NULL && failure->relation == NULL && session->step.table != NULL) {
        index = sql_index_of(session->server->schema, session->step.table);
    }
    return index != NULL ? index->relation : failure->relation;
}

static const char *name_of(const struct sql_relation *relation) { return relation != NULL ? relation->name : NULL; }

static bool is_field(const char *at, const char *name) { return strncmp(at, name, strlen(name)) == 0; }

static void add_key_field(const struct sql_session *session, const char *at, struct text *out) {
    const struct sql_relation *relation = relation_of(session);
    size_t count;
    const struct sql_numbers *columns = key_columns(&session->result.failure, &count);
    if (is_field(at, "{columns}") || is_field(at, "{qualified}")) {
        add_columns(relation, columns, count, "", is_field(at, "{qualified}"), out);
    } else {
        add_values(session, relation, columns, count, is_field(at, "{entry}") ? "-" : ", ", out);
    }
}

static void add_field(const struct sql_session *session, const char *at, struct text *out) {
    const struct sql_failure *failure = &session->result.failure;
    const struct sql_reference *reference = failure->reference;
    const struct sql_relation *relation = relation_of(session);
    const char *const names[][2] = {{"{table}", name_of(relation)},
                                    {"{name}", failure->name},
                                    {"{index}", failure->index != NULL ? failure->index->name : NULL},
                                    {"{key}", reference != NULL ? reference->name : NULL},
                                    {"{child}", reference != NULL ? name_of(reference->child) : NULL},
                                    {"{parent}", reference != NULL ? name_of(reference->parent) : NULL},
                                    {"{verb}", verb_of(session)}};
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (is_field(at, names[i][0])) {
            text_add(out, "%s", names[i][1] != NULL ? names[i][1] : "?");
            return;
        }
    }
    if (is_field(at, "{value}")) {
        sql_value_add(sql_values_of(session), failure->row, SQL_UNKNOWN, out);
    } else if (is_field(at, "{target}")) {
        if (failure->name != NULL) {
            text_add(out, " for column '%s' at row %lld", failure->name, (long long)session->machine.count + 1);
        }
    } else if (relation == NULL) {
        return;
    } else if (is_field(at, "{definition}") && reference != NULL) {
        add_definition(reference, out);
    } else if (is_field(at, "{row}")) {
        add_values(session, relation, &relation->shown, relation->shown.count, ", ", out);
    } else if (reference != NULL || failure->index != NULL) {
        add_key_field(session, at, out);
    }
}

static void expand(const struct sql_session *session, const char *at, struct text *out) {
    while (at != NULL && *at != '\0') {
        size_t length = strcspn(at, "{");
        text_add_bytes(out, at, length);
        at += length;
        if (*at == '{') {
            add_field(session, at, out);
            at = strchr(at, '}') + 1;
        }
    }
}

void sql_errors_describe(struct sql_session *session) {
    struct sql_result *result = &session->result;
    const struct error *error = choose_error(session);
    bool is_refusal = result->failure.kind == SQL_FAILS_IN_ENGINE && result->failure.reason < REASON_COUNT;
    if (error == NULL || (is_refusal && sql_dialect_of(session) == SQL_STANDARD)) { /* no product has a text for it */
        result->code = error != NULL ? error->code : "40001";
        text_add(&result->message, "the transaction %s", reason_texts[result->failure.reason].sentence);
        return;
    }
    result->code = error->code;
    expand(session, error->text, &result->message);
    expand(session, error->detail, &result->detail);
}

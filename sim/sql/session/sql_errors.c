/* sql_errors.c - the code and the text that each product returns for a failure.
 *
 * The tables here have the errors that a statement finds itself, such as a violated constraint. The errors of the
 * engines, such as a deadlock, are in sim/core/store/dialect.c, because schedules show them too.
 *
 * A text may contain these fields:
 *   {table} {name} {index}   the relation, the column or CHECK constraint, and the index of the failure
 *   {key} {child} {parent}   the foreign key and its tables; {definition} is MySQL's description of it
 *   {columns} {values}       the columns of the index or the foreign key, and their values in the failing row
 *   {qualified} {entry}      those columns with their table, and those values joined by hyphens
 *   {row} {value} {verb}     the failing row, the bad value, and the kind of statement
 *   {target}                 MySQL's words for the column and the row that were to store a value, if any */
#include <string.h>

#include "sim/core/base/assertion.h"
#include "sim/sql/session/sql_stage.h"

struct error {
    enum sql_failure_kind kind;
    const char *code, *text, *detail;
};

static const struct error postgres[] = {
    {SQL_FAILS_DUPLICATE, "23505", "duplicate key value violates unique constraint \"{index}\"",
     "Key ({columns})=({values}) already exists."},
    {SQL_FAILS_NOT_NULL, "23502",
     "null value in column \"{name}\" of relation \"{table}\" violates not-null constraint",
     "Failing row contains ({row})."},
    {SQL_FAILS_CHECK, "23514", "new row for relation \"{table}\" violates check constraint \"{name}\"",
     "Failing row contains ({row})."},
    {SQL_FAILS_NO_PARENT, "23503", "insert or update on table \"{child}\" violates foreign key constraint \"{key}\"",
     "Key ({columns})=({values}) is not present in table \"{parent}\"."},
    {SQL_FAILS_HAS_CHILD, "23503",
     "update or delete on table \"{parent}\" violates foreign key constraint \"{key}\" on table \"{child}\"",
     "Key ({columns})=({values}) is still referenced from table \"{child}\"."},
    {SQL_FAILS_RESTRICTED, "23001",
     "update or delete on table \"{parent}\" violates RESTRICT setting of foreign key constraint \"{key}\" on table \"{child}\"",
     "Key ({columns})=({values}) is referenced from table \"{child}\"."},
    {SQL_FAILS_MANY_ROWS, "21000", "more than one row returned by a subquery used as an expression", NULL},
    {SQL_FAILS_ROW_TWICE, "21000", "ON CONFLICT DO UPDATE command cannot affect row a second time", NULL},
    {SQL_FAILS_TOO_DEEP, "54001", "stack depth limit exceeded", NULL},
    {SQL_FAILS_TABLE_CHANGED, "0A000", "cached plan must not change result type", NULL},
    {SQL_FAILS_DIVISION, "22012", "division by zero", NULL},
    {SQL_FAILS_OUT_OF_RANGE, "22003", "value out of range", NULL},
    {SQL_FAILS_TOO_LONG, "22001", "value too long for its type", NULL},
    {SQL_FAILS_WRONG_TYPE, "42804", "column \"{name}\" is of another type than the expression", NULL},
    {SQL_FAILS_BAD_TIME, "22007", "invalid input syntax for a date or time: \"{value}\"", NULL},
    {SQL_FAILS_TIME_FIELD, "22008", "date/time field value out of range: \"{value}\"", NULL},
    {SQL_FAILS_BAD_LABEL, "22P02", "invalid input value for enum: \"{value}\"", NULL},
    {SQL_FAILS_BAD_JSON, "22P02", "invalid input syntax for type json", NULL},
    {SQL_FAILS_BAD_VALUE, "22P02", "invalid input syntax: \"{value}\"", NULL},
    {0},
};

static const struct error mysql[] = {
    {SQL_FAILS_DUPLICATE, "1062", "Duplicate entry '{entry}' for key '{table}.{index}'", NULL},
    {SQL_FAILS_NOT_NULL, "1048", "Column '{name}' cannot be null", NULL},
    {SQL_FAILS_NO_DEFAULT, "1364", "Field '{name}' doesn't have a default value", NULL},
    {SQL_FAILS_CHECK, "3819", "Check constraint '{name}' is violated.", NULL},
    {SQL_FAILS_NO_PARENT, "1452", "Cannot add or update a child row: a foreign key constraint fails ({definition})",
     NULL},
    {SQL_FAILS_HAS_CHILD, "1451", "Cannot delete or update a parent row: a foreign key constraint fails ({definition})",
     NULL},
    {SQL_FAILS_MANY_ROWS, "1242", "Subquery returns more than 1 row", NULL},
    {SQL_FAILS_TOO_DEEP, "3008", "Foreign key cascade delete/update exceeds max depth of 15.", NULL},
    {SQL_FAILS_TABLE_CHANGED, "1412", "Table definition has changed, please retry transaction", NULL},
    {SQL_FAILS_DIVISION, "1365", "Division by 0", NULL},
    {SQL_FAILS_OUT_OF_RANGE, "1264", "Out of range value{target}", NULL},
    {SQL_FAILS_OVERFLOW, "1690", "BIGINT value is out of range", NULL},
    {SQL_FAILS_TOO_LONG, "1406", "Data too long{target}", NULL},
    {SQL_FAILS_BAD_TIME, "1292", "Incorrect date or time value: '{value}'{target}", NULL},
    {SQL_FAILS_BAD_LABEL, "1265", "Data truncated{target}", NULL},
    {SQL_FAILS_TRUNCATED, "1265", "Data truncated{target}", NULL},
    {SQL_FAILS_BAD_JSON, "3140", "Invalid JSON text{target}", NULL},
    {SQL_FAILS_BAD_VALUE, "1366", "Incorrect value: '{value}'{target}", NULL},
    {SQL_FAILS_NO_NUMBER, "1292", "Truncated incorrect DOUBLE value: '{value}'", NULL},
    {0},
};
static const struct error mysql_unsigned = {SQL_FAILS_OVERFLOW, "1690", "BIGINT UNSIGNED value is out of range", NULL};

/* Only what differs from MySQL. */
static const struct error mariadb[] = {
    {SQL_FAILS_DUPLICATE, "1062", "Duplicate entry '{entry}' for key '{index}'", NULL},
    {SQL_FAILS_CHECK, "4025", "CONSTRAINT `{name}` failed for `{table}`", NULL},
    {SQL_FAILS_TOO_DEEP, "1296", "Got error 193 '{definition}' from InnoDB", NULL},
    {0},
};

static const struct error sqlite[] = {
    {SQL_FAILS_DUPLICATE, "SQLITE_CONSTRAINT_UNIQUE", "UNIQUE constraint failed: {qualified}", NULL},
    {SQL_FAILS_NOT_NULL, "SQLITE_CONSTRAINT_NOTNULL", "NOT NULL constraint failed: {table}.{name}", NULL},
    {SQL_FAILS_CHECK, "SQLITE_CONSTRAINT_CHECK", "CHECK constraint failed: {name}", NULL},
    {SQL_FAILS_NO_PARENT, "SQLITE_CONSTRAINT_FOREIGNKEY", "FOREIGN KEY constraint failed", NULL},
    {SQL_FAILS_HAS_CHILD, "SQLITE_CONSTRAINT_FOREIGNKEY", "FOREIGN KEY constraint failed", NULL},
    {SQL_FAILS_RESTRICTED, "SQLITE_CONSTRAINT_TRIGGER", "FOREIGN KEY constraint failed", NULL},
    {SQL_FAILS_TOO_DEEP, "SQLITE_ERROR", "too many levels of trigger recursion", NULL},
    {SQL_FAILS_OUT_OF_RANGE, "SQLITE_ERROR", "integer overflow", NULL},
    {SQL_FAILS_BAD_VALUE, "SQLITE_MISMATCH", "datatype mismatch", NULL},
    {0},
};
static const struct error sqlite_primary = {SQL_FAILS_DUPLICATE, "SQLITE_CONSTRAINT_PRIMARYKEY",
                                            "UNIQUE constraint failed: {qualified}", NULL};

static const struct error sqlserver[] = {
    {SQL_FAILS_DUPLICATE, "2627",
     "Violation of constraint '{index}'. Cannot insert duplicate key in object '{table}'. The duplicate key value is ({values}).",
     NULL},
    {SQL_FAILS_NOT_NULL, "515",
     "Cannot insert the value NULL into column '{name}', table '{table}'; column does not allow nulls. {verb} fails.",
     NULL},
    {SQL_FAILS_CHECK, "547", "The {verb} statement conflicted with the CHECK constraint \"{name}\".", NULL},
    {SQL_FAILS_NO_PARENT, "547", "The {verb} statement conflicted with the FOREIGN KEY constraint \"{key}\".", NULL},
    {SQL_FAILS_HAS_CHILD, "547", "The {verb} statement conflicted with the REFERENCE constraint \"{key}\".", NULL},
    {SQL_FAILS_MANY_ROWS, "512", "Subquery returned more than 1 value.", NULL},
    {SQL_FAILS_DIVISION, "8134", "Divide by zero error encountered.", NULL},
    {SQL_FAILS_OUT_OF_RANGE, "8115", "Arithmetic overflow error.", NULL},
    {SQL_FAILS_TOO_LONG, "2628", "String or binary data would be truncated.", NULL},
    {SQL_FAILS_BAD_VALUE, "245", "Conversion failed when converting the value '{value}'.", NULL},
    {0},
};

static const struct error oracle[] = {
    {SQL_FAILS_DUPLICATE, "ORA-00001", "unique constraint ({index}) violated", NULL},
    {SQL_FAILS_NOT_NULL, "ORA-01400", "cannot insert NULL into (\"{table}\".\"{name}\")", NULL},
    {SQL_FAILS_CHECK, "ORA-02290", "check constraint ({name}) violated", NULL},
    {SQL_FAILS_NO_PARENT, "ORA-02291", "integrity constraint ({key}) violated - parent key not found", NULL},
    {SQL_FAILS_HAS_CHILD, "ORA-02292", "integrity constraint ({key}) violated - child record found", NULL},
    {SQL_FAILS_MANY_ROWS, "ORA-01427", "single-row subquery returns more than one row", NULL},
    {SQL_FAILS_DIVISION, "ORA-01476", "divisor is equal to zero", NULL},
    {SQL_FAILS_OUT_OF_RANGE, "ORA-01438", "value larger than specified precision allowed for this column", NULL},
    {SQL_FAILS_TOO_LONG, "ORA-12899", "value too large for column \"{name}\"", NULL},
    {SQL_FAILS_BAD_VALUE, "ORA-01722", "invalid number", NULL},
    {0},
};

/* ---- Choosing the error ---- */

static const struct error *find_in(const struct error *list, enum sql_failure_kind kind) {
    while (list->code != NULL && list->kind != kind) {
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

    if (dialect == SQL_SQLITE && failure->kind == SQL_FAILS_DUPLICATE && failure->index->primary) {
        return &sqlite_primary;
    }
    /* For an overflow, failure->row holds the result. If that is a valid signed integer, the type was unsigned. */
    if (sql_is_innodb(dialect) && failure->kind == SQL_FAILS_OVERFLOW && sql_is_integer(failure->row)) {
        return &mysql_unsigned;
    }

    /* MariaDB falls back to MySQL's list. The other products search their own list twice, which is harmless. */
    const struct error *family = sql_is_innodb(dialect) ? mysql : lists[dialect];
    const struct error *order[] = {lists[dialect], family, postgres};
    for (size_t i = 0; i < sizeof order / sizeof order[0]; i++) {
        const struct error *found = find_in(order[i], failure->kind);
        if (found == NULL) {
            found = find_in(order[i], similars[failure->kind]);
        }
        if (found != NULL) {
            return found;
        }
    }
    return NULL;
}

/* Whether the latest step has tried to update or delete a row that is now deleted. */
static bool meets_deletion(const struct sql_session *session) {
    const struct step *step = &session->step;
    struct store *store = session->server->store;
    bool changes_row = step->kind == STEP_UPDATE || step->kind == STEP_DELETE;
    if (!changes_row || step->scan || step->table == NULL) {
        return false;
    }

    struct record *record = store_record(store, step->table, step->first);
    bool is_absent = store_committed(store, step->table, step->first, record)->absent;
    store_release(store, step->table, step->first, record);
    return is_absent;
}

static bool asks_for_auto_increment(const struct step *step) {
    return step->kind == STEP_SELECT && (step->flags & STEP_PART) != 0 && step->extra->part->numbers != PART_NO_NUMBERS;
}

/* The error for SQL_FAILS_IN_ENGINE, or NULL. A product without an error for the reason gets PostgreSQL's. */
static const struct engine_error *find_engine_error(const struct sql_session *session, enum reason reason) {
    static const struct engine_error auto_increment_error = {
        .code = "1467", .text = "Failed to read auto-increment value from storage engine"};
    static const struct engine_error statement_timeout = {.code = "57014",
                                                          .text = "canceling statement due to statement timeout"};
    static const struct engine_error table_is_locked = {.code = "55P03",
                                                        .text = "could not obtain lock on relation \"{table}\""};
    const struct sql_settings *settings = &session->settings;

    if (sql_dialect_of(session) == SQL_MARIADB && reason == REASON_DEADLOCK &&
        asks_for_auto_increment(&session->step)) {
        return &auto_increment_error;
    }
    if (sql_is_like_postgres(session)) {
        bool lock_timeout_is_unset = settings->lock_timeout_ns < 0;
        bool statement_expires_first =
            lock_timeout_is_unset || settings->statement_timeout_ns <= settings->lock_timeout_ns;
        if (reason == REASON_TIMEOUT && settings->statement_timeout_ns > 0 && statement_expires_first) {
            return &statement_timeout;
        }
        if (reason == REASON_NOWAIT && session->step.kind == STEP_LOCK_TABLE) {
            return &table_is_locked;
        }
        if (reason == REASON_WRITE_CONFLICT && meets_deletion(session)) {
            return &dialect_postgres_deleted;
        }
    }

    /* The error for a duplicate key belongs to SQL_FAILS_DUPLICATE, which names the index. */
    if (reason == REASON_DUPLICATE) {
        return NULL;
    }
    const struct engine_error *own = dialect_error(sql_dialect_of(session), reason);
    return own != NULL ? own : dialect_error(SQL_POSTGRES, reason);
}

/* ---- The fields ---- */

static const struct sql_numbers *key_columns(const struct sql_failure *failure, size_t *count) {
    const struct sql_reference *reference = failure->reference;
    if (reference == NULL) {
        *count = failure->index->declared;
        return &failure->index->columns;
    }

    bool is_child = failure->kind == SQL_FAILS_NO_PARENT;
    const struct sql_numbers *columns = is_child ? &reference->columns : &reference->parent_columns;
    *count = columns->count;
    return columns;
}

static void add_columns(const struct sql_relation *relation, const struct sql_numbers *columns, size_t count,
                        const char *quote, bool is_qualified, struct text *out) {
    for (size_t i = 0; i < count; i++) {
        text_add(out, "%s", text_separator(i, count, ", "));
        if (is_qualified) {
            text_add(out, "%s.", relation->name);
        }
        text_add(out, "%s%s%s", quote, relation->columns.items[columns->items[i]].name, quote);
    }
}

/* Adds the values that the failed row has in the first `count` of `columns`. Adds nothing if the failure has no row. */
static void add_values(const struct sql_session *session, const struct sql_relation *relation,
                       const struct sql_numbers *columns, size_t count, const char *separator, struct text *out) {
    const struct sql_values *values = sql_values_of(session);
    int64_t tuple = session->result.failure.row;
    if (sql_kind_of(values, tuple) != SQL_TUPLE) {
        return;
    }

    size_t width = 0;
    const int64_t *row = sql_tuple_of(values, tuple, &width);
    for (size_t i = 0; i < count && (size_t)columns->items[i] < width; i++) {
        int64_t value = row[columns->items[i]];
        if (i > 0) {
            text_add(out, "%s", separator);
        }
        if (value == SQL_NULL) {
            text_add(out, "null"); /* sql_value_add adds nothing for NULL */
        }
        sql_value_add(values, value, relation->columns.items[columns->items[i]].type.kind, out);
    }
}

static void add_definition(const struct sql_reference *reference, struct text *out) {
    static const char *const actions[] = {[SQL_CASCADE] = "CASCADE", [SQL_SET_NULL] = "SET NULL"};
    text_add(out, "`%s`, CONSTRAINT `%s` FOREIGN KEY (", reference->child->name, reference->name);
    add_columns(reference->child, &reference->columns, reference->columns.count, "`", /*is_qualified=*/false, out);
    text_add(out, ") REFERENCES `%s` (", reference->parent->name);
    add_columns(reference->parent, &reference->parent_columns, reference->parent_columns.count, "`",
                /*is_qualified=*/false, out);
    text_add(out, ")");

    if (actions[reference->on_delete] != NULL) {
        text_add(out, " ON DELETE %s", actions[reference->on_delete]);
    }
    if (actions[reference->on_update] != NULL) {
        text_add(out, " ON UPDATE %s", actions[reference->on_update]);
    }
}

static const char *verb_of(const struct sql_session *session) {
    static const char *const locks[] = {[SQL_UNLOCKED] = "SELECT",
                                        [SQL_FOR_KEY_SHARE] = "SELECT FOR KEY SHARE",
                                        [SQL_FOR_SHARE] = "SELECT FOR SHARE",
                                        [SQL_FOR_NO_KEY_UPDATE] = "SELECT FOR NO KEY UPDATE",
                                        [SQL_FOR_UPDATE] = "SELECT FOR UPDATE"};
    const struct sql_query *query = session->statement->query;
    if (query == NULL) {
        return session->statement->command == SQL_TRUNCATE ? "TRUNCATE TABLE" : "this statement";
    }

    switch (query->verb) {
    case SQL_INSERT: return "INSERT";
    case SQL_UPDATE: return "UPDATE";
    case SQL_DELETE: return "DELETE";
    default: return locks[query->locking.strength];
    }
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

/* Adds the value of the field that begins at `at`, such as {table}. */
static void add_field(const struct sql_session *session, const char *at, struct text *out) {
    const struct sql_failure *failure = &session->result.failure;
    const struct sql_reference *reference = failure->reference;
    const struct sql_relation *relation = relation_of(session);
    const struct {
        const char *field, *name;
    } names[] = {{"{table}", name_of(relation)},
                 {"{name}", failure->name},
                 {"{index}", failure->index != NULL ? failure->index->name : NULL},
                 {"{key}", reference != NULL ? reference->name : NULL},
                 {"{child}", reference != NULL ? name_of(reference->child) : NULL},
                 {"{parent}", reference != NULL ? name_of(reference->parent) : NULL},
                 {"{verb}", verb_of(session)}};

    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        if (is_field(at, names[i].field)) {
            text_add(out, "%s", names[i].name != NULL ? names[i].name : "?");
            return;
        }
    }

    if (is_field(at, "{value}")) {
        /* In a failure with this field, `row` holds the bad value. */
        sql_value_add(sql_values_of(session), failure->row, SQL_UNKNOWN, out);
    } else if (is_field(at, "{target}")) {
        if (failure->name != NULL) {
            /* The machine counts the rows that it has changed so far. */
            long long failing_row = (long long)session->machine.count + 1;
            text_add(out, " for column '%s' at row %lld", failure->name, failing_row);
        }
    } else if (relation == NULL) {
        return; /* all remaining fields need a table */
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
    enum reason reason = (enum reason)result->failure.reason;
    CHECK(result->failure.kind != SQL_FAILS_LIMIT); /* a limit of ccsim is a mistake, and has no error code */

    const struct error *error = find_error(sql_dialect_of(session), &result->failure);
    if (error != NULL) {
        result->code = error->code;
        expand(session, error->text, &result->message);
        expand(session, error->detail, &result->detail);
        return;
    }

    const struct engine_error *refusal = NULL;
    if (result->failure.kind == SQL_FAILS_IN_ENGINE) {
        refusal = find_engine_error(session, reason);
    }
    result->code = refusal != NULL ? refusal->code : "40001"; /* the SQLSTATE of a serialization failure */

    /* A textbook algorithm has no product's message. The reasons for an abort are those below REASON_COUNT. */
    bool is_textbook_abort = sql_dialect_of(session) == SQL_STANDARD && (int)reason < REASON_COUNT;
    if (refusal != NULL && !is_textbook_abort) {
        expand(session, refusal->sql_text != NULL ? refusal->sql_text : refusal->text, &result->message);
    } else {
        text_add(&result->message, "the transaction %s", reason_texts[reason].sentence);
    }
}

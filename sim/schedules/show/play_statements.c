/* play_statements.c - writes the steps of a schedule as SQL (play_statements.h). A flag that an engine ignores is left out. */
#include "sim/schedules/show/play_statements.h"

#include <inttypes.h>
#include <string.h>
#include <strings.h>

#include "sim/core/base/text/encoding.h"
#include "sim/core/cc/cc.h"

struct play_sql_writer {
    const struct play *play;
    const struct cc_ops *algorithm;
    enum sql_dialect dialect;
    const char *quotes; /* the characters before and behind a name */
    const struct schedule *schedule;
    const struct schedule_step *step;
    const struct play_step *played;
    struct text *out;
};

static struct play_sql_writer writer_of(const struct play *play, struct text *out) {
    enum sql_dialect dialect =
        play->algorithm->engine != NULL ? product_dialect(play->algorithm, play->options) : SQL_POSTGRES;
    const char *quotes = "\"\"";
    if (sql_is_innodb(dialect)) {
        quotes = "``";
    } else if (dialect == SQL_SQLSERVER) {
        quotes = "[]";
    }

    return (struct play_sql_writer){.play = play,
                                    .algorithm = play->algorithm,
                                    .dialect = dialect,
                                    .quotes = quotes,
                                    .schedule = play->schedule,
                                    .out = out};
}

static bool has_option(const struct play *play, const char *name, const char *value) {
    const struct option_table *table = play->algorithm->options;
    if (play->algorithm->engine == NULL || table == NULL) {
        return false;
    }
    return option_find(table, name) != NULL && option_is(table, play->options, name, value);
}

/* Whether the step names one of the event's rows. With a predicate, all rows count. */
static bool shares_row(const struct schedule *schedule, const struct schedule_step *step,
                       const struct play_event *event) {
    if (step->row_count == 0) {
        return event->rows.count > 0;
    }

    for (size_t i = 0; i < event->rows.count; i++) {
        for (uint32_t k = 0; k < step->row_count; k++) {
            if (schedule->row_list[step->first_row + k] == event->rows.items[i].row) {
                return true;
            }
        }
    }
    return false;
}

static bool updates_or_deletes(const struct schedule_step *step) {
    return step->kind == SCHEDULE_WRITE || step->kind == SCHEDULE_DELETE;
}

/* Whether the latest change of the step's rows by another transaction is a delete. */
static bool meets_deletion(const struct play *play, uint32_t index) {
    const struct schedule *schedule = play->schedule;
    if (index >= schedule->step_count || !updates_or_deletes(&schedule->steps[index])) {
        return false;
    }

    const struct schedule_step *step = &schedule->steps[index];
    bool is_deleted = false;
    for (size_t i = 0; i < play->events.count; i++) {
        const struct play_event *event = &play->events.items[i];
        bool step_fails_here = event->step == index && event->reason != REASON_NONE;
        if (step_fails_here) {
            break;
        }
        bool has_no_written_step = event->step >= schedule->step_count;
        if (has_no_written_step) {
            continue;
        }

        const struct schedule_step *other = &schedule->steps[event->step];
        if (other->txn != step->txn && updates_or_deletes(other) && shares_row(schedule, step, event)) {
            is_deleted = other->kind == SCHEDULE_DELETE;
        }
    }
    return is_deleted;
}

const struct engine_error *play_sql_error(const struct play *play, uint32_t index, unsigned reason) {
    enum sql_dialect dialect = product_dialect(play->algorithm, play->options);
    if (reason == REASON_WRITE_CONFLICT && dialect == SQL_POSTGRES && meets_deletion(play, index)) {
        return &dialect_postgres_deleted;
    }
    return dialect_error(dialect, (enum reason)reason);
}

/* ---- Names, conditions and values ---- */

enum { NAME_BYTES = 24 }; /* with a number after it, such a name is short enough for every server */

/* Whether the server may take the name for another one, although it is quoted. Servers cut long names. Some ignore the
 * case, and some also ignore accents. */
static bool is_ambiguous(const struct play_sql_writer *writer, const char *const *names, size_t index) {
    enum { SQLSERVER_NAME_MAX = 32, OTHER_NAME_MAX = 63 };
    size_t length_max = writer->dialect == SQL_SQLSERVER ? SQLSERVER_NAME_MAX : OTHER_NAME_MAX;
    if (strlen(names[index]) > length_max) {
        return true;
    }
    bool compares_exactly = writer->dialect == SQL_POSTGRES || writer->dialect == SQL_ORACLE;
    if (compares_exactly) {
        return false;
    }

    for (const char *at = names[index]; *at != '\0'; at++) {
        bool is_ascii = (unsigned char)*at < 0x80;
        if (!is_ascii) {
            return true;
        }
    }
    for (size_t i = 0; i < index; i++) {
        if (names[i] != NULL && strcasecmp(names[i], names[index]) == 0) {
            return true;
        }
    }
    return false;
}

/* Adds names[index] in quotes. An ambiguous name gets its number. */
static void add_name(const struct play_sql_writer *writer, const char *before, const char *const *names, size_t index) {
    const char *quotes = writer->quotes;
    const char *name = names[index];
    if (!is_ambiguous(writer, names, index)) {
        text_add(writer->out, "%s%c%s%c", before, quotes[0], name, quotes[1]);
        return;
    }
    size_t length = encoding_prefix_length(name, strlen(name), NAME_BYTES);
    text_add(writer->out, "%s%c%.*s %zu%c", before, quotes[0], (int)length, name, index + 1, quotes[1]);
}

/* The unnamed table is t, or "t 0" if the schedule declares a table t. */
static void add_table(const struct play_sql_writer *writer, const char *before, size_t table) {
    const char *quotes = writer->quotes;
    if (table > 0) {
        add_name(writer, before, writer->schedule->tables, table);
        return;
    }

    for (size_t i = 1; i < writer->schedule->table_count; i++) {
        if (strcasecmp(writer->schedule->tables[i], "t") == 0) {
            text_add(writer->out, "%s%ct 0%c", before, quotes[0], quotes[1]);
            return;
        }
    }
    text_add(writer->out, "%st", before);
}

static bool searches_index(const struct play_sql_writer *writer) {
    return sql_is_innodb(writer->dialect) && writer->played->by_index;
}

/* InnoDB locks what it scans, and its optimizer may scan all of a small table. So the SQL names the model's index. */
static bool needs_index_hint(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    if (!sql_is_innodb(writer->dialect)) {
        return false;
    }
    if (step->predicate == SCHEDULE_NONE) {
        bool tests_indexed_value = step->conditional && writer->schedule->has_value_index;
        return step->row_count > 1 || tests_indexed_value;
    }

    const struct schedule_predicate *predicate = &writer->schedule->predicates[step->predicate];
    return writer->schedule->has_value_index || predicate->first != SCHEDULE_ALL_ROWS.first ||
           predicate->last != SCHEDULE_ALL_ROWS.last;
}

static void add_index(const struct play_sql_writer *writer, const char *before, const char *after) {
    if (searches_index(writer)) {
        text_add(writer->out, "%sby_value_%d%s", before, writer->step->table + 1, after);
    } else {
        text_add(writer->out, "%sPRIMARY%s", before, after);
    }
}

/* Adds the table that the step searches. */
static void add_target(const struct play_sql_writer *writer, const char *before) {
    add_table(writer, before, writer->step->table);
    if (needs_index_hint(writer)) {
        add_index(writer, " FORCE INDEX (", ")");
    }
}

/* Whether an id or a value can be negative. The remainder of such a number is negative in SQL, but not in a schedule. */
static bool has_negatives(const struct schedule *schedule) {
    for (size_t i = 0; i < schedule->row_count; i++) {
        if (schedule->rows[i].id < 0 || schedule->rows[i].value < 0) {
            return true;
        }
    }
    for (size_t i = 0; i < schedule->step_count; i++) {
        if (schedule->steps[i].value.constant < 0) {
            return true;
        }
    }
    return false;
}

static void add_remainder(const struct play_sql_writer *writer, const char *column, int64_t modulus) {
    bool is_oracle = writer->dialect == SQL_ORACLE;
    if (has_negatives(writer->schedule)) {
        text_add(writer->out,
                 is_oracle ? "MOD(MOD(%s, %" PRId64 ") + %" PRId64 ", %" PRId64 ")"
                           : "(%s %% %" PRId64 " + %" PRId64 ") %% %" PRId64,
                 column, modulus, modulus, modulus);
    } else {
        text_add(writer->out, is_oracle ? "MOD(%s, %" PRId64 ")" : "%s %% %" PRId64, column, modulus);
    }
}

static void add_test(const struct play_sql_writer *writer, const char **joint, struct condition test) {
    const char *sign = test.operator == CONDITION_NE ? "<>" : condition_signs[test.operator];
    const char *column = test.of_id ? "id" : "v";
    if (test.operator == CONDITION_TRUE) {
        return;
    }

    if (test.modulus == 0) {
        text_add(writer->out, " %s %s", *joint, column);
    } else {
        text_add(writer->out, " %s ", *joint);
        add_remainder(writer, column, test.modulus);
    }
    text_add(writer->out, " %s %" PRId64, sign, test.constant);
    *joint = "AND";
}

/* Whether one of the predicate's two tests is a bound on the id that excludes `id`. */
static bool tests_exclude(const struct schedule_predicate *predicate, int64_t id) {
    const struct condition *tests[] = {&predicate->condition, &predicate->also};
    for (size_t i = 0; i < 2; i++) {
        if (!schedule_is_filter(tests[i]) && !condition_holds(tests[i], id, 0)) {
            return true;
        }
    }
    return false;
}

/* Adds the bounds of the predicate's range that its two tests do not state. */
static void add_bounds(const struct play_sql_writer *writer, const char **joint,
                       const struct schedule_predicate *predicate) {
    if (predicate->first != SCHEDULE_ALL_ROWS.first && !tests_exclude(predicate, predicate->first - 1)) {
        struct condition lower = {.operator = CONDITION_GE, .of_id = true, .constant = predicate->first};
        add_test(writer, joint, lower);
    }
    if (predicate->last != SCHEDULE_ALL_ROWS.last && !tests_exclude(predicate, predicate->last + 1)) {
        struct condition upper = {.operator = CONDITION_LE, .of_id = true, .constant = predicate->last};
        add_test(writer, joint, upper);
    }
}

static int64_t id_at(const struct play_sql_writer *writer, uint32_t position) {
    return writer->schedule->rows[writer->schedule->row_list[writer->step->first_row + position]].id;
}

static void add_where(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    /* The word before the next test. Without a predicate, the code below writes "WHERE id ..." itself, so a further
     * test begins with AND. */
    const char *joint = step->predicate != SCHEDULE_NONE ? "WHERE" : "AND";
    if (step->predicate != SCHEDULE_NONE) {
        const struct schedule_predicate *predicate = &writer->schedule->predicates[step->predicate];
        add_test(writer, &joint, predicate->condition);
        add_test(writer, &joint, predicate->also);
        add_bounds(writer, &joint, predicate);
    } else if (step->row_count == 1) {
        text_add(writer->out, " WHERE id = %" PRId64, id_at(writer, 0));
    } else {
        for (uint32_t i = 0; i < step->row_count; i++) {
            text_add(writer->out, "%s%" PRId64, i == 0 ? " WHERE id IN (" : ", ", id_at(writer, i));
        }
        text_add(writer->out, ")");
    }

    add_test(writer, &joint, step->condition);
}

/* MySQL reads the table that a statement changes only through a derived table. */
static void add_subquery(const struct play_sql_writer *writer, const struct schedule_row *source) {
    if (writer->dialect == SQL_MYSQL && source->table == writer->step->table) {
        add_table(writer, "COALESCE((SELECT v FROM (SELECT v FROM ", source->table);
        text_add(writer->out, " WHERE id = %" PRId64 ") AS s), 0)", source->id);
    } else {
        add_table(writer, "COALESCE((SELECT v FROM ", source->table);
        text_add(writer->out, " WHERE id = %" PRId64 "), 0)", source->id);
    }
}

/* A value that the application computes is a constant, or a parameter if the step never ran. */
static void add_value(const struct play_sql_writer *writer) {
    const struct schedule_value *value = &writer->step->value;
    switch (value->form) {
    case SCHEDULE_CONSTANT: text_add(writer->out, "%" PRId64, value->constant); return;
    case SCHEDULE_ANY:
    case SCHEDULE_LAST_READ:
        if (writer->played->has_operand) {
            text_add(writer->out, "%" PRId64, writer->played->operand);
        } else {
            text_add(writer->out, "?");
        }
        return;
    case SCHEDULE_ADD: text_add(writer->out, "v"); break;
    /* As in w1(x,@y+1), where the statement itself reads y. */
    case SCHEDULE_INSIDE: add_subquery(writer, &writer->schedule->rows[value->row]); break;
    }

    if (value->constant != 0) {
        text_add(writer->out, " %c %jd", value->constant < 0 ? '-' : '+', imaxabs(value->constant));
    }
}

/* ---- SELECT ---- */

/* Adds the table hints of SQL Server, such as " WITH (UPDLOCK, NOWAIT)". */
static void add_hints(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    const struct {
        bool applies;
        const char *name;
    } hints[] = {{step->kind == SCHEDULE_UPDATE_LOCK, "UPDLOCK"},
                 {step->kind == SCHEDULE_SHARE_LOCK && !step->holds_range, "REPEATABLEREAD"},
                 {step->holds_range, "HOLDLOCK"},
                 {step->skip, "READPAST"},
                 {step->nowait, "NOWAIT"}};

    bool any = false;
    for (size_t i = 0; i < sizeof hints / sizeof hints[0]; i++) {
        if (hints[i].applies) {
            text_add(writer->out, "%s%s", any ? ", " : " WITH (", hints[i].name);
            any = true;
        }
    }
    if (any) {
        text_add(writer->out, ")");
    }
}

static void add_locking_clause(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    bool weak = step->weak_lock && writer->dialect == SQL_POSTGRES && writer->algorithm->engine != NULL;
    if (step->kind == SCHEDULE_UPDATE_LOCK || writer->dialect == SQL_ORACLE) {
        text_add(writer->out, weak ? " FOR NO KEY UPDATE" : " FOR UPDATE");
    } else if (writer->dialect == SQL_MARIADB) {
        text_add(writer->out, " LOCK IN SHARE MODE");
    } else {
        text_add(writer->out, weak ? " FOR KEY SHARE" : " FOR SHARE");
    }

    if (step->nowait) {
        text_add(writer->out, " NOWAIT");
    }
    if (step->skip) {
        text_add(writer->out, " SKIP LOCKED");
    }
}

static void add_limit(const struct play_sql_writer *writer, bool locks) {
    text_add(writer->out, searches_index(writer) ? " ORDER BY v, id" : " ORDER BY id");
    if (writer->dialect == SQL_ORACLE) { /* Oracle refuses FETCH FIRST with FOR UPDATE */
        text_add(writer->out, locks ? " /* the client fetches %" PRIu32 " */" : " FETCH FIRST %" PRIu32 " ROWS ONLY",
                 writer->step->limit);
    } else if (writer->dialect != SQL_SQLSERVER) {
        text_add(writer->out, " LIMIT %" PRIu32, writer->step->limit);
    }
}

static void add_select(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    bool locks = step->kind == SCHEDULE_UPDATE_LOCK || step->kind == SCHEDULE_SHARE_LOCK;
    if (writer->dialect == SQL_SQLITE &&
        step->kind == SCHEDULE_UPDATE_LOCK) { /* an empty update takes the write lock */
        add_table(writer, "UPDATE ", step->table);
        text_add(writer->out, " SET v = v WHERE 0; ");
    }

    text_add(writer->out, "SELECT ");
    if (writer->dialect == SQL_SQLSERVER && step->limit > 0) {
        text_add(writer->out, "TOP (%" PRIu32 ") ", step->limit);
    }
    add_target(writer, "* FROM ");
    if (writer->dialect == SQL_SQLSERVER) {
        add_hints(writer);
    }

    add_where(writer);
    if (step->limit > 0) {
        add_limit(writer, locks);
    }
    if (locks && writer->dialect != SQL_SQLSERVER && writer->dialect != SQL_SQLITE) {
        add_locking_clause(writer);
    }
}

/* ---- BEGIN ---- */

/* Returns the end of an engine's name, such as "rc" for postgres-rc. That is the level which a user sets in SQL. The
 * level that the engine really provides may differ. */
static const char *variant_of(const struct cc_ops *algorithm) {
    const char *dash = strrchr(algorithm->name, '-');
    bool models_database = algorithm->engine != NULL || algorithm->distributed != NULL;
    return models_database && dash != NULL ? dash + 1 : "";
}

/* The level that the transaction sets, in the form of a variant: "rc". */
static const char *short_level_of(const struct play_sql_writer *writer) {
    static const char *const snapshots[SQL_DIALECTS] = {[SQL_POSTGRES] = "rr",        [SQL_MYSQL] = "rr",
                                                        [SQL_MARIADB] = "rr",         [SQL_SQLITE] = "ser",
                                                        [SQL_SQLSERVER] = "snapshot", [SQL_ORACLE] = "ser"};
    bool asks_for_level = writer->step->level != 0;
    int level = writer->step->level - 1;

    if (writer->algorithm->product == NULL) {
        const char *variant = variant_of(writer->algorithm);
        bool asks_for_variant = variant[0] != '\0' && level == (int)writer->algorithm->level;
        if (!asks_for_level || asks_for_variant) {
            return variant;
        }
    } else if (!asks_for_level) {
        level = (int)product_default_level(writer->algorithm, writer->play->options);
    }
    return level == LEVEL_SI ? snapshots[writer->dialect] : judge_level_names[level];
}

/* Returns NULL if the transaction sets no level. */
static const char *level_of(const struct play_sql_writer *writer) {
    static const struct {
        const char *name, *sql;
    } levels[] = {{"ru", "READ UNCOMMITTED"}, {"rc", "READ COMMITTED"}, {"rcsi", "READ COMMITTED"},
                  {"rr", "REPEATABLE READ"},  {"snapshot", "SNAPSHOT"}, {"ser", "SERIALIZABLE"}};

    const char *name = short_level_of(writer);
    for (size_t i = 0; i < sizeof levels / sizeof levels[0]; i++) {
        if (strcmp(name, levels[i].name) == 0) {
            return levels[i].sql;
        }
    }
    return NULL;
}

/* Returns the value of a duration that differs from its default, or -1. */
static int64_t changed_duration_ms(const struct play *play, const char *name) {
    const struct option *option = play->algorithm->engine != NULL ? option_find(play->algorithm->options, name) : NULL;
    if (option == NULL || has_option(play, name, option->fallback)) {
        return -1;
    }

    int64_t value_ns;
    memcpy(&value_ns, (const char *)play->options + option->offset, sizeof value_ns);
    const int64_t ns_per_ms = 1000000;
    if (value_ns / ns_per_ms >= INT32_MAX) {
        return INT32_MAX;
    }
    return (value_ns + ns_per_ms - 1) / ns_per_ms;
}

/* Adds the settings of the connection that stand for the algorithm's options. */
static void add_session(const struct play_sql_writer *writer) {
    static const struct {
        const char *option, *statement;
        int64_t unit_ms;
    } timeouts[SQL_DIALECTS] = {[SQL_POSTGRES] = {"lock_timeout", "SET lock_timeout =", 1},
                                [SQL_MYSQL] = {"lock_timeout", "SET innodb_lock_wait_timeout =", 1000},
                                [SQL_MARIADB] = {"lock_timeout", "SET innodb_lock_wait_timeout =", 1000},
                                [SQL_SQLITE] = {"busy_timeout", "PRAGMA busy_timeout =", 1},
                                [SQL_SQLSERVER] = {"lock_timeout", "SET LOCK_TIMEOUT", 1}};

    const char *option = timeouts[writer->dialect].option;
    int64_t timeout_ms = option != NULL ? changed_duration_ms(writer->play, option) : -1;
    int64_t unit_ms = timeouts[writer->dialect].unit_ms;
    bool has_changed_timeout = timeout_ms >= 0;
    if (has_changed_timeout) {
        int64_t units_rounded_up = (timeout_ms + unit_ms - 1) / unit_ms;
        text_add(writer->out, "%s %" PRId64 "; ", timeouts[writer->dialect].statement, units_rounded_up);
    }

    if (has_option(writer->play, "snapshot_isolation", "yes") && sql_is_innodb(writer->dialect)) {
        text_add(writer->out, "SET innodb_snapshot_isolation = ON; ");
    }
}

/* SQLite has no READ ONLY transactions, but a connection can be read-only. */
static void add_sqlite_begin(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    if (step->read_only || writer->played->restarts) {
        text_add(writer->out, "PRAGMA query_only = %s; ", step->read_only ? "ON" : "OFF");
    }
    bool is_immediate_by_option = !step->read_only && has_option(writer->play, "begin", "immediate");
    bool immediate = step->immediate || is_immediate_by_option;
    text_add(writer->out, immediate ? "BEGIN IMMEDIATE" : "BEGIN");
}

static void add_with_level(const struct play_sql_writer *writer, const char *command) {
    const char *level = level_of(writer);
    text_add(writer->out, "%s", command);
    if (level != NULL) {
        text_add(writer->out, " ISOLATION LEVEL %s", level);
    }
}

static void add_postgres_begin(const struct play_sql_writer *writer) {
    add_with_level(writer, "BEGIN");
    if (writer->step->read_only) {
        text_add(writer->out, " READ ONLY");
    }
    if (writer->step->deferrable) {
        text_add(writer->out, " DEFERRABLE");
    }
}

static void add_innodb_begin(const struct play_sql_writer *writer) {
    add_with_level(writer, "SET TRANSACTION");
    text_add(writer->out, "; START TRANSACTION");

    const char *separator = " ";
    if (writer->step->read_only) {
        text_add(writer->out, " READ ONLY");
        separator = ", ";
    }
    if (writer->step->snapshot) {
        text_add(writer->out, "%sWITH CONSISTENT SNAPSHOT", separator);
    }
}

static void add_begin(const struct play_sql_writer *writer) {
    struct text *out = writer->out;
    bool is_running = writer->played->outcome == PLAY_OK && !writer->played->begins;
    if (is_running) { /* a second BEGIN would commit under InnoDB */
        text_add(out, writer->dialect == SQL_POSTGRES ? "BEGIN" : "/* the transaction is running already */");
        return;
    }

    if (writer->played->restarts && writer->dialect == SQL_POSTGRES) { /* the other engines have rolled back */
        text_add(out, "ROLLBACK; ");
    }
    add_session(writer);

    if (writer->dialect == SQL_SQLITE) {
        add_sqlite_begin(writer);
    } else if (writer->dialect == SQL_POSTGRES) {
        add_postgres_begin(writer);
    } else if (sql_is_innodb(writer->dialect)) {
        add_innodb_begin(writer);
    } else if (writer->dialect == SQL_SQLSERVER) {
        add_with_level(writer, "SET TRANSACTION");
        text_add(out, "; BEGIN TRANSACTION");
    } else if (writer->dialect == SQL_ORACLE && writer->step->read_only) { /* it cannot be combined with a level */
        text_add(out, "SET TRANSACTION READ ONLY");
    } else {
        add_with_level(writer, "SET TRANSACTION");
    }
}

/* ---- Steps ---- */

static void add_lock_table(const struct play_sql_writer *writer) {
    bool lacks = writer->dialect == SQL_SQLSERVER;
    add_table(writer, lacks ? "/* no such statement: LOCK TABLE " : "LOCK TABLE ", writer->step->table);
    text_add(writer->out, " IN %s MODE%s", table_mode_sql[writer->step->table_mode], lacks ? " */" : "");
}

/* A DELETE takes FORCE INDEX only in the form for several tables. MySQL has a hint for the plain form. */
static void add_delete(const struct play_sql_writer *writer) {
    size_t table = writer->step->table;
    if (!needs_index_hint(writer)) {
        add_table(writer, "DELETE FROM ", table);
    } else if (writer->dialect == SQL_MYSQL) {
        add_table(writer, "DELETE /*+ INDEX(", table);
        add_index(writer, " ", ") */");
        add_table(writer, " FROM ", table);
    } else {
        add_table(writer, "DELETE ", table);
        add_target(writer, " FROM ");
    }
    add_where(writer);
}

static void add_statement(const struct play_sql_writer *writer) {
    const struct schedule_step *step = writer->step;
    const char *const *savepoints = (const char *const *)writer->schedule->savepoints;
    bool is_sqlserver = writer->dialect == SQL_SQLSERVER;
    switch (step->kind) {
    case SCHEDULE_BEGIN: add_begin(writer); break;
    case SCHEDULE_WRITE:
        add_target(writer, "UPDATE ");
        text_add(writer->out, " SET v = ");
        add_value(writer);
        add_where(writer);
        break;
    case SCHEDULE_INSERT:
        add_table(writer, "INSERT INTO ", step->table);
        text_add(writer->out, " VALUES (%" PRId64 ", ", id_at(writer, 0));
        add_value(writer);
        text_add(writer->out, ")");
        break;
    case SCHEDULE_DELETE: add_delete(writer); break;
    case SCHEDULE_SAVEPOINT:
        add_name(writer, is_sqlserver ? "SAVE TRANSACTION " : "SAVEPOINT ", savepoints, step->savepoint);
        break;
    case SCHEDULE_ROLLBACK_TO:
        add_name(writer, is_sqlserver ? "ROLLBACK TRANSACTION " : "ROLLBACK TO SAVEPOINT ", savepoints,
                 step->savepoint);
        break;
    case SCHEDULE_COMMIT: text_add(writer->out, "COMMIT"); break;
    case SCHEDULE_ROLLBACK: text_add(writer->out, "ROLLBACK"); break;
    case SCHEDULE_LOCK_TABLE: add_lock_table(writer); break;
    default: add_select(writer); break;
    }
}

void play_sql_add_step(const struct play *play, uint32_t index, struct text *out) {
    static const struct schedule_step implied_commit = {.kind = SCHEDULE_COMMIT};
    struct play_sql_writer writer = writer_of(play, out);
    writer.step = index < play->written_count ? &play->schedule->steps[index] : &implied_commit;
    writer.played = &play->steps[index];

    if (writer.played->begins && writer.step->kind != SCHEDULE_BEGIN) {
        add_begin(&writer);
        text_add(out, "; ");
    }
    if (writer.step->kind == SCHEDULE_LOCK_STEP || writer.step->kind == SCHEDULE_VALIDATE) {
        text_add(out, "-- SQL has no statement for this step");
        return;
    }
    add_statement(&writer);
    text_add(out, writer.step->commits ? "; COMMIT;" : ";");
}

/* After an error inside a savepoint, PostgreSQL keeps the earlier locks until the client rolls back. */
const char *play_sql_after(const struct play *play, uint32_t index) {
    const struct engine *engine = play->algorithm->engine;
    return engine != NULL && engine->errors_abort && play->steps[index].in_savepoint ? "ROLLBACK;" : NULL;
}

/* ---- The setup ---- */

static bool asks_for_snapshot(const struct play *play) {
    for (size_t i = 0; i < play->written_count; i++) {
        if (play->schedule->steps[i].level - 1 == LEVEL_SI) {
            return true;
        }
    }
    return product_default_level(play->algorithm, play->options) == LEVEL_SI;
}

static void add_settings(const struct play_sql_writer *writer) {
    const char *variant = variant_of(writer->algorithm);
    if (strcmp(variant, "wal") == 0 || has_option(writer->play, "journal_mode", "wal")) {
        text_add(writer->out, "PRAGMA journal_mode = WAL;\n");
    }
    if (strcmp(variant, "rcsi") == 0 || has_option(writer->play, "read_committed_snapshot", "yes")) {
        text_add(writer->out, "ALTER DATABASE CURRENT SET READ_COMMITTED_SNAPSHOT ON;\n");
    }
    if (writer->dialect == SQL_SQLSERVER && asks_for_snapshot(writer->play)) {
        text_add(writer->out, "ALTER DATABASE CURRENT SET ALLOW_SNAPSHOT_ISOLATION ON;\n");
    }
}

void play_sql_add_setup(const struct play *play, struct text *out) {
    const struct schedule *schedule = play->schedule;
    struct play_sql_writer writer = writer_of(play, out);
    const char *integer = writer.dialect == SQL_SQLITE || writer.dialect == SQL_ORACLE ? "INTEGER" : "BIGINT";
    add_settings(&writer);

    for (size_t i = 0; i < schedule->table_count; i++) {
        add_table(&writer, "CREATE TABLE ", i);
        text_add(out, " (id %s PRIMARY KEY, v %s);\n", integer, integer);
        if (schedule->has_value_index) {
            text_add(out, "CREATE INDEX by_value_%zu", i + 1);
            add_table(&writer, " ON ", i);
            text_add(out, " (v);\n");
        }
    }

    for (size_t i = 0; i < schedule->row_count; i++) { /* PostgreSQL scans the rows in the order of their inserts */
        const struct schedule_row *row = &schedule->rows[play->by_id[i]];
        if (row->present) {
            add_table(&writer, "INSERT INTO ", row->table);
            text_add(out, " VALUES (%" PRId64 ", %" PRId64 ") /* %s */;\n", row->id, row->value, row->name);
        }
    }
    if (writer.dialect == SQL_ORACLE) {
        text_add(out, "COMMIT;\n");
    }
}

/* calibration_setup.c - makes the set-up of the config's SQL: variables, schema and rows. */
#include <inttypes.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/capacity/calibration/pgbench/table_setup.h"
#include "sim/core/base/text/spelling.h"
#include "sim/sql/define/sql_define.h"

/* ---- Variables ---- */

static void add_variable(const char *name, const char *value, struct text *out) {
    double number;
    if (text_parse_number(value, &number)) {
        text_add(out, "\\set %s %s\n", name, value);
        return;
    }
    text_add(out, "\\set %s '", name);
    for (; *value != '\0'; value++) {
        text_add(out, "%s%c", *value == '\'' ? "'" : "", *value == '\n' || *value == '\r' ? ' ' : *value);
    }
    text_add(out, "'\n");
}

static bool is_used(const struct calibration *calibration, const char *name) {
    bool found = false;
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct sql_names *names = &calibration->sources.items[s].sql->variables;
        for (size_t i = 0; i < names->count; i++) {
            found |= strcmp(names->items[i], name) == 0;
        }
    }
    return found;
}

static void add_variables(struct calibration *calibration) {
    const struct sql_names *defines = &calibration->defines;
    for (size_t i = 0; i < defines->count; i++) {
        size_t length = strcspn(defines->items[i], "=");
        const char *name = sql_arena_string(&calibration->arena, defines->items[i], length);
        const char *value = script_use_define(defines, name);
        if (value == defines->items[i] + length + 1 && is_used(calibration, name)) {
            add_variable(name, value, &calibration->setup);
        }
    }
}

/* The user's -D scale= wins over the scale of pgbench. Returns the scale. */
static int64_t define_scale(struct calibration *calibration, int64_t scale) {
    const char *given = script_use_define(&calibration->defines, "scale");
    if (given != NULL) {
        return text_parse_integer(given, &scale) && scale > 0 ? scale : 1;
    }
    SCOPED_TEXT(define);
    text_add(&define, "scale=%" PRId64, scale);
    const char *copy = sql_arena_string(&calibration->arena, define.bytes, define.length);
    sql_push(&calibration->arena, &calibration->defines, copy);
    return scale;
}

/* ---- The schema ---- */

static void assume_schema(struct calibration *calibration) {
    for (size_t i = 0; i < calibration->uses.tables.count; i++) {
        table_assume(&calibration->uses.tables.items[i], &calibration->ddl);
    }
    text_add(&calibration->notes, "The schema is assumed from the statements. Check it in the section [sql], or give "
                                  "yours with --schema.\n");
}

void calibration_report_setup(struct calibration *calibration, const char *line, const char *message) {
    line += strspn(line, " ");
    text_add(
        &calibration->errors,
        "ccsim: %s. This line of the generated set-up causes it: %.*s\nWrite the tables and their rows into a file, "
        "and give it as --schema.\n",
        message, (int)strcspn(line, "\n"), line);
}

const char *calibration_line(const char *text, size_t number) {
    for (; number > 1 && strchr(text, '\n') != NULL; number--) {
        text = strchr(text, '\n') + 1;
    }
    return text;
}

static bool define(struct calibration *calibration) {
    struct sql_script *script = &calibration->definition;
    struct sql_mistake mistake = {0};
    const char *ddl = text_string(&calibration->ddl);
    if (sql_script_read(script, ddl, calibration->ddl.length, SQL_POSTGRES, &mistake) && script->steps.count > 0) {
        sql_refuse(&mistake, script->steps.items[0]->place, "a schema has no sessions and no transaction types");
    }
    if (!mistake.found && sql_define(&calibration->schema, script, &mistake)) {
        for (size_t i = 0; i < script->setup.count; i++) {
            if (script->setup.items[i]->command == SQL_DEFINE) {
                sql_define_reveal(&calibration->schema, script->setup.items[i], 0);
            }
        }
    } else if (calibration->schema_path != NULL) {
        text_add(&calibration->errors, "%s:%u:%u: %s\n", calibration->schema_path, mistake.place.line,
                 mistake.place.column, text_string(&mistake.message));
    } else {
        calibration_report_setup(calibration, calibration_line(ddl, mistake.place.line), text_string(&mistake.message));
    }
    text_free(&mistake.message);
    return !mistake.found;
}

/* ---- Rows ---- */

static void set_rows(struct calibration *calibration, const char *setting) {
    size_t length = strcspn(setting, "=");
    char *name = text_trim(sql_arena_string(&calibration->arena, setting, length));
    char *number = spelling_standard(setting + length + (setting[length] == '='));
    SCOPED_TEXT(known);
    int64_t rows;
    bool valid = text_parse_integer(number, &rows) && rows >= 0, found = false;
    for (size_t i = 0; i < calibration->uses.tables.count; i++) {
        struct table_use *table = &calibration->uses.tables.items[i];
        size_t start = known.length + 1;
        text_add(&known, " ");
        table_add_name(table->schema, table->name, &known);
        if (valid && (sql_same_name(name, table->name) || sql_same_name(name, known.bytes + start))) {
            table->rows = rows;
            table->is_estimate = false;
            found = true;
        }
    }
    if (!found) {
        text_add(&calibration->errors, "--rows %s: expected TABLE=NUMBER with one of the tables%s\n", setting,
                 text_string(&known));
    }
    mem_free(number);
}

static bool has_own_rows(const struct calibration *calibration, const struct table_use *table) {
    bool found = false;
    for (size_t i = 0; i < calibration->definition.setup.count; i++) {
        const struct sql_query *query = calibration->definition.setup.items[i]->query;
        found |= query != NULL && query->verb == SQL_INSERT &&
                 sql_relation_find(&calibration->schema, query->target->schema, query->target->name) == table->relation;
    }
    return found;
}

static void take_server_rows(const struct calibration *calibration, struct table_use *table) {
    for (size_t i = 0; i < calibration->server_tables.count; i++) {
        const struct server_table *found = &calibration->server_tables.items[i];
        if (sql_same_name(found->name, table->name) &&
            (table->schema == NULL || sql_same_name(found->schema, table->schema))) {
            table->rows = found->rows;
            table->is_estimate = found->rows > 1000000;
            table->server_name = found->sql_name;
        }
    }
}

static void size_table(struct calibration *calibration, struct table_use *table, int64_t scale) {
    if (table->relation == NULL) {
        text_add(&calibration->errors, "%s:%zu: %s has no table %s%s\n", table->script->path, table->line,
                 calibration->schema_path != NULL ? calibration->schema_path : "the database", table->name,
                 calibration->schema_path != NULL ? "" : ". ccsim does not model views");
    } else if (has_own_rows(calibration, table)) {
        table->rows = 0;
    } else if (!table_size(table, scale)) {
        text_add(&calibration->errors, "ccsim: %s the table %s; add --rows %s=NUMBER\n",
                 table->rows < 0 ? "the scripts do not show the size of"
                                 : "a run cannot hold the more than 10 million rows of",
                 table->name, table->name);
    }
}

static void add_rows(struct calibration *calibration) {
    const struct script_uses *uses = &calibration->uses;
    struct text *out = &calibration->setup;
    bool folds = false, refers = false;
    for (size_t i = 0; i < uses->tables.count; i++) {
        folds |= uses->tables.items[i].folded_key != NULL;
        refers |= uses->tables.items[i].rows > 0 && uses->tables.items[i].relation->parents.count > 0;
    }
    text_add(out, "\n-- Generated rows. Check that each statement finds as many rows as on your server.\n");
    if (folds) {
        text_add(out,
                 "-- A larger table gets only this many rows, and the scripts' keys wrap around.\n\\set rows_most %d\n",
                 TABLE_FOLDED_ROWS);
    }
    text_add(out, "%s", refers ? "SET foreign_key_checks = 0; -- only for the set-up\n" : "");
    for (size_t i = 0; i < uses->tables.count; i++) {
        table_fill(uses, &uses->tables.items[i], out);
    }
}

static bool deletes_rows(const struct calibration *calibration) {
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count; i++) {
            const struct pgbench_command *command = &script->commands.items[i];
            if (strcasestr(command->statement->text, "delete from") != NULL) {
                return true;
            }
        }
    }
    return false;
}

bool calibration_set_up(struct calibration *calibration, int64_t scale) {
    struct script_uses *uses = &calibration->uses;
    scale = define_scale(calibration, scale);
    script_use_find(uses, &calibration->sources, &calibration->defines, NULL, NULL);
    bool is_assumed = calibration->schema_path == NULL && !calibration->has_server_schema;
    if (is_assumed) {
        assume_schema(calibration);
    } else if (calibration->has_server_schema && strstr(text_string(&calibration->ddl), CALIBRATION_TRIGGERS) != NULL) {
        text_add(&calibration->notes,
                 "The tables have triggers. The costs include the time of the triggers, but their locks are not "
                 "simulated.\n");
    }
    if (strstr(text_string(&calibration->ddl), CALIBRATION_CASCADES) != NULL && deletes_rows(calibration)) {
        text_add(&calibration->notes,
                 "A DELETE may cascade into tables that no script names. Its locks there are not simulated.\n");
    }
    if (!define(calibration)) {
        return false;
    }
    script_use_find(uses, &calibration->sources, &calibration->defines, &calibration->definition, &calibration->schema);
    for (size_t i = 0; i < uses->tables.count; i++) {
        take_server_rows(calibration, &uses->tables.items[i]);
    }
    for (size_t i = 0; i < calibration->rows.count; i++) {
        set_rows(calibration, calibration->rows.items[i]);
    }
    for (size_t i = 0; i < uses->tables.count; i++) {
        size_table(calibration, &uses->tables.items[i], scale);
    }
    if (calibration->errors.length > 0) {
        return false;
    }
    add_variables(calibration);
    text_add(&calibration->setup, "-- The schema %s.\n",
             is_assumed                       ? "is assumed from the statements"
             : calibration->has_server_schema ? "comes from the server"
                                              : "comes from --schema");
    calibration->ddl_offset = calibration->setup.length;
    text_add(&calibration->setup, "%s", text_string(&calibration->ddl));
    add_rows(calibration);
    return true;
}

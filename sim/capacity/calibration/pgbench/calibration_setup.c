/* calibration_setup.c - makes the set-up of the config's SQL: variables, schema and rows. */
#include <inttypes.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/capacity/calibration/pgbench/table_setup.h"
#include "sim/core/base/text/spelling.h"
#include "sim/sql/define/sql_define.h"
#include "sim/sql/read/sql_mention.h"

/* ---- Variables ---- */

static void add_variable(const char *name, const char *value, struct text *out) {
    double number;
    if (text_parse_number(value, &number)) {
        text_add(out, "\\set %s %s\n", name, value);
        return;
    }

    text_add(out, "\\set %s '", name);
    for (; *value != '\0'; value++) {
        if (*value == '\'') {
            text_add(out, "''");
        } else if (*value == '\n' || *value == '\r') {
            text_add(out, " ");
        } else {
            text_add(out, "%c", *value);
        }
    }
    text_add(out, "'\n");
}

static bool is_used(const struct calibration *calibration, const char *name) {
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct sql_names *names = &calibration->sources.items[s].sql->variables;
        for (size_t i = 0; i < names->count; i++) {
            if (strcmp(names->items[i], name) == 0) {
                return true;
            }
        }
    }
    return false;
}

static void add_variables(struct calibration *calibration) {
    const struct sql_names *defines = &calibration->defines;
    for (size_t i = 0; i < defines->count; i++) {
        size_t length = strcspn(defines->items[i], "=");
        const char *name = sql_arena_string(&calibration->arena, defines->items[i], length);
        const char *value = script_use_define(defines, name);
        bool is_last_definition = value == defines->items[i] + length + 1;
        if (is_last_definition && is_used(calibration, name)) {
            add_variable(name, value, &calibration->setup);
        }
    }
}

/* The user's -D scale= wins over the scale of pgbench. Returns the scale. */
static int64_t define_scale(struct calibration *calibration, int64_t scale) {
    const char *given = script_use_define(&calibration->defines, "scale");
    if (given != NULL) {
        bool is_valid = text_parse_integer(given, &scale) && scale > 0;
        return is_valid ? scale : 1;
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

static bool read_schema(struct calibration *calibration, struct sql_mistake *mistake) {
    struct sql_script *script = &calibration->definition;
    bool is_read =
        sql_script_read(script, text_string(&calibration->ddl), calibration->ddl.length, SQL_POSTGRES, mistake);
    if (is_read && script->steps.count > 0) {
        sql_refuse(mistake, script->steps.items[0]->place, "a schema has no sessions and no transaction types");
    }
    if (mistake->found || !sql_define(&calibration->schema, script, mistake)) {
        return false;
    }

    for (size_t i = 0; i < script->setup.count; i++) {
        if (script->setup.items[i]->command == SQL_DEFINE) {
            sql_define_reveal(&calibration->schema, script->setup.items[i], 0);
        }
    }
    return true;
}

static void report_mistake(struct calibration *calibration, const struct sql_mistake *mistake) {
    const char *message = text_string(&mistake->message);
    if (calibration->schema_path != NULL) {
        uint32_t line = mistake->place.line;
        const char *path = sql_pieces_locate(&calibration->schema_files, &line);
        text_add(&calibration->errors, "%s:%u:%u: %s\n", path, line, mistake->place.column, message);
    } else {
        const char *line = calibration_line(text_string(&calibration->ddl), mistake->place.line);
        calibration_report_setup(calibration, line, message);
    }
}

static bool define_schema(struct calibration *calibration) {
    struct sql_mistake mistake = {0};
    if (!read_schema(calibration, &mistake)) {
        report_mistake(calibration, &mistake);
    }
    text_free(&mistake.message);
    return !mistake.found;
}

/* ---- Rows ---- */

/* Parses the NUMBER of TABLE=NUMBER. */
static bool parse_rows(const char *setting, int64_t *rows) {
    const char *equals = strchr(setting, '=');
    if (equals == NULL) {
        return false;
    }

    char *number = spelling_standard(equals + 1);
    bool is_number = text_parse_integer(number, rows);
    mem_free(number);
    return is_number && *rows >= 0;
}

/* Applies one --rows. */
static void set_rows(struct calibration *calibration, const char *setting) {
    const char *name = text_trim(sql_arena_string(&calibration->arena, setting, strcspn(setting, "=")));
    int64_t rows = 0;
    bool has_number = parse_rows(setting, &rows);

    SCOPED_TEXT(table_names);
    bool is_applied = false;
    for (size_t i = 0; i < calibration->uses.tables.count; i++) {
        struct table_use *table = &calibration->uses.tables.items[i];
        SCOPED_TEXT(full_name);
        table_add_name(table->schema, table->name, &full_name);
        text_add(&table_names, " %s", full_name.bytes);

        bool is_named = sql_same_name(name, table->name) || sql_same_name(name, full_name.bytes);
        if (has_number && is_named) {
            table->rows = rows;
            table->is_estimate = false;
            is_applied = true;
        }
    }

    if (!is_applied) {
        text_add(&calibration->errors, "--rows %s: expected TABLE=NUMBER with one of the tables%s\n", setting,
                 text_string(&table_names));
    }
}

/* Whether the user's schema inserts rows into the table. */
static bool has_own_rows(const struct calibration *calibration, const struct table_use *table) {
    for (size_t i = 0; i < calibration->definition.setup.count; i++) {
        const struct sql_query *query = calibration->definition.setup.items[i]->query;
        if (query == NULL || query->verb != SQL_INSERT) {
            continue;
        }
        if (sql_relation_find(&calibration->schema, query->target->schema, query->target->name) == table->relation) {
            return true;
        }
    }
    return false;
}

static void take_server_rows(const struct calibration *calibration, struct table_use *table) {
    for (size_t i = 0; i < calibration->server_tables.count; i++) {
        const struct server_table *found = &calibration->server_tables.items[i];
        bool schema_matches = table->schema == NULL || sql_same_name(found->schema, table->schema);
        if (schema_matches && sql_same_name(found->name, table->name)) {
            table->rows = found->rows;
            table->is_estimate = found->rows > 1000000; /* calibration_server.c counts only smaller tables */
            table->server_name = found->sql_name;
        }
    }
}

static void report_missing_table(struct calibration *calibration, const struct table_use *table) {
    text_add(&calibration->errors, "%s:%zu: ", table->script->path, table->line);
    if (calibration->schema_path != NULL) {
        text_add(&calibration->errors, "%s has no table %s\n", calibration->schema_path, table->name);
    } else {
        text_add(&calibration->errors, "the database has no table %s. ccsim does not model views\n", table->name);
    }
}

static void size_table(struct calibration *calibration, struct table_use *table, int64_t scale) {
    if (table->relation == NULL) {
        report_missing_table(calibration, table);
    } else if (has_own_rows(calibration, table)) {
        table->rows = 0;
    } else if (!table_size(table, scale)) {
        const char *problem = table->rows < 0 ? "the scripts do not show the size of"
                                              : "a run cannot hold the more than 10 million rows of";
        text_add(&calibration->errors, "ccsim: %s the table %s; add --rows %s=NUMBER\n", problem, table->name,
                 table->name);
    }
}

/* The user's --rows overrides the server's count. */
static bool size_tables(struct calibration *calibration, int64_t scale) {
    struct script_uses *uses = &calibration->uses;
    for (size_t i = 0; i < uses->tables.count; i++) {
        take_server_rows(calibration, &uses->tables.items[i]);
    }
    for (size_t i = 0; i < calibration->rows.count; i++) {
        set_rows(calibration, calibration->rows.items[i]);
    }

    for (size_t i = 0; i < uses->tables.count; i++) {
        size_table(calibration, &uses->tables.items[i], scale);
    }
    return calibration->errors.length == 0;
}

static void add_rows(struct calibration *calibration) {
    const struct script_uses *uses = &calibration->uses;
    struct text *out = &calibration->setup;
    bool has_wrapping_keys = false, has_foreign_keys = false;
    for (size_t i = 0; i < uses->tables.count; i++) {
        const struct table_use *table = &uses->tables.items[i];
        if (table->folded_key != NULL) {
            has_wrapping_keys = true;
        }
        if (table->rows > 0 && table->relation->parents.count > 0) {
            has_foreign_keys = true;
        }
    }

    text_add(out, "\n-- Generated rows. Check that each statement finds as many rows as on your server.\n");
    if (has_wrapping_keys) {
        text_add(out,
                 "-- A larger table gets only this many rows, and the scripts' keys wrap around.\n\\set rows_most %d\n",
                 TABLE_FOLDED_ROWS);
    }
    if (has_foreign_keys) {
        text_add(out, "SET foreign_key_checks = 0; -- only for the set-up\n");
    }
    for (size_t i = 0; i < uses->tables.count; i++) {
        table_fill(uses, &uses->tables.items[i], out);
    }
}

static bool deletes_rows(const struct calibration *calibration) {
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count; i++) {
            const struct pgbench_command *command = &script->commands.items[i];
            if (sql_mentions(command->statement->text, SQL_POSTGRES, "delete from")) {
                return true;
            }
        }
    }
    return false;
}

/* The server's schema has a comment for each column whose change cascades into a table outside the scripts. */
static bool updates_cascading_column(const struct calibration *calibration) {
    for (size_t t = 0; t < calibration->uses.tables.count; t++) {
        const struct table_use *table = &calibration->uses.tables.items[t];
        for (size_t i = 0; i < table->uses.count; i++) {
            const struct column_use *use = &table->uses.items[i];
            if (use->kind != USE_UPDATE) {
                continue;
            }

            SCOPED_TEXT(comment);
            text_add(&comment, CALIBRATION_UPDATE_CASCADES " %s.%s\n", table->name, use->column);
            if (strcasestr(text_string(&calibration->ddl), comment.bytes) != NULL) {
                return true;
            }
        }
    }
    return false;
}

static void note_missing_locks(struct calibration *calibration) {
    const char *ddl = text_string(&calibration->ddl);
    if (calibration->has_server_schema && strstr(ddl, CALIBRATION_TRIGGERS) != NULL) {
        text_add(&calibration->notes,
                 "The tables have triggers. The costs include the time of the triggers, but their locks are not "
                 "simulated.\n");
    }
    if (strstr(ddl, CALIBRATION_CASCADES) != NULL && deletes_rows(calibration)) {
        text_add(&calibration->notes,
                 "A DELETE may cascade into tables that no script names. Its locks there are not simulated.\n");
    }
    if (updates_cascading_column(calibration)) {
        text_add(&calibration->notes,
                 "An UPDATE may cascade into tables that no script names. Its locks there are not simulated.\n");
    }
}

static void add_schema(struct calibration *calibration) {
    struct text *out = &calibration->setup;
    if (calibration->has_server_schema) {
        text_add(out, "-- The schema comes from the server.\n");
    } else if (calibration->schema_path != NULL) {
        text_add(out, "-- The schema comes from --schema.\n");
    } else {
        text_add(out, "-- The schema is assumed from the statements.\n");
    }

    calibration->ddl_offset = out->length;
    text_add(out, "%s", text_string(&calibration->ddl));
}

bool calibration_set_up(struct calibration *calibration, int64_t scale) {
    struct script_uses *uses = &calibration->uses;
    scale = define_scale(calibration, scale);
    /* Find the uses again, because the ranges of the keys may depend on :scale. */
    script_use_find_without_schema(uses, &calibration->sources, &calibration->defines);
    if (calibration->schema_path == NULL && !calibration->has_server_schema) {
        assume_schema(calibration);
    }
    note_missing_locks(calibration);
    if (!define_schema(calibration)) {
        return false;
    }

    /* The schema shows to which table each column belongs, and adds the uses by constraints. */
    script_use_find(uses, &calibration->sources, &calibration->defines, &calibration->definition, &calibration->schema);
    if (!size_tables(calibration, scale)) {
        return false;
    }

    add_variables(calibration);
    add_schema(calibration);
    add_rows(calibration);
    return true;
}

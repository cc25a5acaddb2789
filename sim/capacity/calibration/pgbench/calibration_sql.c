/* calibration_sql.c - writes the section [sql] of the config, and traces its mistakes back to the user's files. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/capacity/calibration/pgbench/table_setup.h"

static size_t count_lines(const char *text, size_t length) {
    size_t count = 0;
    for (size_t i = 0; i < length; i++) {
        count += text[i] == '\n';
    }
    return count;
}

/* Copies SQL into the config. A line that starts with `[` is indented, because it would otherwise begin a new
 * section. `is_one_line` joins the lines, for commands such as \set. */
static void add_text(const char *text, bool is_one_line, struct text *out) {
    for (const char *at = text; *at != '\0'; at++) {
        if (is_one_line && at[strspn(at, " ")] == '\n') {
            at += strspn(at, " \t\n") - 1;
            text_add(out, " ");
        } else {
            text_add(out, "%s%c", *at == '[' && out->bytes[out->length - 1] == '\n' ? " " : "", *at);
        }
    }
}

static bool assigns(const struct pgbench_script *script, const struct sql_statement *statement, const char *variable) {
    bool found = false;
    for (size_t i = 0; i < statement->stores.count; i++) {
        found |= script->sql->variables.items[statement->stores.items[i]] == variable;
    }
    return found;
}

/* Whether an earlier use has already reduced the variable modulo the table's size (folding, see table_setup.h). */
static bool is_folded(const struct pgbench_script *script, const struct table_use *table,
                      const struct column_use *use) {
    const struct pgbench_command *since = use->command;
    while (!script->branches && since > script->commands.items &&
           !assigns(script, since[-1].statement, use->value.variable)) {
        since--;
    }
    bool found = false;
    for (const struct column_use *earlier = table->uses.items; earlier < use; earlier++) {
        found |=
            earlier->value.variable == use->value.variable && earlier->command >= since && table_folds(table, earlier);
    }
    return found;
}

static void add_folds(const struct script_uses *uses, const struct pgbench_script *script,
                      const struct pgbench_command *command, struct text *out) {
    for (size_t t = 0; t < uses->tables.count; t++) {
        const struct table_use *table = &uses->tables.items[t];
        for (size_t i = 0; i < table->uses.count; i++) {
            const struct column_use *use = &table->uses.items[i];
            if (use->command == command && table_folds(table, use) && !is_folded(script, table, use)) {
                text_add(out, "\\set %s %" PRId64 " + (:%s - %" PRId64 ") %% :rows_most\n", use->value.variable,
                         table->first_key, use->value.variable, table->first_key);
            }
        }
    }
}

static void add_script(const struct calibration *calibration, size_t index, struct text *out) {
    const struct pgbench_script *script = &calibration->sources.items[index];
    size_t counted = 0, line = 1;
    text_add(out, "\n-- transaction %s, weight %" PRId64 "\n", script->name, script->weight);
    for (size_t i = 0; i < script->commands.count; i++) {
        struct pgbench_command *command = &script->commands.items[i];
        const struct sql_statement *statement = command->statement;
        add_folds(&calibration->uses, script, command, out);
        line += count_lines(out->bytes + counted, out->length - counted);
        counted = out->length;
        command->config_line = line;
        text_add(out, "%s", command->think_time ? "-- system.think_time replaces " : "");
        add_text(statement->text, !pgbench_is_sql(command), out);
        if (statement->gset != NULL) {
            text_add(out, " %s", statement->gset);
        } else if (pgbench_is_sql(command)) {
            text_add(out, ";");
        }
        if (index < calibration->scripts.count) {
            calibration_add_cost(calibration, index, i, out);
        }
        text_add(out, "\n");
    }
}

void calibration_write_sql(struct calibration *calibration, size_t first, size_t count, struct text *out) {
    text_add(out, "\n[workload]\nname         = sql\n\n[sql]\n");
    calibration->ddl_line =
        1 + count_lines(out->bytes, out->length) + count_lines(calibration->setup.bytes, calibration->ddl_offset);
    add_text(calibration->setup.bytes, false, out);
    for (size_t s = 0; s < calibration->sources.count; s++) {
        for (size_t i = 0; i < calibration->sources.items[s].commands.count; i++) {
            calibration->sources.items[s].commands.items[i].config_line = SIZE_MAX;
        }
        if (s >= first && s < first + count) {
            add_script(calibration, s, out);
        }
    }
}

void calibration_report_error(struct calibration *calibration, const char *config, const char *error,
                              bool statement_failed) {
    char *rest;
    bool has_place = strncmp(error, CALIBRATION_CONFIG ":", strlen(CALIBRATION_CONFIG ":")) == 0;
    size_t line = has_place ? strtoul(error + strlen(CALIBRATION_CONFIG ":"), &rest, 10) : 0;
    if (line == 0) {
        text_add(&calibration->errors, "ccsim: %.*s\n", (int)strcspn(error, "\n"), error);
        return;
    }
    rest += strspn(rest, ":0123456789 ");
    const char *message = sql_arena_string(&calibration->arena, rest, strcspn(rest, "\n")), *path = NULL;
    size_t own_line = line + 1 - calibration->ddl_line;
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count && script->commands.items[i].config_line <= line; i++) {
            path = script->path;
            own_line = script->commands.items[i].line + line - script->commands.items[i].config_line;
        }
    }
    if (path != NULL) {
        text_add(&calibration->errors, "%s:%zu: %s\n", path, own_line, message);
        if (statement_failed) {
            text_add(
                &calibration->errors,
                "If the generated rows are the cause, add --rows TABLE=NUMBER, or give tables and rows with --schema.\n");
        }
    } else if (calibration->schema_path != NULL &&
               own_line <= count_lines(calibration->ddl.bytes, calibration->ddl.length)) {
        text_add(&calibration->errors, "%s:%zu: %s\n", calibration->schema_path, own_line, message);
    } else {
        calibration_report_setup(calibration, calibration_line(config, line), message);
    }
}

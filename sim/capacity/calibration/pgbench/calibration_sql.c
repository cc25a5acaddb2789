/* calibration_sql.c - writes the section [sql] of the config, and traces its mistakes back to the user's files. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/capacity/calibration/pgbench/table_setup.h"

static size_t count_lines(const char *text, size_t length) {
    size_t count = 0;
    for (size_t i = 0; i < length; i++) {
        if (text[i] == '\n') {
            count++;
        }
    }
    return count;
}

/* Copies a byte of SQL into the config. A line that starts with `[` is indented, because it would otherwise begin a new
 * section. */
static void add_byte(char byte, struct text *out) {
    if (byte == '[' && out->bytes[out->length - 1] == '\n') {
        text_add(out, " ");
    }
    text_add_bytes(out, &byte, 1);
}

static void add_text(const char *text, struct text *out) {
    for (const char *at = text; *at != '\0'; at++) {
        add_byte(*at, out);
    }
}

/* Like add_text, but joins the lines, for commands such as \set. */
static void add_as_one_line(const char *text, struct text *out) {
    while (*text != '\0') {
        bool is_at_line_end = text[strspn(text, " ")] == '\n';
        if (is_at_line_end) {
            text_add(out, " ");
            text += strspn(text, " \t\n");
        } else {
            add_byte(*text, out);
            text++;
        }
    }
}

static void add_command(const struct pgbench_command *command, struct text *out) {
    const struct sql_statement *statement = command->statement;
    if (command->think_time) {
        text_add(out, "-- system.think_time replaces ");
    }
    if (pgbench_is_sql(command)) {
        add_text(statement->text, out);
    } else {
        add_as_one_line(statement->text, out);
    }

    if (statement->gset != NULL) {
        text_add(out, " %s", statement->gset);
    } else if (pgbench_is_sql(command)) {
        text_add(out, ";");
    }
}

static bool assigns(const struct pgbench_script *script, const struct sql_statement *statement, const char *variable) {
    for (size_t i = 0; i < statement->stores.count; i++) {
        if (script->sql->variables.items[statement->stores.items[i]] == variable) {
            return true;
        }
    }
    return false;
}

/* Returns the first of the commands that are sure to run before the use, with the same value of its variable. */
static const struct pgbench_command *unchanged_since(const struct pgbench_script *script,
                                                     const struct column_use *use) {
    if (script->branches) {
        return use->command;
    }

    const struct pgbench_command *since = use->command;
    while (since > script->commands.items && !assigns(script, since[-1].statement, use->value.variable)) {
        since--;
    }
    return since;
}

/* Whether an earlier use has already reduced the variable modulo the table's size (folding, see table_setup.h). */
static bool is_folded(const struct pgbench_script *script, const struct table_use *table,
                      const struct column_use *use) {
    const struct pgbench_command *since = unchanged_since(script, use);
    for (const struct column_use *earlier = table->uses.items; earlier < use; earlier++) {
        bool has_same_value = earlier->value.variable == use->value.variable && earlier->command >= since;
        if (has_same_value && table_folds(table, earlier)) {
            return true;
        }
    }
    return false;
}

/* Adds a \set for each key of the command that must wrap around, because its table got fewer rows. */
static void add_key_wrapping(const struct script_uses *uses, const struct pgbench_script *script,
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
    bool is_measured = index < calibration->scripts.count;
    text_add(out, "\n-- transaction %s, weight %" PRId64 "\n", script->name, script->weight);

    size_t line = 1;
    size_t counted_bytes = 0;
    for (size_t i = 0; i < script->commands.count; i++) {
        struct pgbench_command *command = &script->commands.items[i];
        add_key_wrapping(&calibration->uses, script, command, out);

        /* This line number leads from an error in the config back to the command. */
        line += count_lines(out->bytes + counted_bytes, out->length - counted_bytes);
        counted_bytes = out->length;
        command->config_line = line;

        add_command(command, out);
        if (is_measured) {
            calibration_add_cost(calibration, index, i, out);
        }
        text_add(out, "\n");
    }
}

void calibration_write_sql(struct calibration *calibration, size_t first, size_t count, struct text *out) {
    text_add(out, "\n[workload]\nname         = sql\n\n[sql]\n");
    calibration->ddl_line =
        1 + count_lines(out->bytes, out->length) + count_lines(calibration->setup.bytes, calibration->ddl_offset);
    add_text(calibration->setup.bytes, out);

    /* A script that is left out must lose the lines that it had in an earlier config. */
    for (size_t s = 0; s < calibration->sources.count; s++) {
        for (size_t i = 0; i < calibration->sources.items[s].commands.count; i++) {
            calibration->sources.items[s].commands.items[i].config_line = SIZE_MAX;
        }
        if (s >= first && s < first + count) {
            add_script(calibration, s, out);
        }
    }
}

/* Returns the script from which a line of the config comes, and sets the line in that script. Returns NULL if the line
 * stands before all scripts. */
static const char *find_script_line(const struct calibration *calibration, size_t config_line, size_t *script_line) {
    const char *path = NULL;
    for (size_t s = 0; s < calibration->sources.count; s++) {
        const struct pgbench_script *script = &calibration->sources.items[s];
        for (size_t i = 0; i < script->commands.count; i++) {
            const struct pgbench_command *command = &script->commands.items[i];
            if (command->config_line > config_line) {
                break;
            }
            path = script->path;
            *script_line = command->line + (config_line - command->config_line);
        }
    }
    return path;
}

/* Splits "the config:LINE:COLUMN: message". Returns the line, or 0 if the error has no place. */
static size_t split_error(struct sql_arena *arena, const char *error, const char **message) {
    static const char prefix[] = CALIBRATION_CONFIG ":";
    if (strncmp(error, prefix, strlen(prefix)) != 0) {
        return 0;
    }

    char *rest;
    size_t line = strtoul(error + strlen(prefix), &rest, 10);
    rest += strspn(rest, ":0123456789 ");
    *message = sql_arena_string(arena, rest, strcspn(rest, "\n"));
    return line;
}

void calibration_report_error(struct calibration *calibration, const char *config, const char *error,
                              bool statement_failed) {
    struct text *errors = &calibration->errors;
    const char *message = NULL;
    size_t line = split_error(&calibration->arena, error, &message);
    bool lacks_place = line == 0;
    if (lacks_place) {
        text_add(errors, "ccsim: %.*s\n", (int)strcspn(error, "\n"), error);
        return;
    }

    size_t script_line = 0;
    const char *script = find_script_line(calibration, line, &script_line);
    if (script != NULL) {
        text_add(errors, "%s:%zu: %s\n", script, script_line, message);
        if (statement_failed) {
            text_add(errors, "If the generated rows are the cause, add --rows TABLE=NUMBER, or give tables and rows "
                             "with --schema.\n");
        }
        return;
    }

    /* The schema's line 1 is line `ddl_line` of the config. For a line far above it, the unsigned result wraps
     * around to a huge number, which is not in the schema. */
    size_t schema_line = line + 1 - calibration->ddl_line;
    bool is_in_schema = schema_line <= count_lines(calibration->ddl.bytes, calibration->ddl.length);
    if (is_in_schema && calibration->schema_path != NULL) {
        uint32_t own_line = (uint32_t)schema_line;
        const char *path = sql_pieces_locate(&calibration->schema_files, &own_line);
        text_add(errors, "%s:%" PRIu32 ": %s\n", path, own_line, message);
    } else {
        calibration_report_setup(calibration, calibration_line(config, line), message);
    }
}

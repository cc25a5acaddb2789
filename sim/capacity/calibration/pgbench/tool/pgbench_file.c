#include "sim/capacity/calibration/pgbench/tool/pgbench_file.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"
#include "sim/sql/read/sql_plain.h"
#include "sim/sql/read/sql_token.h"
#include "sim/system/outfile.h"

enum { WEIGHT_MAX = 1000000, NAME_BYTES = 32 };

/* ---- The standard scripts, as `pgbench --show-script` prints them ---- */

#define DRAW_ACCOUNT "\\set aid random(1, 100000 * :scale)\n"
#define READ_ACCOUNT "SELECT abalance FROM pgbench_accounts WHERE aid = :aid;\n"
#define UPDATE_ACCOUNT                                                                                     \
    DRAW_ACCOUNT                                                                                           \
    "\\set bid random(1, 1 * :scale)\n\\set tid random(1, 10 * :scale)\n\\set delta random(-5000, 5000)\n" \
    "BEGIN;\nUPDATE pgbench_accounts SET abalance = abalance + :delta WHERE aid = :aid;\n" READ_ACCOUNT
#define UPDATE_TOTALS                                                             \
    "UPDATE pgbench_tellers SET tbalance = tbalance + :delta WHERE tid = :tid;\n" \
    "UPDATE pgbench_branches SET bbalance = bbalance + :delta WHERE bid = :bid;\n"
#define INSERT_HISTORY                                           \
    "INSERT INTO pgbench_history (tid, bid, aid, delta, mtime) " \
    "VALUES (:tid, :bid, :aid, :delta, CURRENT_TIMESTAMP);\nEND;\n"

const char *pgbench_builtin(const char *name) {
    return strcmp(name, "tpcb-like") == 0       ? UPDATE_ACCOUNT UPDATE_TOTALS INSERT_HISTORY
           : strcmp(name, "simple-update") == 0 ? UPDATE_ACCOUNT INSERT_HISTORY
           : strcmp(name, "select-only") == 0   ? DRAW_ACCOUNT READ_ACCOUNT
                                                : NULL;
}

/* ---- Commands ---- */

struct pgbench_file_host {
    struct sql_pgbench pgbench;
    const struct sql_names *defines;
};

/* Line 1 is the comment that names the transaction type, and is no line of the script. */
static bool has_line(const struct sql_pgbench *pgbench, uint32_t line) {
    (void)pgbench;
    return line > 1;
}

static bool is_defined(const struct sql_pgbench *pgbench, const char *name) {
    const struct sql_names *defines = ((const struct pgbench_file_host *)pgbench)->defines;
    bool found = strcmp(name, "client_id") == 0 || strcmp(name, "scale") == 0;
    for (size_t i = 0; i < defines->count; i++) {
        found |= strcspn(defines->items[i], "=") == strlen(name) && strncmp(defines->items[i], name, strlen(name)) == 0;
    }
    return found;
}

static void refuse_batches(const struct text *text, struct sql_mistake *mistake) {
    struct sql_lexer lexer = {text->bytes, text->bytes + text->length, {1, 1}, SQL_POSTGRES};
    for (struct sql_token token; (token = sql_token_next(&lexer)).kind != SQL_TOKEN_END;) {
        if (strncmp(token.start, "\\;", 2) == 0 || sql_token_is(&token, "\\startpipeline")) {
            sql_refuse(mistake, token.place, "calibrate needs the latency of each statement; send them one by one");
        }
    }
}

static void refuse_retries(const struct sql_script *sql, struct sql_mistake *mistake) {
    for (size_t i = 0; i < sql->steps.count; i++) {
        const struct sql_statement *statement = sql->steps.items[i];
        if (statement->command == SQL_RETRY ||
            (sql->row_count != SIZE_MAX && strstr(statement->text, ":ROW_COUNT") != NULL)) {
            sql_refuse(mistake, statement->place, "calibrate uses pgbench, which has no \\retry and no :ROW_COUNT");
        }
    }
}

static void list_commands(struct pgbench_script *script) {
    size_t first_sql = SIZE_MAX, last_sql = 0;
    bool inside = false;
    int depth = 0;
    for (size_t i = 0; i < script->sql->steps.count; i++) {
        const struct sql_statement *statement = script->sql->steps.items[i];
        enum sql_command kind = statement->command;
        inside |= kind == SQL_BEGIN;
        depth += (kind == SQL_IF) - (kind == SQL_ENDIF);
        struct pgbench_command command = {.statement = statement,
                                          .line = statement->place.line - 1,
                                          .inside = inside,
                                          .think_time = kind == SQL_SLEEP && depth == 0};
        inside &= kind != SQL_COMMIT && kind != SQL_ROLLBACK;
        script->branches |= kind == SQL_IF;
        script->rolls_back |= kind == SQL_ROLLBACK;
        if (pgbench_is_sql(&command)) {
            first_sql = i < first_sql ? i : first_sql;
            last_sql = i;
        }
        vector_push(&script->commands, command);
    }
    for (size_t i = first_sql; i < last_sql; i++) {
        script->commands.items[i].think_time = false;
    }
}

/* ---- Files ---- */

bool pgbench_file_load(const char *path, struct text *out, struct text *errors) {
    char *bytes = mem_new(SQL_FILE_BYTES_MAX + 2, 1);
    FILE *file = fopen(path, "rbe");
    size_t length = file != NULL ? fread(bytes, 1, SQL_FILE_BYTES_MAX + 1, file) : 0, before = errors->length;
    if (file == NULL || ferror(file)) {
        text_add(errors, "%s: cannot read the file: %s\n", path, strerror(errno));
    } else if (encoding_problem(bytes, length) != NULL) {
        text_add(errors, "%s:1: %s\n", path, encoding_problem(bytes, length));
    } else if (strlen(bytes) < length || length > SQL_FILE_BYTES_MAX) {
        text_add(errors, "%s:1: this is not a text of at most %d MiB\n", path, SQL_FILE_BYTES_MAX >> 20);
    } else {
        sql_plain_add(bytes, length, out);
    }
    if (file != NULL) {
        fclose(file);
    }
    mem_free(bytes);
    return errors->length == before;
}

/* Whether the name works in `-- transaction NAME`. The SQL reader takes `-- transaction commits`, for example, for
 * an ordinary comment. */
static bool can_name_type(const char *name) {
    SCOPED_TEXT(text);
    struct sql_script script;
    struct sql_mistake mistake = {0};
    text_add(&text, "-- transaction %s, weight 1\nSELECT 1;", name);
    bool can = sql_script_read(&script, text.bytes, text.length, SQL_POSTGRES, &mistake) && script.steps.count > 0;
    sql_script_free(&script);
    text_free(&mistake.message);
    return can;
}

static char *make_name(const struct pgbench_scripts *scripts, const char *path) {
    const char *stem = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
    struct text name = {0};
    text_add(&name, "%s", isalpha((unsigned char)stem[0]) ? "" : "script_");
    for (; *stem != '\0' && *stem != '.' && name.length < NAME_BYTES; stem++) {
        text_add(&name, "%c", isalnum((unsigned char)*stem) ? *stem : '_');
    }
    bool is_free = can_name_type(name.bytes);
    for (size_t i = 0; i < scripts->count; i++) {
        is_free &= !sql_same_name(scripts->items[i].name, name.bytes);
    }
    if (!is_free) {
        text_add(&name, "_%zu", scripts->count + 1);
    }
    return name.bytes;
}

static void parse(struct pgbench_script *script, const struct text *text, const struct sql_names *defines,
                  struct text *errors) {
    struct pgbench_file_host host = {{has_line, is_defined}, defines};
    struct sql_mistake mistake = {0};
    refuse_batches(text, &mistake);
    script->sql = mem_new(1, sizeof *script->sql);
    if (sql_script_read_pgbench(script->sql, text->bytes, text->length, SQL_POSTGRES, &host.pgbench, &mistake)) {
        refuse_retries(script->sql, &mistake);
        list_commands(script);
    }
    if (mistake.found) {
        text_add(errors, "%s:%u:%u: %s\n", script->path, mistake.place.line - 1, mistake.place.column,
                 text_string(&mistake.message));
    }
    text_free(&mistake.message);
}

void pgbench_file_add(struct pgbench_scripts *scripts, const char *argument, const struct sql_names *defines,
                      struct text *errors) {
    struct pgbench_script script = {.path = mem_string(argument), .weight = 1};
    SCOPED_TEXT(text);
    char *mark = strrchr(script.path, '@');
    bool good = true;
    if (mark != NULL && strchr(mark, '/') == NULL) {
        *mark = '\0';
        good = text_parse_integer(mark + 1, &script.weight) && script.weight >= 1 && script.weight <= WEIGHT_MAX;
    }
    const char *builtin = pgbench_builtin(script.path);
    text_add(&text, "-- transaction script\n%s", builtin != NULL ? builtin : "");
    if (!good) {
        text_add(errors, "%s: the weight must be a whole number from 1 to %d, as in a.sql@3\n", argument, WEIGHT_MAX);
    } else if (builtin != NULL || pgbench_file_load(script.path, &text, errors)) {
        parse(&script, &text, defines, errors);
        char *saved = builtin == NULL ? outfile_load(script.path) : NULL;
        const char *plain = strchr(text.bytes, '\n') + 1;
        script.plain = saved != NULL && strcmp(saved, plain) != 0 ? mem_string(plain) : NULL;
        mem_free(saved);
    }
    script.name = make_name(scripts, script.path);
    vector_push(scripts, script);
}

void pgbench_file_free(struct pgbench_scripts *scripts) {
    for (size_t i = 0; i < scripts->count; i++) {
        struct pgbench_script *script = &scripts->items[i];
        if (script->sql != NULL) {
            sql_script_free(script->sql);
        }
        vector_free(&script->commands);
        mem_free(script->sql);
        mem_free(script->path);
        mem_free(script->plain);
        mem_free(script->name);
    }
    vector_free(scripts);
}

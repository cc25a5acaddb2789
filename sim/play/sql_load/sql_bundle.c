#include "sim/play/sql_load/sql_bundle.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_parse.h"

/* ---- Files ---- */

size_t sql_bundle_path_length(const char *word) {
    const char *at = strrchr(word, '@');
    bool has_weight = at != NULL && at[1] != '\0' && at[1 + strspn(at + 1, "0123456789")] == '\0';
    return has_weight ? (size_t)(at - word) : strlen(word);
}

static bool read_bytes(const char *path, struct text *out, struct text *error) {
    char block[4096];
    FILE *stream = fopen(path, "rb");
    size_t count = sizeof block;
    while (stream != NULL && count == sizeof block && out->length <= SQL_FILE_BYTES_MAX) {
        count = fread(block, 1, sizeof block, stream);
        text_add_bytes(out, block, count);
    }
    bool good = stream != NULL && !ferror(stream);
    if (!good) {
        text_add(error, "cannot read %s: %s", path, strerror(errno));
    }
    if (stream != NULL) {
        fclose(stream);
    }
    return good;
}

/* Whether a line is `-- transaction NAME`, alone or before a comma. */
static bool marks_types(const char *text) {
    static const char mark[] = "-- transaction ";
    for (const char *at = text; (at = strcasestr(at, mark)) != NULL; at++) {
        const char *name = at + strlen(mark), *rest = name + strcspn(name, " ,\r\n");
        rest += strspn(rest, " ");
        if ((at == text || at[-1] == '\n') && (strchr(",\r\n", *rest) != NULL || strncmp(rest, "weight", 6) == 0)) {
            return true;
        }
    }
    return false;
}

static void add_mark(struct sql_bundle *bundle, const char *path, const char *weight) {
    const char *stem = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
    text_add(&bundle->text, "-- transaction %s", isalpha((unsigned char)stem[0]) ? "" : "script_");
    for (const char *at = stem; *at != '\0' && at != strrchr(stem, '.'); at++) {
        text_add(&bundle->text, "%c", isalnum((unsigned char)*at) ? *at : '_');
    }
    text_add(&bundle->text, ", weight %s\n", weight[0] == '@' ? weight + 1 : "1");
    bundle->lines++;
}

bool sql_bundle_add(struct sql_bundle *bundle, const char *word, struct text *error) {
    struct text path = {0}, bytes = {0};
    text_add_bytes(&path, word, sql_bundle_path_length(word));
    bool good = read_bytes(text_string(&path), &bytes, error);
    const char *text = text_string(&bytes), *weight = word + path.length;
    bool is_script = bundle->files.count > 0 && !marks_types(text);
    if (good && weight[0] != '\0' && !is_script) {
        text_add(error, "%s: only a pgbench script behind the schema takes a weight", word);
        good = false;
    }
    if (is_script) {
        add_mark(bundle, text_string(&path), weight);
    }
    vector_push(&bundle->files,
                ((struct sql_bundle_file){mem_string(text_string(&path)), bundle->lines, is_script, 0}));
    size_t skipped = strncmp(text, "\xEF\xBB\xBF", 3) == 0 ? 3 : 0;
    text_add_bytes(&bundle->text, text + skipped, bytes.length - skipped);
    text_add(&bundle->text, "\n");
    for (size_t i = 0; i <= bytes.length; i++) {
        bundle->lines += i == bytes.length || text[i] == '\n';
    }
    text_free(&path);
    text_free(&bytes);
    return good;
}

void sql_bundle_embed(struct sql_bundle *bundle, const char *path, size_t header_line, const struct text *section) {
    vector_push(&bundle->files,
                ((struct sql_bundle_file){.path = mem_string(path), .lines_above = (uint32_t)header_line}));
    text_add_bytes(&bundle->text, text_string(section), section->length);
}

void sql_bundle_free(struct sql_bundle *bundle) {
    for (size_t i = 0; i < bundle->files.count; i++) {
        mem_free(bundle->files.items[i].path);
    }
    vector_free(&bundle->files);
    text_free(&bundle->text);
}

/* The mark above a script counts as a part of its file. */
static const struct sql_bundle_file *file_at(const struct sql_bundle *bundle, uint32_t line) {
    const struct sql_bundle_file *file = &bundle->files.items[bundle->files.count - 1];
    while (file > bundle->files.items && line + file->is_script <= file->lines_before) {
        file--;
    }
    return file;
}

void sql_bundle_tell(const struct sql_bundle *bundle, const struct sql_mistake *mistake, struct text *out) {
    if (mistake->place.line > 0) {
        const struct sql_bundle_file *file = file_at(bundle, mistake->place.line);
        uint32_t line = mistake->place.line - file->lines_before + file->lines_above;
        text_add(out, "%s:%u:%u: ", file->path, line > 0 ? line : 1, line > 0 ? mistake->place.column : 1);
    }
    text_add(out, "%s", text_string(&mistake->message));
}

/* ---- What a timed run does not model ---- */

static bool calls(const struct sql_statement *statement, const char *prefix) {
    const char *at = statement->query != NULL ? strcasestr(statement->text, prefix) : NULL;
    return at != NULL && at[strspn(at, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_ ")] == '(';
}

/* pg_dump switches the timeouts off. */
static void check_timeout(const struct sql_script *script, const struct sql_statement *statement,
                          struct sql_mistake *mistake) {
    enum sql_dialect dialect = script->values.dialect;
    if (statement->command != SQL_SETTING || strstr(statement->name, "timeout") == NULL) {
        return;
    }
    bool is_zero = statement->setting != NULL && strcmp(statement->setting, "0") == 0;
    if (!is_zero || (dialect != SQL_POSTGRES && dialect != SQL_STANDARD)) {
        sql_refuse(mistake, statement->place,
                   "a timed run does not model a session's own %s. Set the algorithm's option in the config",
                   statement->name);
    }
}

static const char *unmodelled(const struct sql_script *script, const struct sql_statement *statement) {
    switch (statement->command) {
    case SQL_DEFINE: return "DDL in a transaction type";
    case SQL_TRUNCATE: return "TRUNCATE in a transaction type";
    case SQL_LOCK_TABLES:
    case SQL_UNLOCK_TABLES: return sql_is_innodb(script->values.dialect) ? "LOCK TABLES and its metadata locks" : NULL;
    default: break;
    }
    bool locks_name = calls(statement, "pg_advisory_") || calls(statement, "pg_try_advisory_");
    return locks_name ? "advisory locks" : calls(statement, "get_lock") ? "GET_LOCK" : NULL;
}

static void check_steps(const struct sql_bundle *bundle, const struct sql_script *script, struct sql_mistake *mistake) {
    if (script->steps.count == 0 || script->is_spec) {
        sql_refuse(mistake, (struct sql_place){1, 1},
                   "there is no transaction type. Write `-- transaction NAME` above each one, or give a schema and "
                   "then pgbench scripts");
    }
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_statement *statement = script->steps.items[i], *before = script->steps.items[i - (i > 0)];
        const struct sql_script_session *session = &script->sessions.items[statement->session];
        const struct sql_bundle_file *file = file_at(bundle, statement->place.line);
        bool is_same_file = file == file_at(bundle, before->place.line);
        if (!session->is_type) {
            sql_refuse(mistake, statement->place,
                       "%s is a session, but a timed run needs types. Write `-- transaction NAME` above each one",
                       session->name);
        } else if (file->is_script && is_same_file != (statement->session == before->session)) {
            sql_refuse(mistake, statement->place, "a pgbench script is one type, and its file needs a name of its own");
        } else if (unmodelled(script, statement) != NULL) {
            sql_refuse(mistake, statement->place, "a timed run does not model %s", unmodelled(script, statement));
        }
        check_timeout(script, statement, mistake);
    }
    for (size_t i = 0; i < script->setup.count; i++) {
        check_timeout(script, script->setup.items[i], mistake);
    }
}

/* ---- Variables ---- */

size_t sql_bundle_variable(const struct sql_script *script, const char *name) {
    for (size_t i = 0; i < script->variables.count; i++) {
        const char *known = script->variables.items[i];
        if (sql_same_name(known + (known[0] == '@' || known[0] == ':'), name)) {
            return i;
        }
    }
    return SIZE_MAX;
}

static void drop_assignments(struct sql_statements *statements, size_t variable) {
    size_t kept = 0;
    for (size_t i = 0; i < statements->count; i++) {
        struct sql_statement *statement = statements->items[i];
        if (statement->command != SQL_ASSIGN || statement->stores.count != 1 ||
            statement->stores.items[0] != variable) {
            statements->items[kept++] = statement;
        }
    }
    statements->count = kept;
}

/* Makes the assignment the first statement of the set-up. */
static void assign_first(struct sql_script *script, size_t variable, const char *number, struct sql_mistake *mistake) {
    struct text text = {0};
    text_add(&text, "SELECT %s", number);
    const char *query = sql_arena_string(&script->arena, text.bytes, text.length);
    struct sql_parse parse = {
        .arena = &script->arena, .values = &script->values, .variables = &script->variables, .mistake = mistake};
    struct sql_statement *statement =
        sql_parse_statement(&parse, (struct sql_lexer){.at = query, .end = query + text.length});
    text_free(&text);
    if (statement == NULL) {
        return;
    }
    statement->command = SQL_ASSIGN;
    statement->text = query;
    statement->session = -1;
    sql_push(&script->arena, &statement->stores, variable);
    sql_push(&script->arena, &script->setup, statement);
    for (size_t i = script->setup.count - 1; i > 0; i--) {
        script->setup.items[i] = script->setup.items[i - 1];
    }
    script->setup.items[0] = statement;
}

void sql_bundle_read(const struct sql_bundle *bundle, enum sql_dialect dialect, const struct sql_givens *variables,
                     struct sql_script *script, struct sql_mistake *mistake) {
    if (!sql_script_read(script, text_string(&bundle->text), bundle->text.length, dialect, mistake)) {
        return;
    }
    check_steps(bundle, script, mistake);
    for (size_t i = 0; i < variables->count; i++) {
        const struct sql_given *given = &variables->items[i];
        size_t variable = sql_bundle_variable(script, given->name);
        if (variable == SIZE_MAX) {
            sql_refuse(mistake, (struct sql_place){0}, "variables.%s: the SQL has no such variable", given->name);
            return;
        }
        drop_assignments(&script->setup, variable);
        drop_assignments(&script->steps, variable);
        assign_first(script, variable, given->value, mistake);
    }
    if (sql_bundle_variable(script, "scale") != SIZE_MAX) { /* pgbench's default; any other assignment comes later */
        assign_first(script, sql_bundle_variable(script, "scale"), "1", mistake);
    }
}

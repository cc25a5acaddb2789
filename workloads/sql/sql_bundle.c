#include "workloads/sql/sql_bundle.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/store/level.h"
#include "sim/sql/read/sql_plain.h"
#include "workloads/sql/sql_branches.h"
#include "workloads/sql/sql_outline.h"

/* ---- Files ---- */

/* The length of the path in PATH or PATH@WEIGHT. */
static size_t path_length(const char *word) {
    const char *at = strrchr(word, '@');
    bool has_weight = at != NULL && at[1] != '\0' && at[1 + strspn(at + 1, "0123456789")] == '\0';
    return has_weight ? (size_t)(at - word) : strlen(word);
}

bool sql_bundle_is_file(const char *word) {
    static const char *const endings[] = {".sql", ".pgbench", ".pgb", ".bench"};
    size_t length = path_length(word);
    for (size_t i = 0; i < sizeof endings / sizeof endings[0]; i++) {
        size_t ending = strlen(endings[i]);
        if (length > ending && strncasecmp(word + length - ending, endings[i], ending) == 0) {
            return true;
        }
    }
    return word[length] == '@';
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

/* Whether a line is `-- transaction NAME`, alone or with a weight. Such words also occur in the comments of pgbench
 * scripts. So a line without a weight counts only in lower case, and before the first random number. */
static bool marks_types(const char *text) {
    bool draws = false;
    for (const char *at = text; *at != '\0'; at += strspn(at, " \t\n")) {
        const char *end = at + strcspn(at, "\n"), *name = sql_plain_after_key(at, "transaction ");
        if (name != NULL) {
            const char *rest = name + strcspn(name, " \t,\n");
            rest += strspn(rest, " \t,");
            if (strncasecmp(rest, "weight", 6) == 0 || (rest == end && !draws && at[strspn(at, "- \t")] == 't')) {
                return true;
            }
        }
        draws |= strncmp(at, "\\set", 4) == 0 && memmem(at, (size_t)(end - at), "random", 6) != NULL;
        at = end;
    }
    return false;
}

/* Whether the file seems to fill tables. Users often pass such a file after the schema, where it would run as a
 * script. */
static bool looks_like_data(const char *text) {
    return strcasestr(text, "insert into") != NULL && strcasestr(text, "generate_series") != NULL &&
           strstr(text, "\\set") == NULL;
}

static void add_mark(struct sql_bundle *bundle, const char *path, const char *weight) {
    const char *stem = strrchr(path, '/') != NULL ? strrchr(path, '/') + 1 : path;
    text_add(&bundle->source.text, "-- transaction %s", isalpha((unsigned char)stem[0]) ? "" : "script_");
    for (const char *at = stem; *at != '\0' && at != strrchr(stem, '.'); at++) {
        text_add(&bundle->source.text, "%c", isalnum((unsigned char)*at) ? *at : '_');
    }
    text_add(&bundle->source.text, ", weight %s\n", weight[0] == '@' ? weight + 1 : "1");
    bundle->lines++;
}

bool sql_bundle_add(struct workload_source *source, const char *word, struct text *error) {
    struct sql_bundle *bundle = (struct sql_bundle *)source;
    CHECK(!source->is_embedded && bundle->outlines == NULL); /* an outline would miss the new file */
    SCOPED_TEXT(path);
    SCOPED_TEXT(bytes);
    SCOPED_TEXT(plain);
    text_add_bytes(&path, word, path_length(word));
    bool good = read_bytes(text_string(&path), &bytes, error);
    sql_plain_add(text_string(&bytes), bytes.length, &plain);
    const char *text = text_string(&plain), *weight = word + path.length;

    /* A server may have the tables already. There, a weight turns the first file into a script too. */
    bool may_be_script = bundle->files.count > 0 || (source->is_verbatim && weight[0] != '\0');
    bool is_script = may_be_script && !marks_types(text);
    if (good && weight[0] != '\0' && !is_script) {
        text_add(error, "%s: only a pgbench script behind the schema takes a weight", word);
        good = false;
    }
    if (good && is_script && weight[0] == '\0' && looks_like_data(text)) {
        text_add(error, "%s looks like data. Append it to the first file, or write %s@1 to run it as a script", word,
                 word);
        good = false;
    }
    if (is_script) {
        add_mark(bundle, text_string(&path), weight);
    }
    vector_push(&bundle->files,
                ((struct sql_bundle_file){mem_string(text_string(&path)), bundle->lines, is_script, 0}));
    for (size_t i = 0; i < plain.length; i++) {
        bundle->lines += text[i] == '\n';
    }
    text_add_bytes(&bundle->source.text, text, plain.length);
    text_add(&bundle->source.text, "\n");
    bundle->lines++;
    return good;
}

void sql_bundle_embed(struct workload_source *source, const char *path, size_t header_line,
                      const struct text *section) {
    CHECK(source->text.length == 0 && header_line > 0);
    struct sql_bundle *bundle = (struct sql_bundle *)source;
    vector_push(&bundle->files,
                ((struct sql_bundle_file){.path = mem_string(path), .lines_above = (uint32_t)header_line}));
    source->is_embedded = true;
    sql_plain_add(text_string(section), section->length, &bundle->source.text);
    for (const char *at = bundle->source.text.bytes; at != NULL; at = strchr(at, '\n')) {
        at += bundle->lines++ > 0;
        if (sql_plain_after_key(at, "transaction ") != NULL) {
            vector_push(&bundle->marks, bundle->lines);
        }
    }
}

void sql_bundle_free(struct workload_source *source) {
    struct sql_bundle *bundle = (struct sql_bundle *)source;
    for (size_t i = 0; i < bundle->files.count; i++) {
        mem_free(bundle->files.items[i].path);
    }
    vector_free(&bundle->files);
    vector_free(&bundle->marks);
    sql_outline_free(bundle->outlines);
    text_free(&bundle->source.text);
    text_free(&bundle->source.arguments);
}

/* Returns the file of a line of the joined text. The line that add_mark puts above a script belongs to that script. */
static const struct sql_bundle_file *file_at(const struct sql_bundle *bundle, uint32_t line) {
    const struct sql_bundle_file *file = &bundle->files.items[bundle->files.count - 1];
    while (file > bundle->files.items && line + file->is_script <= file->lines_before) {
        file--;
    }
    return file;
}

const char *sql_bundle_locate(const struct sql_bundle *bundle, uint32_t *line) {
    const struct sql_bundle_file *file = file_at(bundle, *line);
    *line -= file->lines_before;
    const char *slash = strrchr(file->path, '/');
    return file->lines_above > 0 ? "[sql]" : slash != NULL ? slash + 1 : file->path;
}

const char *sql_bundle_path(const struct workload_source *source, size_t file) {
    const struct sql_bundle *bundle = (const struct sql_bundle *)source;
    return file < bundle->files.count ? bundle->files.items[file].path : NULL;
}

/* The names of the files count, because waits.csv contains them. */
uint64_t sql_bundle_digest(const struct workload_source *source, uint64_t key) {
    const struct sql_bundle *bundle = (const struct sql_bundle *)source;
    key = text_digest(key, text_string(&source->text));
    for (size_t i = 0; i < bundle->files.count; i++) {
        uint32_t line = bundle->files.items[i].lines_before + 1;
        key = digest_add(key, line);
        key = text_digest(key, sql_bundle_locate(bundle, &line));
    }
    return key;
}

void sql_bundle_tell(const struct sql_bundle *bundle, const struct sql_mistake *mistake, struct text *out) {
    if (mistake->place.line > 0) {
        const struct sql_bundle_file *file = file_at(bundle, mistake->place.line);
        uint32_t line = mistake->place.line - file->lines_before + file->lines_above;
        text_add(out, "%s:%u:%u: ", file->path, line > 0 ? line : 1, line > 0 ? mistake->place.column : 1);
    }
    text_add(out, "%s", text_string(&mistake->message));
    if (bundle->source.arguments.length > 0) {
        sql_mistake_add_offer(mistake, "run", text_string(&bundle->source.arguments), out);
    }
}

/* ---- What a timed run does not model ---- */

bool sql_bundle_is_lock_timeout(const struct sql_statement *statement) {
    return statement->command == SQL_SETTING &&
           (strcmp(statement->name, "lock_timeout") == 0 || strcmp(statement->name, "busy_timeout") == 0 ||
            strcmp(statement->name, "innodb_lock_wait_timeout") == 0);
}

/* Timeouts and synchronous_commit change the throughput, so a timed run must not silently ignore them. Two cases are
 * harmless: pg_dump switches the timeouts off, and a set-up may switch the log flush off to load faster. */
static void add_advice(struct sql_mistake *mistake, const char *advice) {
    size_t start = mistake->message.length;
    text_add(&mistake->message, ". %s", advice);
    mistake->advice_length = mistake->message.length - start;
}

void sql_bundle_check_setting(const struct sql_script *script, const struct sql_statement *statement,
                              struct sql_mistake *mistake) {
    if (mistake->found || statement->command != SQL_SETTING || sql_bundle_is_lock_timeout(statement)) {
        return;
    }
    const char *value = statement->setting != NULL ? statement->setting : "";
    bool is_off = strcmp(value, "0") == 0 && !sql_is_innodb(script->values.dialect);
    bool is_for_clients = statement->session >= 0 || strncasecmp(statement->text, "alter", 5) == 0;
    if (strstr(statement->name, "timeout") != NULL && !is_off) {
        sql_refuse_unmodelled(mistake, statement->place, "a timed run does not model the setting %s", statement->name);
        add_advice(mistake,
                   statement->name[0] == 'd' ? "Set postgres.detect in the config" : "It models timeouts of row locks");
    } else if (strcmp(statement->name, "synchronous_commit") == 0 && is_for_clients && strcmp(value, "on") != 0) {
        sql_refuse_unmodelled(mistake, statement->place, "a timed run does not model the setting synchronous_commit");
        add_advice(mistake, "Set cost.log_force in the config");
    }
}

const char *sql_bundle_unmodelled(const struct sql_script *script, const struct sql_statement *statement) {
    switch (statement->command) {
    case SQL_DEFINE: return "DDL in a transaction type";
    case SQL_TRUNCATE: return "TRUNCATE in a transaction type";
    case SQL_LOCK_TABLES:
    case SQL_UNLOCK_TABLES: return sql_is_innodb(script->values.dialect) ? "LOCK TABLES and its metadata locks" : NULL;
    default: return NULL;
    }
}

const struct sql_statement *sql_bundle_session_lock(const struct sql_statements *statements) {
    for (size_t i = 0; i < statements->count; i++) {
        if (statements->items[i]->contains.session_lock) {
            return statements->items[i];
        }
    }
    return NULL;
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
        } else if (!mistake->found && sql_bundle_unmodelled(script, statement) != NULL) {
            sql_refuse_unmodelled(mistake, statement->place, "a timed run does not model %s",
                                  sql_bundle_unmodelled(script, statement));
            if (statement->command == SQL_DEFINE) {
                add_advice(mistake, "The set-up belongs in the first file");
            }
        }
        sql_bundle_check_setting(script, statement, mistake);
    }
    for (size_t i = 0; i < script->setup.count; i++) {
        sql_bundle_check_setting(script, script->setup.items[i], mistake);
    }
}

static void check_scripts(const struct sql_bundle *bundle, const struct sql_script *script,
                          struct sql_mistake *mistake) {
    for (size_t i = 0; i < bundle->files.count; i++) {
        const struct sql_bundle_file *file = &bundle->files.items[i];
        bool is_empty = file->is_script;
        for (size_t k = 0; k < script->steps.count && is_empty; k++) {
            is_empty = file_at(bundle, script->steps.items[k]->place.line) != file;
        }
        if (is_empty) {
            sql_refuse(mistake, (struct sql_place){file->lines_before + 1, 1}, "the script has no statement");
        }
    }
}

static bool inserts(const struct sql_query *query) {
    bool found = query != NULL && query->verb == SQL_INSERT;
    for (size_t i = 0; query != NULL && i < query->with.count; i++) {
        found |= inserts(query->with.items[i].query);
    }
    return found;
}

/* Whether a statement has the name in its text, and inserts (SQL_QUERY) or defines (SQL_DEFINE). */
static bool may_name(const struct sql_statements *statements, const char *table, enum sql_command command) {
    bool found = false;
    for (size_t i = 0; i < statements->count && !found; i++) {
        const struct sql_statement *statement = statements->items[i];
        found = statement->command == command && (command == SQL_DEFINE || inserts(statement->query)) &&
                strcasestr(statement->text, table) != NULL;
    }
    return found;
}

/* Refuses SQL that works on a table which never has a row, as with the output of pg_dump -s. Such a run would show
 * no conflicts. If the set-up fills some table, only an UPDATE of an empty table is refused. */
static void check_rows(const struct sql_script *script, struct sql_mistake *mistake) {
    for (size_t i = 0; i < script->steps.count; i++) {
        const struct sql_query *query = script->steps.items[i]->query;
        const struct sql_source *table = query != NULL && query->sources.count > 0 ? query->sources.items[0] : NULL;
        bool is_table = table != NULL && table->query == NULL && query->with.count == 0 &&
                        may_name(&script->setup, table->name, SQL_DEFINE);
        if (is_table && !may_name(&script->steps, table->name, SQL_QUERY) &&
            !may_name(&script->setup, query->verb == SQL_UPDATE ? table->name : "", SQL_QUERY)) {
            sql_refuse(mistake, table->place,
                       "%s never has a row. Add rows to the set-up, for example with INSERT .. SELECT .. FROM "
                       "generate_series(1, 1000)",
                       table->name);
        }
    }
}

/* ---- Variables ---- */

/* Builds the query `SELECT value`. The value is a number if it looks like one. A value such as 007 stays a text. */
static struct sql_query *query_of(struct sql_script *script, const char *value) {
    struct sql_expr *expr = sql_expr_new(&script->arena, SQL_VALUE, (struct sql_place){0});
    struct sql_query query = {.verb = SQL_SELECT};
    int64_t number = sql_number(&script->values, value, strlen(value));
    script->values.failure = (struct sql_failure){0};
    bool is_code = value[0] == '0' && isdigit((unsigned char)value[1]);
    expr->value = number != SQL_NULL && !is_code ? number : sql_text(&script->values, value, strlen(value));
    sql_push(&script->arena, &query.items, ((struct sql_item){expr, NULL}));
    return sql_arena_copy(&script->arena, &query, sizeof query);
}

static bool is_assignment(const struct sql_statement *statement, size_t variable) {
    /* for a real server, SET @x is no SQL_ASSIGN */
    bool assigns = statement->command == SQL_ASSIGN || strncasecmp(statement->text, "set", 3) == 0;
    return assigns && statement->stores.count == 1 && statement->stores.items[0] == variable;
}

/* Whether the statement names the variable behind a colon or an @, also inside quotes. */
static bool reads(const struct sql_script *script, const struct sql_statement *statement, size_t variable) {
    const char *name = script->variables.items[variable];
    size_t length = strlen(name), count = 0;
    for (const char *at = statement->text; (at = strpbrk(at, ":@")) != NULL; at += strspn(at, ":@")) {
        const char *word = at + 1 + (at[1] == '\'');
        count += strncasecmp(word, name, length) == 0 && !isalnum((unsigned char)word[length]) && word[length] != '_';
    }
    bool names_target = is_assignment(statement, variable) && !statement->is_meta; /* as in SET @x */
    return count > (size_t)names_target;
}

/* Replaces the value in each assignment that precedes the first read of the variable. Later assignments stay, so a
 * counter starts at the given value and then changes. */
static void replace_assignments(struct sql_script *script, const struct sql_statements *statements, size_t variable,
                                const char *value) {
    bool was_read[SQL_SESSIONS_MAX + 1] = {0};
    for (size_t i = 0; i < statements->count; i++) {
        struct sql_statement *statement = statements->items[i];
        was_read[statement->session + 1] |= reads(script, statement, variable);
        if (is_assignment(statement, variable) && !was_read[statement->session + 1]) {
            statement->command = SQL_ASSIGN;
            statement->query = query_of(script, value);
        }
    }
}

int64_t sql_bundle_give_to_steps(struct sql_script *script, const struct sql_given *given) {
    enum sql_liveness use = script->values.use;
    script->values.use = SQL_PERMANENT;
    replace_assignments(script, &script->steps, sql_script_variable(script, given->name), given->value);
    int64_t value = query_of(script, given->value)->items.items[0].expr->value;
    script->values.use = use;
    return value;
}

bool sql_bundle_set_up_names(const struct sql_script *script, size_t variable) {
    for (size_t i = 0; i < script->setup.count; i++) {
        const struct sql_statement *statement = script->setup.items[i];
        if (reads(script, statement, variable)) {
            return true;
        }
        if (is_assignment(statement, variable)) {
            continue; /* a default, which the given value replaces */
        }
        for (size_t k = 0; k < statement->stores.count; k++) {
            if (statement->stores.items[k] == variable) {
                return true;
            }
        }
    }
    return false;
}

/* Makes the assignment the first statement of the set-up. */
static void assign_first(struct sql_script *script, size_t variable, const char *value) {
    struct sql_statement statement = {
        .command = SQL_ASSIGN, .text = "", .session = -1, .query = query_of(script, value), .traits.level = LEVEL_OWN};
    sql_push(&script->arena, &statement.stores, variable);
    sql_push(&script->arena, &script->setup, NULL);
    for (size_t i = script->setup.count - 1; i > 0; i--) {
        script->setup.items[i] = script->setup.items[i - 1];
    }
    script->setup.items[0] = sql_arena_copy(&script->arena, &statement, sizeof statement);
}

/* pgbench's own variables. The workload sets client_id. */
static const char *const defaults[][2] = {{"scale", "1"}, {"default_seed", "0"}, {"random_seed", "0"}};

struct sql_bundle_scripts {
    struct sql_pgbench pgbench;
    const struct sql_bundle *bundle;
    const struct sql_givens *variables;
};

static bool has_line(const struct sql_pgbench *pgbench, uint32_t line) {
    const struct sql_bundle *bundle = ((const struct sql_bundle_scripts *)pgbench)->bundle;
    const struct sql_bundle_file *file = file_at(bundle, line);
    size_t above = 0;
    while (above < bundle->marks.count && bundle->marks.items[above] <= line) {
        above++;
    }
    return above > 0 ? line > bundle->marks.items[above - 1] : file->is_script && line > file->lines_before;
}

static bool defines(const struct sql_pgbench *pgbench, const char *name) {
    const struct sql_givens *variables = ((const struct sql_bundle_scripts *)pgbench)->variables;
    bool found = strcmp(name, "client_id") == 0;
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) {
        found |= strcmp(name, defaults[i][0]) == 0;
    }
    for (size_t i = 0; i < variables->count; i++) {
        found |= sql_same_name(name, variables->items[i].name);
    }
    return found;
}

void sql_bundle_read(const struct sql_bundle *bundle, enum sql_dialect dialect, const struct sql_givens *variables,
                     struct sql_script *script, struct sql_mistake *mistake) {
    struct sql_bundle_scripts scripts = {.pgbench = {has_line, defines}, .bundle = bundle, .variables = variables};
    if (!(bundle->source.is_verbatim ? sql_script_read_verbatim : sql_script_read_pgbench)(
            script, text_string(&bundle->source.text), bundle->source.text.length, dialect, &scripts.pgbench,
            mistake)) {
        return;
    }
    check_scripts(bundle, script, mistake);
    check_steps(bundle, script, mistake);
    check_rows(script, mistake);
    for (size_t i = 0; i < variables->count; i++) {
        const struct sql_given *given = &variables->items[i];
        size_t variable = sql_script_variable(script, given->name);
        if (variable == SIZE_MAX) {
            sql_refuse(mistake, (struct sql_place){0}, "variables.%s: the SQL has no such variable", given->name);
            return;
        }
        replace_assignments(script, &script->setup, variable, given->value);
        replace_assignments(script, &script->steps, variable, given->value);
        assign_first(script, variable, given->value);
    }
    for (size_t i = 0; i < sizeof defaults / sizeof defaults[0]; i++) { /* any other assignment comes later */
        if (sql_script_variable(script, defaults[i][0]) != SIZE_MAX) {
            assign_first(script, sql_script_variable(script, defaults[i][0]), defaults[i][1]);
        }
    }
    if (bundle->source.is_verbatim) {
        sql_script_divide_variables(script, mistake);
    } else {
        sql_branches_decide(script, mistake);
    }
}

#include "sim/servers/guard/server_doubt.h"

#include <ctype.h>
#include <string.h>
#include <strings.h>

#include "sim/servers/guard/server_fence.h"

/* clang-format off */
/* These statements touch only their own session, or the objects that they name. */
static const char *const common_statements[] = {
    "select", "with", "values", "table", "(", "insert", "update", "delete", "truncate", "call", "lock", "explain",
    "show", "begin", "start transaction", "commit", "rollback", "savepoint", "release", "prepare", "execute",
    "deallocate", "open", "fetch", "close", "return", "get", "end", "do", NULL};
static const char *const postgres_statements[] = {
    "merge", "abort", "set", "reset", "discard", "move", "listen", "unlisten", "notify", "refresh", "checkpoint",
    "reindex index", "reindex table", "perform", "raise", "assert", "exit", "continue", "null", ")", NULL};
static const char *const mysql_statements[] = {
    "replace", "unlock", "describe", "desc", "handler", "load data", "load xml", "rename table", "rename tables",
    "analyze", "optimize", "check", "checksum", "repair", "drop prepare", "xa start", "xa begin", "xa end",
    "declare", "signal", "resignal", "leave", "iterate", "until", NULL};

/* The kinds of objects that belong to a schema, and those that belong to a database of PostgreSQL. */
static const char *const schema_objects[] = {
    "table", "tables", "column", "constraint", "index", "view", "materialized view", "sequence", "type", "domain",
    "function", "procedure", "routine", "aggregate", "operator", "trigger", "rule", "policy", "statistics", "collation",
    "text search", NULL};
static const char *const database_objects[] = {
    "schema", "extension", "cast", "event trigger", "publication", "large object", "default privileges", "conversion",
    "language", "procedural language", "access method", "transform", NULL};

/* These extensions reach no other database and no file. Those of the second list may work in other schemas. */
static const char *const schema_extensions[] = {
    "plpgsql", "uuid-ossp", "pgcrypto", "citext", "hstore", "ltree", "cube", "seg", "isn", "intarray", "btree_gin",
    "btree_gist", "bloom", "pg_trgm", "fuzzystrmatch", "unaccent", "dict_int", "earthdistance", "moddatetime", "tcn",
    "tsm_system_rows", "tsm_system_time", "pgrowlocks", "pgstattuple", "pageinspect", "pg_visibility", "amcheck",
    "pg_buffercache", "pg_prewarm", "pg_stat_statements", "vector", NULL};
static const char *const database_extensions[] = {
    "tablefunc", "lo", "postgis", "postgis_topology", "timescaledb", "pg_partman", "pgmq", NULL};

/* Other engines, such as FEDERATED, write to the tables of another server. */
static const char *const local_engines[] = {
    "innodb", "myisam", "aria", "memory", "heap", "csv", "archive", "blackhole", "rocksdb", NULL};

/* After these words, `a.b` is a column. */
static const char *const before_column[] = {
    "select", "distinct", "where", "having", "by", "set", "returning", "and", "or", "not", "case", "when", "then",
    "else", "between", "like", "ilike", "if", "elsif", "elseif", "return", NULL};
/* clang-format on */

/* ---- The kind of statement ---- */

static bool is_known_set(const struct server_words *words) {
    for (size_t at = 1; at < words->count; at++) {
        if (server_words_sets_global(words, at)) {
            return false;
        }
    }
    return !SERVER_HAS(words, 1, "password", "default role", "resource group");
}

/* Whether this kind of MySQL statement is known to stay in the scratch. */
static bool is_known_to_mysql(const struct server_words *words) {
    if (server_words_match(words, 0, mysql_statements) > 0) {
        return true;
    }
    if (SERVER_HAS(words, 0, "set")) {
        return is_known_set(words);
    }
    if (SERVER_HAS(words, 0, "xa commit")) {
        /* Without ONE PHASE at its end, it could commit a transaction that another program has prepared. */
        return SERVER_HAS(words, words->count - 2, "one phase");
    }

    /* SERVER_FIND returns words->count if the word is missing. */
    bool loads_library = SERVER_FIND(words, 0, "soname") < words->count;
    if (!SERVER_HAS(words, 0, "create", "alter", "drop") || loads_library) {
        return false;
    }

    size_t kind_at = server_words_object_kind(words);
    size_t engine_at = SERVER_FIND(words, kind_at, "engine");
    bool is_column_named_engine =
        SERVER_HAS(words, engine_at - 1, "add", "column", "drop", "modify", "change", "after");
    bool chooses_engine = engine_at < words->count && !is_column_named_engine;
    if (SERVER_HAS(words, kind_at, "table") && chooses_engine) {
        return server_words_is_among(words, SERVER_SKIP(words, engine_at + 1, "="), local_engines);
    }
    return server_words_match(words, kind_at, schema_objects) > 0 || SERVER_HAS(words, kind_at, "event");
}

static bool is_known_extension(const struct server_words *words, bool has_neighbours) {
    size_t name = SERVER_SKIP(words, 2, "if not exists");
    if (has_neighbours) {
        return server_words_is_among(words, name, schema_extensions) &&
               SERVER_FIND(words, name, "schema") == words->count;
    }
    return server_words_is_among(words, name, schema_extensions) ||
           server_words_is_among(words, name, database_extensions);
}

static bool is_known_definition(const struct server_words *words, bool has_neighbours) {
    if (SERVER_HAS(words, 0, "create extension")) {
        return is_known_extension(words, has_neighbours);
    }

    size_t kind = SERVER_HAS(words, 0, "comment on") ? 2 : server_words_object_kind(words);
    bool is_in_schema = server_words_match(words, kind, schema_objects) > 0;
    if (has_neighbours) {
        return is_in_schema && !SERVER_HAS(words, kind + 1, "all in");
    }
    return is_in_schema || server_words_match(words, kind, database_objects) > 0;
}

/* Without a table, VACUUM, ANALYZE and CLUSTER work on all tables of the database. */
static bool names_table(const struct server_words *words) {
    size_t at = 1;
    if (SERVER_HAS(words, at, "(")) {
        at = SERVER_FIND(words, at + 1, ")") + 1;
    }
    return SERVER_SKIP(words, at, "full", "freeze", "verbose", "analyze", "analyse") < words->count;
}

static bool is_known_to_postgres(const struct server_words *words, bool has_neighbours) {
    if (server_words_match(words, 0, postgres_statements) > 0) {
        return true;
    }
    if (SERVER_HAS(words, 0, "create", "alter", "drop", "comment on")) {
        return is_known_definition(words, has_neighbours);
    }
    if (SERVER_HAS(words, 0, "vacuum", "analyze", "analyse", "cluster")) {
        return !has_neighbours || names_table(words);
    }

    if (SERVER_HAS(words, 0, "copy")) {
        size_t direction = SERVER_FIND(words, 1, "from", "to");
        return SERVER_HAS(words, direction, "from") && !SERVER_HAS(words, direction + 1, "program");
    }

    bool stays_in_database = SERVER_HAS(words, 0, "reindex") || server_words_is_local_right(words);
    return stays_in_database && !has_neighbours;
}

static bool is_known_statement(const struct server_words *words, bool has_neighbours) {
    if (server_words_match(words, 0, common_statements) > 0) {
        return true;
    }
    if (words->dialect == SQL_POSTGRES) {
        return is_known_to_postgres(words, has_neighbours);
    }
    return is_known_to_mysql(words);
}

/* Returns why this kind of SQL needs consent, or NULL. `has_neighbours`: a mere name can reach the user's objects. */
static const char *doubt_of_form(const struct server_part *part, bool has_neighbours) {
    const struct server_words *words = &part->words;
    bool is_postgres = words->dialect == SQL_POSTGRES;
    if (part->kind == SERVER_PART_UNREADABLE) {
        bool needs_consent = is_postgres || has_neighbours;
        return needs_consent ? "code that ccsim cannot read" : NULL;
    }

    bool is_in_postgres_execute = is_postgres && part->is_dynamic;
    bool is_built_at_run_time = part->is_template || is_in_postgres_execute;
    if (has_neighbours && is_built_at_run_time) {
        return "SQL that is built at run time";
    }
    if (part->kind == SERVER_PART_EXPRESSION) {
        return NULL;
    }

    if (has_neighbours && is_postgres && SERVER_HAS(words, 0, "do")) {
        return "a DO block";
    }
    if (!is_known_statement(words, has_neighbours)) {
        return "a statement that may act outside the scratch";
    }
    return NULL;
}

/* ---- The names in a statement ---- */

static bool is_whole_string(const struct server_words *words, size_t at) {
    return server_words_is_string(words, at) &&
           SERVER_HAS(words, SERVER_SKIP(words, at + 1, ":: regclass", ":: text"), ",", ")");
}

/* Whether this argument is a name without a schema. A number would be an object's id, and a colon begins a variable. */
static bool is_local_sequence(const struct server_words *words, size_t at) {
    at = SERVER_SKIP(words, at, "pg_catalog .", "pg_get_serial_sequence (");
    const char *name = server_words_text(words, at);
    return is_whole_string(words, at) && strpbrk(name, ".:") == NULL && !isdigit((unsigned char)name[0]);
}

static bool is_harmless_setting(const struct server_words *words, size_t at) {
    return is_whole_string(words, at) && strcasecmp(server_words_text(words, at), "search_path") != 0;
}

static const char *doubt_of_call(const struct server_catalog *catalog, const struct server_words *words, size_t at) {
    bool concerns_own_session = SERVER_HAS(words, at + 1, "( pg_backend_pid ( ) )");
    if (!concerns_own_session && server_names_has(&catalog->open_functions, server_words_text(words, at))) {
        return "a function that may act outside the scratch";
    }
    if (!catalog->has_neighbours) {
        return NULL;
    }

    if (server_words_is_among(words, at, SERVER_PHRASES("nextval", "setval")) && !is_local_sequence(words, at + 2)) {
        return "a sequence that may be outside the scratch";
    }
    if (server_words_is_among(words, at, SERVER_PHRASES("set_config")) && !is_harmless_setting(words, at + 2)) {
        return "a setting that may be search_path";
    }
    return NULL;
}

/* PostgreSQL finds its own tables under any search_path. Some of them belong to the whole server. */
static bool writes_catalog(const struct server_words *words, size_t at) {
    size_t length = server_words_match(words, at, SERVER_PHRASES("update", "delete from", "insert into", "merge into"));
    if (length == 0) {
        return false;
    }
    const char *table = server_words_text(words, SERVER_SKIP(words, at + length, "only"));
    return strncasecmp(table, "pg_", 3) == 0 && strcasecmp(table, "pg_temp") != 0;
}

static bool follows_join(const struct server_words *words, size_t at) {
    for (size_t i = 0; i < at; i++) {
        if (SERVER_HAS(words, i, "join", "merge")) {
            return true;
        }
    }
    return false;
}

/* For `shop.total`, where shop is also the name of another schema or database. */
static bool is_known_column(const struct server_words *words, size_t at) {
    if (SERVER_HAS(words, 0, "drop") || server_fence_is_qualifier(words, at)) {
        return false;
    }
    if (SERVER_HAS(words, at - 1, "on")) {
        return follows_join(words, at);
    }
    if (SERVER_HAS(words, at - 2, "inherits (", "update (", "from (", "join (")) {
        return false;
    }

    bool follows_operator = at == 0 || words->items[at - 1].kind == SQL_TOKEN_SYMBOL;
    return follows_operator || server_words_match(words, at - 1, before_column) > 0;
}

static const char *doubt_of_name(const struct server_target *target, const struct server_catalog *catalog,
                                 const struct server_words *words, size_t at) {
    bool may_be_other = SERVER_HAS(words, at + 1, ".") && server_fence_is_other(target, words, at);
    if (may_be_other && !is_known_column(words, at)) {
        return "a name that may lead out of the scratch";
    }
    if (words->dialect != SQL_POSTGRES) {
        return NULL;
    }

    if (writes_catalog(words, at)) {
        return "a change of the system catalog";
    }
    if (server_words_is_call(words, at)) {
        return doubt_of_call(catalog, words, at);
    }
    return NULL;
}

/* ---- A whole statement ---- */

static struct server_doubt doubt_of_part(const struct server_target *target, const struct server_catalog *catalog,
                                         const struct server_part *part) {
    const struct server_words *words = &part->words;
    struct server_doubt doubt = {
        .reason = doubt_of_form(part, catalog->has_neighbours), .place = words->items[0].place, .words = *words};
    if (catalog->is_published && SERVER_HAS(words, 0, "create table")) {
        doubt.reason = "a table that the database would publish to its subscribers";
    }

    for (size_t at = 0; at < words->count && doubt.reason == NULL; at++) {
        doubt.place = words->items[at].place;
        if (server_words_is_name(words, at)) {
            doubt.reason = doubt_of_name(target, catalog, words, at);
        } else if (words->items[at].kind == SQL_TOKEN_UNCLOSED && !part->is_template) {
            doubt.reason = "code that ccsim cannot read";
        }
    }
    return doubt;
}

struct server_doubt server_doubt_find(const struct server_target *target, const struct server_catalog *catalog,
                                      const struct server_words *statement) {
    struct server_parts parts = server_parts_of(statement);
    struct server_doubt doubt = {0};
    for (size_t i = 0; i < parts.count && doubt.reason == NULL; i++) {
        doubt = doubt_of_part(target, catalog, &parts.items[i]);
    }
    return doubt;
}

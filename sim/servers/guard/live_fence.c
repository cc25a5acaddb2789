#include "sim/servers/guard/live_fence.h"

#include <string.h>
#include <strings.h>

/* clang-format off */
static const char *const server_objects[] = {
    "database", "system", "role", "user", "group", "tablespace", "subscription", "server", "owned", "instance",
    "logfile", "resource", "undo", NULL};

static const char *const server_commands[] = {
    "use", "attach", "grant", "revoke", "shutdown", "restart", "kill", "flush", "purge", "change", "stop", "install",
    "uninstall", "clone", "binlog", "start replica", "start slave", "start group_replication", "start all",
    "reset master", "reset replica", "reset slave", "reset binary", "reset persist", "reset query", "set password",
    "set default role", "alter default privileges", "comment on database", "comment on role", "comment on tablespace",
    "prepare transaction", "xa prepare", "commit prepared", "rollback prepared", "vacuum into", "vacuum main into",
    NULL};

static const char *const before_object[] = {
    "from", "join", "straight_join", "insert", "replace", "into", "update", "table", "tables", "references", "truncate",
    "exists", "call", "view", "trigger", "procedure", "function", "sequence", "to", "ignore", "low_priority", "only",
    "copy", NULL};
/* clang-format on */

/* ---- The statements that are sent ---- */

/* Whether the statement is one call of set_config with plain values. */
static bool only_calls_set_config(const struct live_words *words) {
    size_t at = live_words_match(words, 0, LIVE_PHRASES("select set_config (", "select pg_catalog . set_config ("));
    return at > 0 && LIVE_HAS(words, at + 1, ",") && LIVE_HAS(words, at + 3, ", false )") && words->count == at + 6;
}

enum live_kind live_fence_kind(const struct sql_statement *statement, enum sql_dialect dialect) {
    struct sql_arena arena = {0};
    struct live_words words = live_words_split(&arena, statement->text, statement->place, dialect);
    size_t sign = LIVE_HAS(&words, 2, ".") ? 4 : 2;
    bool sets_pragma = LIVE_HAS(&words, 0, "pragma") && LIVE_HAS(&words, sign, "=", "(");
    bool is_setting = LIVE_HAS(&words, 0, "set") || sets_pragma;
    bool is_brief = LIVE_HAS(&words, 0, "set transaction", "set constraints", "set statement", "pragma user_version",
                             "pragma application_id", "pragma wal_checkpoint", "pragma optimize");
    if (dialect == SQL_POSTGRES) {
        is_setting = is_setting || LIVE_HAS(&words, 0, "reset", "discard") || only_calls_set_config(&words);
        is_brief = is_brief || LIVE_HAS(&words, 0, "set local");
    }
    sql_arena_free(&arena);

    if (words.count == 0) {
        return LIVE_BLANK;
    }
    return is_setting && !is_brief ? LIVE_SETTING : LIVE_ORDINARY;
}

bool live_fence_skips(const struct live_target *target, const struct sql_statement *statement) {
    if (!target->order.existing_tables || sql_command_is_client(statement->command) || statement->gset != NULL) {
        return false;
    }
    return live_fence_kind(statement, target->driver->dialect) == LIVE_ORDINARY;
}

static void add_sent(struct sql_script *script, struct sql_statement *statement, struct sql_statements *sent) {
    if (!sql_command_is_client(statement->command)) {
        sql_push(&script->arena, sent, statement);
    }
}

struct sql_statements live_fence_sent(const struct live_target *target, struct sql_script *script) {
    struct sql_statements sent = {0};
    for (size_t i = 0; i < script->setup.count; i++) {
        if (!live_fence_skips(target, script->setup.items[i])) {
            add_sent(script, script->setup.items[i], &sent);
        }
    }

    for (size_t i = 0; i < script->steps.count; i++) {
        add_sent(script, script->steps.items[i], &sent);
    }
    for (size_t i = 0; i < script->invariants.count; i++) {
        add_sent(script, script->invariants.items[i].statement, &sent);
    }
    for (size_t i = 0; i < script->watches.count; i++) {
        add_sent(script, script->watches.items[i].statement, &sent);
    }
    return sent;
}

/* ---- Names ---- */

bool live_fence_is_other(const struct live_target *target, const struct live_words *words, size_t at) {
    const char *name = live_words_text(words, at);
    bool writes = LIVE_HAS(words, 0, "update", "truncate", "delete", "insert");
    if (strcasecmp(name, "information_schema") == 0 || (strcasecmp(name, "performance_schema") == 0 && !writes)) {
        return false;
    }
    return live_names_has(&target->others, name);
}

static bool follows_in_list_of_tables(const struct live_words *words, size_t at) {
    if (!LIVE_HAS(words, at - 1, ",")) {
        return false;
    }

    int depth = 0;
    for (size_t i = at - 1; i < words->count && depth >= 0; i--) {
        if (LIVE_HAS(words, i, ")")) {
            depth++;
        } else if (LIVE_HAS(words, i, "(")) {
            depth--;
        } else if (depth == 0 && LIVE_HAS(words, i, "select", "set", "by", "values", "returning")) {
            return false;
        } else if (depth == 0 && LIVE_HAS(words, i, "from", "update", "table", "tables", "truncate")) {
            return !LIVE_HAS(words, i - 1, "key update");
        }
    }
    return false;
}

static bool stands_where_objects_stand(const struct live_words *words, size_t at) {
    if (LIVE_HAS(words, at + 3, ".", "(") || follows_in_list_of_tables(words, at)) {
        return true;
    }
    if (sql_is_innodb(words->dialect) && LIVE_HAS(words, at - 2, "nextval (", "setval (", "lastval (", "value for")) {
        return true;
    }

    bool is_in_expression =
        LIVE_HAS(words, at - 2, "distinct from", "key update") || LIVE_HAS(words, at - 4, "extract (");
    return live_words_match(words, at - 1, before_object) > 0 && !is_in_expression;
}

/* In `shop.total`, shop may be a table or an alias. Then the statement also has this name without a dot. */
static bool is_declared(const struct live_words *words, size_t at) {
    const char *name = live_words_text(words, at);
    for (size_t i = 0; i < words->count; i++) {
        bool is_alone = live_words_is_name(words, i) && !LIVE_HAS(words, i + 1, ".") && !LIVE_HAS(words, i - 1, ".");
        if (is_alone && strcasecmp(live_words_text(words, i), name) == 0) {
            return true;
        }
    }
    return LIVE_HAS(words, at, "new", "old", "excluded");
}

bool live_fence_is_qualifier(const struct live_words *words, size_t at) {
    return stands_where_objects_stand(words, at) || !is_declared(words, at);
}

static void check_name(const struct live_target *target, const struct live_words *words, size_t at,
                       struct sql_mistake *mistake) {
    bool has_dot = LIVE_HAS(words, at + 1, ".");
    if (!has_dot && !LIVE_HAS(words, at - 1, "schema")) {
        return;
    }
    if (!live_fence_is_other(target, words, at) || (has_dot && !live_fence_is_qualifier(words, at))) {
        return;
    }

    const char *name = live_words_text(words, at);
    if (sql_is_innodb(words->dialect)) {
        sql_refuse(mistake, words->items[at].place, "`%s' is another database. Remove the name", name);
    } else {
        sql_refuse(
            mistake, words->items[at].place,
            "`%s' is another schema. Remove the name, or get the right CREATEDB, so that ccsim can use a scratch "
            "database",
            name);
    }
}

static bool changes_search_path(const struct live_words *words, size_t at) {
    if (LIVE_HAS(words, at, "set", "reset", "local", "session") &&
        LIVE_HAS(words, at + 1, "search_path", "\"search_path\"")) {
        return true;
    }
    bool updates_column = LIVE_HAS(words, at, "set schema =");
    return !updates_column &&
           LIVE_HAS(words, at, "set schema", "set local schema", "set session schema", "set_config ( 'search_path'");
}

/* ---- Commands ---- */

/* These forms stay in a scratch database of PostgreSQL, but not in a scratch schema. */
static bool concerns_database(const struct live_words *words, size_t at) {
    if (LIVE_HAS(words, at, "create", "alter", "drop") &&
        LIVE_HAS(words, at + 1, "schema", "publication", "event", "cast", "language")) {
        return true;
    }
    return LIVE_HAS(words, at, "alter extension", "drop extension", "comment on schema", "comment on extension",
                    "reset all", "discard all");
}

/* These forms are refused in the bodies of DO blocks and routines too. No expression looks like them. */
static bool concerns_outer_object(const struct live_target *target, const struct live_words *words, size_t at) {
    size_t verb_length = live_words_match(words, at, LIVE_PHRASES("create or replace", "create", "alter", "drop"));
    size_t kind = verb_length > 0 ? at + verb_length : words->count;
    if (live_words_match(words, kind, server_objects) > 0 ||
        LIVE_HAS(words, at, "rename user", "reassign owned", "set global", "set persist", "set persist_only")) {
        return true;
    }

    if (target->is_schema) {
        return concerns_database(words, at);
    }
    return sql_is_innodb(words->dialect) && LIVE_HAS(words, kind, "schema"); /* a schema is a database there */
}

static bool leaves_scratch(const struct live_target *target, const struct live_words *words, size_t at) {
    if (at == 0 || LIVE_HAS(words, at - 1, ";", "begin", "then", "else", "loop")) {
        return concerns_outer_object(target, words, at);
    }
    if (LIVE_HAS(words, 0, "copy")) {
        bool writes_file = LIVE_HAS(words, at, "to") && live_words_is_string(words, at + 1);
        return writes_file || LIVE_HAS(words, at, "to program", "from program");
    }
    if (!sql_is_innodb(words->dialect)) {
        return false;
    }

    if (LIVE_HAS(words, 0, "set") && live_words_sets_global(words, at)) {
        return true;
    }
    return LIVE_HAS(words, at, "into outfile", "into dumpfile", "data directory =", "index directory =");
}

static void refuse_command(const struct live_target *target, const struct live_words *words, size_t at,
                           struct sql_mistake *mistake) {
    const char *advice = "Remove it";
    if (LIVE_HAS(words, at, "use", "create database", "drop database")) {
        advice = "Remove it, or make the dump without --create and --databases";
    }

    if (target->is_schema && concerns_database(words, at)) {
        sql_refuse(mistake, words->items[at].place,
                   "`%s' reaches beyond the scratch schema. Remove it, or get the right CREATEDB",
                   live_words_opening(words, at));
        return;
    }
    sql_refuse(mistake, words->items[at].place, "`%s' reaches beyond the %s. %s", live_words_opening(words, at),
               target->order.existing_tables ? "database" : "scratch database", advice);
}

static void check_words(const struct live_target *target, const struct live_words *words, struct sql_mistake *mistake) {
    for (size_t at = 0; at < words->count && !mistake->found; at++) {
        if (!live_words_is_name(words, at) && words->items[at].kind != SQL_TOKEN_VARIABLE) {
            continue;
        }

        if (leaves_scratch(target, words, at)) {
            refuse_command(target, words, at, mistake);
        }
        if (target->is_schema && changes_search_path(words, at)) {
            sql_refuse(mistake, words->items[at].place,
                       "without the right CREATEDB, ccsim works in a scratch schema. This statement would leave it");
        }
        if (live_words_is_name(words, at)) {
            check_name(target, words, at, mistake);
        }
    }
}

static bool is_quoted_body(const struct live_words *words, size_t at) {
    if (words->dialect != SQL_POSTGRES || !live_words_is_string(words, at)) {
        return false;
    }
    return LIVE_HAS(words, 0, "do") || (LIVE_HAS(words, 0, "create") && LIVE_HAS(words, at - 1, "as"));
}

static void check_statement(const struct live_target *target, const struct sql_statement *statement,
                            struct sql_mistake *mistake) {
    struct sql_arena arena = {0};
    struct live_words words = live_words_split(&arena, statement->text, statement->place, target->driver->dialect);
    bool is_kept_right = statement->session < 0 && live_words_is_local_right(&words); /* see live_dump.h */

    for (size_t at = 0; at < words.count && !is_kept_right; at++) {
        bool begins_statement = at == 0 || LIVE_HAS(&words, at - 1, ";");
        if (begins_statement && live_words_match(&words, at, server_commands) > 0) {
            refuse_command(target, &words, at, mistake);
        }
        if (is_quoted_body(&words, at)) {
            struct live_words body = live_words_in_string(&words, at);
            check_words(target, &body, mistake);
        }
    }

    check_words(target, &words, mistake);
    sql_arena_free(&arena);
}

void live_fence_check(const struct live_target *target, struct sql_script *script, struct sql_mistake *mistake) {
    struct sql_statements sent = live_fence_sent(target, script);
    for (size_t i = 0; i < sent.count && !mistake->found; i++) {
        check_statement(target, sent.items[i], mistake);
    }
}

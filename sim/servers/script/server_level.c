#include "sim/servers/script/server_level.h"

#include <string.h>

#include "sim/sql/read/sql_tokens.h"

static const char *name_on_server(enum level level) { return level_sql_names[level == LEVEL_SI ? LEVEL_RR : level]; }

void server_level_add_setting(enum level level, enum sql_dialect dialect, struct text *sql) {
    text_add(sql, "SET SESSION %sTRANSACTION ISOLATION LEVEL %s", dialect == SQL_POSTGRES ? "CHARACTERISTICS AS " : "",
             name_on_server(level));
}

/* MySQL and MariaDB spell the value with a hyphen. */
static void add_value(enum level level, enum sql_dialect dialect, struct text *sql) {
    size_t start = sql->length;
    text_add(sql, "'%s'", name_on_server(level));
    char *blank = strchr(sql->bytes + start, ' ');
    if (blank != NULL && sql_is_innodb(dialect)) {
        *blank = '-';
    }
}

/* The name may have quotes, or begin with @@. */
static bool names_level(struct sql_arena *arena, const struct sql_token *name, enum sql_dialect dialect) {
    if (name->kind == SQL_TOKEN_END) {
        return false;
    }
    const char *word = sql_token_text(arena, name, dialect);
    if (dialect == SQL_POSTGRES) {
        return sql_same_name(word, "default_transaction_isolation");
    }
    return sql_same_name(word, "transaction_isolation") || sql_same_name(word, "tx_isolation");
}

/* Returns the word DEFAULT if the assignment resets the session's level, or else NULL. `in_global_scope` says whether
 * GLOBAL or the like applies to a name without @@. */
static const struct sql_token *find_default(struct sql_arena *arena, const struct sql_token *assignment,
                                            bool in_global_scope, enum sql_dialect dialect) {
    const struct sql_token *name = sql_tokens_skip_qualifiers(assignment);
    bool is_of_session = !in_global_scope || assignment->kind == SQL_TOKEN_VARIABLE;
    if (name != assignment) {
        const char *scope = sql_token_text(arena, assignment, dialect);
        is_of_session = sql_same_name(scope, "session") || sql_same_name(scope, "local");
    }

    bool resets = is_of_session && names_level(arena, name, dialect) &&
                  sql_tokens_begin(name + 1, "= default|:= default|to default");
    return resets ? name + 2 : NULL;
}

/* `set` is the first token of `sql`. In MySQL's list of assignments, a scope holds until the next one. */
static void rewrite_set(struct sql_arena *arena, const struct sql_token *set, enum level level,
                        enum sql_dialect dialect, struct text *sql) {
    struct text rewritten = {0};
    const char *rest = sql->bytes;
    bool in_global_scope = false;
    for (const struct sql_token *at = set; sql_tokens_begin(at, "set|,"); at = sql_tokens_find(at, ",")) {
        at++;
        if (sql_tokens_begin(at, "session|local|global|persist|persist_only")) {
            in_global_scope = !sql_tokens_begin(at, "session|local");
            at++;
        }

        const struct sql_token *word = find_default(arena, at, in_global_scope, dialect);
        if (word != NULL) {
            text_add_bytes(&rewritten, rest, (size_t)(word->start - rest));
            add_value(level, dialect, &rewritten);
            rest = word->start + word->length;
        }
    }

    text_add(&rewritten, "%s", rest);
    text_free(sql);
    *sql = rewritten;
}

void server_level_replace_default(enum level level, enum sql_dialect dialect, struct text *sql) {
    /* A measurement calls this for each statement, so most must return before their tokens are read. */
    if (dialect == SQL_SQLITE || strcasestr(text_string(sql), "_isolation") == NULL) {
        return;
    }

    struct sql_arena arena = {0};
    const struct sql_token *first = sql_tokens_read(&arena, sql->bytes, (struct sql_place){0}, dialect).items;
    if (sql_tokens_begin(first, "set")) {
        rewrite_set(&arena, first, level, dialect, sql);
    } else if (dialect == SQL_POSTGRES && sql_tokens_begin(first, "reset") && names_level(&arena, first + 1, dialect)) {
        text_clear(sql);
        server_level_add_setting(level, dialect, sql);
    }
    sql_arena_free(&arena);
}

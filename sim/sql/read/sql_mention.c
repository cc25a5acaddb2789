#include "sim/sql/read/sql_mention.h"

#include <ctype.h>
#include <string.h>

#include "sim/core/base/memory.h"
#include "sim/sql/read/sql_grammar.h"

/* The phrase may begin at one of the first `starts` tokens. */
static bool find_phrase(const char *sql, enum sql_dialect dialect, const char *phrase, size_t starts) {
    struct sql_lexer lexer = {.at = sql, .end = sql + strlen(sql), .dialect = dialect};
    VECTOR(struct sql_token) tokens = {0};
    struct sql_token token;
    do {
        token = sql_token_next(&lexer);
        sql_token_make_hash_symbol(&token, &lexer);
        if (token.kind != SQL_TOKEN_COMMENT) {
            vector_push(&tokens, token);
        }
    } while (token.kind != SQL_TOKEN_END);

    bool is_found = false;
    for (size_t i = 0; i < tokens.count && i < starts && !is_found; i++) {
        is_found = sql_phrase_at(&tokens.items[i], phrase) > 0;
    }
    vector_free(&tokens);
    return is_found;
}

bool sql_mentions(const char *sql, enum sql_dialect dialect, const char *phrase) {
    return find_phrase(sql, dialect, phrase, SIZE_MAX);
}

bool sql_mentions_first(const char *sql, enum sql_dialect dialect, const char *phrase) {
    return find_phrase(sql, dialect, phrase, 1);
}

bool sql_mentions_user_variable(const char *sql, enum sql_dialect dialect) {
    struct sql_lexer lexer = {.at = sql, .end = sql + strlen(sql), .dialect = dialect};
    struct sql_token token;
    while (sql_token_read(&lexer, &token)) {
        if (token.kind == SQL_TOKEN_VARIABLE && token.start[0] == '@' && token.start[1] != '@') {
            return true;
        }
    }
    return false;
}

bool sql_mentions_generated_key(const char *sql, enum sql_dialect dialect) {
    return sql_mentions(sql, dialect, "last_insert_id (|last_insert_rowid (|lastval (|currval (");
}

bool sql_mentions_random(const char *command) { return sql_mentions(command, SQL_STANDARD, SQL_MENTION_DRAWS); }

static bool has_variable(const struct sql_token *string, const char *variable) {
    size_t length = strlen(variable);
    for (size_t i = 1; i + length < string->length; i++) {
        const char *name = string->start + i;
        bool name_ends = !isalnum((unsigned char)name[length]) && name[length] != '_';
        if (name[-1] == ':' && name_ends && strncmp(name, variable, length) == 0) {
            return true;
        }
    }
    return false;
}

bool sql_mentions_in_string(const char *sql, enum sql_dialect dialect, const char *variable) {
    struct sql_lexer lexer = {.at = sql, .end = sql + strlen(sql), .dialect = dialect};
    struct sql_token token;
    while (sql_token_read(&lexer, &token)) {
        if (token.kind == SQL_TOKEN_STRING && has_variable(&token, variable)) {
            return true;
        }
    }
    return false;
}

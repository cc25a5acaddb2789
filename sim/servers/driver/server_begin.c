#include "sim/servers/driver/server_begin.h"

#include <string.h>

#include "sim/sql/read/sql_tokens.h"

/* SQLite ignores a name behind TRANSACTION. */
static bool is_plain(struct sql_tokens tokens) {
    if (sql_tokens_begin(tokens.items, "begin transaction") && tokens.count == 3) {
        enum sql_token_kind kind = tokens.items[2].kind;
        return kind == SQL_TOKEN_WORD || kind == SQL_TOKEN_NAME || kind == SQL_TOKEN_STRING;
    }
    return tokens.count > 0 && sql_phrase_at(tokens.items, "begin transaction|begin") == tokens.count;
}

bool server_begin_is_plain(const char *sql) {
    /* A measurement calls this for each statement, so most must return before their tokens are read. */
    if (strcasestr(sql, "begin") == NULL) {
        return false;
    }

    struct sql_arena arena = {0};
    bool answer = is_plain(sql_tokens_read(&arena, sql, (struct sql_place){0}, SQL_SQLITE));
    sql_arena_free(&arena);
    return answer;
}

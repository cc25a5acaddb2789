#include "sim/servers/driver/server_info.h"

#include <stdlib.h>
#include <string.h>

#include "sim/sql/read/sql_tokens.h"

/* WITH or SET STATEMENT may precede the verb. */
static bool is_update(const char *sql, enum sql_dialect dialect) {
    if (strcasestr(sql, "update") == NULL) { /* this saves reading the long INSERTs of a dump */
        return false;
    }

    struct sql_arena arena = {0};
    const struct sql_token *first = sql_tokens_read(&arena, sql, (struct sql_place){0}, dialect).items;
    const struct sql_token *verb = sql_tokens_find(first, "update|insert|replace|load|create|alter");
    bool answer = sql_tokens_begin(verb, "update");
    sql_arena_free(&arena);
    return answer;
}

/* lc_messages translates the line, but the matched rows stay its first number. An INSERT's line has the same form, so
 * only the SQL tells them apart. The English words are quicker to test, and also reveal an UPDATE behind EXECUTE. */
int64_t server_info_matched_rows(const char *info, const char *sql, enum sql_dialect dialect) {
    static const char english[] = "Rows matched: ";
    if (info == NULL) {
        return 0;
    }
    if (strncmp(info, english, strlen(english)) != 0 && !is_update(sql, dialect)) {
        return 0;
    }
    return strtoll(info + strcspn(info, "0123456789"), NULL, 10);
}

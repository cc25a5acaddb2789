#include "sim/servers/play/server_waits.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "sim/servers/guard/server_words.h"

static int64_t ask_timeout_ns(struct server_link *link, const char *query) {
    int64_t timeout_ns = 0;
    bool is_known = server_run(link, query) && server_rows(&link->answer) == 1 &&
                    text_parse_duration(server_first_value(&link->answer), &timeout_ns);
    return is_known && timeout_ns > 0 ? timeout_ns : INT64_MAX;
}

/* The seconds of MariaDB's clause `WAIT n`, or 0. */
static int64_t own_wait_seconds(const char *sql) {
    struct sql_arena arena = {0};
    struct server_words words = server_words_split(&arena, sql, (struct sql_place){0}, SQL_MARIADB);
    int64_t seconds = strtoll(server_words_text(&words, SERVER_FIND(&words, 0, "wait") + 1), NULL, 10);
    sql_arena_free(&arena);
    return MIN(seconds, INT32_MAX);
}

int64_t server_waits_table_timeout_ns(struct server_link *link, const char *sql) {
    if (link->driver == &server_sqlite) {
        return INT64_MAX;
    }
    if (link->driver == &server_postgres) { /* unlike a query, SHOW takes no snapshot */
        int64_t lock_ns = ask_timeout_ns(link, "SHOW lock_timeout");
        int64_t statement_ns = ask_timeout_ns(link, "SHOW statement_timeout");
        return MIN(lock_ns, statement_ns);
    }

    int64_t seconds = own_wait_seconds(sql);
    if (seconds > 0) {
        return seconds * SERVER_SECOND_NS;
    }
    return ask_timeout_ns(link, "SELECT concat(@@lock_wait_timeout, 's')");
}

/* Returns the table in which the waiter needs a lock, unless `sql` names it. A column of the same name does not count. */
const char *server_waits_hidden_table(struct server_script *instance, const struct server_link *waiter, const char *sql,
                                      struct sql_arena *arena) {
    const char *query = waiter->driver->awaited_table;
    if (query == NULL || !server_ask(instance->link, query, waiter->id) || server_rows(&instance->link->answer) == 0) {
        return NULL;
    }
    const char *table = server_first_value(&instance->link->answer);
    if (table == NULL) {
        return NULL;
    }

    struct server_words words = server_words_split(arena, sql, (struct sql_place){0}, waiter->driver->dialect);
    for (size_t at = 0; at < words.count; at++) {
        bool is_in_column_list = SERVER_HAS(&words, at - 1, "(", ",") && SERVER_HAS(&words, at + 1, ")", ",");
        if (!is_in_column_list && server_words_is_among(&words, at, SERVER_PHRASES(table))) {
            return NULL;
        }
    }
    return sql_arena_string(arena, table, strlen(table));
}

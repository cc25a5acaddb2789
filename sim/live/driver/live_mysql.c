/* live_mysql.c - the driver for MariaDB Connector/C, which also serves MySQL. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/live/driver/live_link.h"

enum { DEFAULT_GROUP = 5, LOCAL_INFILE = 8, NONBLOCK = 6000, SERVER_STATUS = 30, MULTI_RESULTS = 1 << 17 };
enum { WAIT_READ = 1, WAIT_WRITE = 2, NUMBER_FLAG = 32768 };
enum stage { QUERY, STORE, NEXT };

struct field { /* the start of MYSQL_FIELD */
    char *name, *other_names[6];
    unsigned long lengths[2];
    unsigned name_lengths[7], flags;
};

static struct {
    void *(*init)(void *);
    int (*options)(void *, int, const void *);
    void *(*connect)(void *, const char *, const char *, const char *, const char *, unsigned, const char *,
                     unsigned long);
    int (*socket)(void *);
    unsigned (*code)(void *), (*columns)(void *);
    const char *(*error)(void *);
    int (*query_start)(int *, void *, const char *, unsigned long), (*query_go)(int *, void *, int);
    int (*store_start)(void **, void *), (*store_go)(void **, void *, int);
    int (*next_start)(int *, void *), (*next_go)(int *, void *, int);
    char (*has_more)(void *), (*info)(void *, int, void *, ...);
    unsigned long long (*count)(void *);
    struct field *(*field)(void *, unsigned);
    char **(*row)(void *);
    void (*clear)(void *), (*close)(void *);
} my;
static const char names[] =
    "mysql_init mysql_options mysql_real_connect mysql_get_socket mysql_errno mysql_field_count mysql_error "
    "mysql_real_query_start mysql_real_query_cont mysql_store_result_start mysql_store_result_cont "
    "mysql_next_result_start mysql_next_result_cont mysql_more_results mariadb_get_infov mysql_affected_rows "
    "mysql_fetch_field_direct mysql_fetch_row mysql_free_result mysql_close";

/* Ends the text at the first `mark`, and returns the rest or NULL. */
static char *cut(char *text, char mark) {
    char *at = text != NULL ? strchr(text, mark) : NULL;
    if (at != NULL) {
        *at++ = '\0';
    }
    return at;
}

/* mysql://USER:PASSWORD@HOST:PORT/?socket=PATH. Without a password, the library reads MYSQL_PWD and ~/.my.cnf. */
static bool open_link(struct live_link *link, const struct live_target *target, bool in_scratch, struct text *error) {
    if (my.close == NULL && !live_library("libmariadb.so.3", "libmariadb3", names, &my, error)) {
        return false;
    }
    char *copy = mem_string(strstr(text_string(&target->url), "://") + 3);
    char *socket = cut(cut(copy, '?'), '=');
    cut(copy, '/');
    char *host = cut(copy, '@'), *user = host != NULL ? copy : NULL, *password = cut(user, ':');
    host = host != NULL ? host : copy;
    char *port = cut(host, ':');
    link->handle = my.init(NULL);
    my.options(link->handle, NONBLOCK, NULL);
    my.options(link->handle, DEFAULT_GROUP, "client");
    my.options(link->handle, LOCAL_INFILE, &(unsigned){0});
    bool good =
        my.connect(link->handle, *host != '\0' ? host : NULL, user, password, in_scratch ? target->scratch : NULL,
                   port != NULL ? (unsigned)strtoul(port, NULL, 10) : 0, socket, MULTI_RESULTS) != NULL;
    text_add(error, "%s", good ? "" : my.error(link->handle));
    link->descriptor = good ? my.socket(link->handle) : -1;
    mem_free(copy);
    return good;
}

static void take(struct live_link *link, void *result) {
    struct live_answer *answer = &link->answer;
    unsigned columns = my.columns(link->handle);
    answer->columns = columns;
    answer->cells.count = 0;
    for (unsigned i = 0; i < columns; i++) {
        live_add_cell(answer, my.field(result, i)->name, false);
    }
    for (char **row; (row = my.row(result)) != NULL;) {
        for (unsigned i = 0; i < columns; i++) {
            live_add_cell(answer, row[i], (my.field(result, i)->flags & NUMBER_FLAG) != 0);
        }
    }
    my.clear(result);
}

/* `waits` is the return value of the current stage's function. */
static bool proceed(struct live_link *link, int waits, void *result) {
    int unused;
    while (waits == 0 && my.code(link->handle) == 0) {
        if (link->stage != STORE) {
            link->stage = STORE;
            link->answer.count = (int64_t)my.count(link->handle);
            waits = my.columns(link->handle) > 0 ? my.store_start(&result, link->handle) : 0;
            continue;
        }
        if (result != NULL) {
            take(link, result);
            result = NULL;
        }
        if (!my.has_more(link->handle)) { /* CALL has several results */
            break;
        }
        link->stage = NEXT;
        waits = my.next_start(&unused, link->handle);
    }
    link->events = (waits & WAIT_WRITE) != 0 ? POLLOUT : POLLIN;
    unsigned code = waits == 0 ? my.code(link->handle) : 0, status = 0;
    if (code != 0) {
        char digits[16];
        snprintf(digits, sizeof digits, "%u", code);
        live_fail(&link->answer, digits, my.error(link->handle));
        link->answer.is_lost = code == 2006 || code == 2013;
    }
    my.info(link->handle, SERVER_STATUS, &status); /* an error leaves it as it was, even a deadlock */
    link->answer.in_block = (status & 1) != 0;
    return waits == 0;
}

static bool send_text(struct live_link *link, const char *sql) {
    int unused;
    link->stage = QUERY;
    return proceed(link, my.query_start(&unused, link->handle, sql, strlen(sql)), NULL);
}

static bool resume(struct live_link *link) {
    int unused, ready = link->events == POLLOUT ? WAIT_WRITE : WAIT_READ;
    void *result = NULL;
    int waits = link->stage == QUERY   ? my.query_go(&unused, link->handle, ready)
                : link->stage == STORE ? my.store_go(&result, link->handle, ready)
                                       : my.next_go(&unused, link->handle, ready);
    return proceed(link, waits, result);
}

static void close_link(struct live_link *link) { my.close(link->handle); }

/* The thread of a row lock is the one that created the lock, which may have acted for another transaction. Only a
 * transaction's table lock names its own thread. */
#define OWNERS                                                                                       \
    "(SELECT engine_transaction_id AS trx, processlist_id AS id FROM performance_schema.data_locks " \
    "JOIN performance_schema.threads USING (thread_id) WHERE lock_type = 'TABLE' AND lock_status = 'GRANTED')"

const struct live_driver live_mysql = {
    SQL_MYSQL,
    open_link,
    send_text,
    resume,
    close_link,
    "SELECT concat('MySQL ', version())",
    "SELECT connection_id()",
    "WITH owner AS " OWNERS " SELECT b.id FROM performance_schema.data_lock_waits "
    "JOIN owner r ON r.trx = requesting_engine_transaction_id JOIN owner b ON b.trx = blocking_engine_transaction_id "
    "WHERE r.id = @ UNION SELECT 0 FROM performance_schema.threads WHERE processlist_id = @ "
    "AND (processlist_state LIKE 'Waiting for %lock' OR processlist_state = 'User lock')",
    NULL,
    0,
    NULL};

/* live_postgres.c - the driver for libpq. */
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "sim/live/driver/live_link.h"

enum { COPY_OUT = 3, COPY_IN = 4, FATAL_ERROR = 7, IN_TRANSACTION = 2, IN_ERROR = 3 };

static struct {
    void *(*connect)(const char *const *, const char *const *, int);
    int (*status)(const void *), (*socket)(const void *), (*transaction)(const void *);
    char *(*error)(const void *);
    void (*finish)(void *);
    void *(*set_notices)(void *, void (*)(void *, const char *), void *);
    int (*send)(void *, const char *), (*consume)(void *), (*is_busy)(void *);
    void *(*result)(void *);
    int (*result_status)(const void *), (*rows)(const void *), (*columns)(const void *);
    char *(*field)(const void *, int), *(*name)(const void *, int), *(*value)(const void *, int, int);
    int (*is_null)(const void *, int, int);
    unsigned (*type)(const void *, int);
    char *(*count)(void *), *(*tag)(void *);
    int (*copy_data)(void *, const char *, int), (*copy_end)(void *, const char *), (*backend)(const void *);
    void (*clear)(void *);
} pq;
static const char names[] = "PQconnectdbParams PQstatus PQsocket PQtransactionStatus PQerrorMessage PQfinish "
                            "PQsetNoticeProcessor PQsendQuery PQconsumeInput PQisBusy PQgetResult PQresultStatus "
                            "PQntuples PQnfields PQresultErrorField PQfname PQgetvalue PQgetisnull PQftype PQcmdTuples "
                            "PQcmdStatus PQputCopyData PQputCopyEnd PQbackendPID PQclear";

static void ignore(void *context, const char *notice) { (void)context, (void)notice; }

static bool open_link(struct live_link *link, const struct live_target *target, bool in_scratch, struct text *error) {
    if (pq.clear == NULL && !live_library("libpq.so.5", "libpq5", names, &pq, error)) {
        return false;
    }
    /* The first dbname is expanded as a URL, and later keys override it. */
    const char *keys[] = {"connect_timeout", "dbname", "application_name", "dbname", NULL};
    const char *values[] = {"10", text_string(&target->url), target->scratch,
                            in_scratch && !target->is_schema ? target->scratch : NULL, NULL};
    link->handle = pq.connect(keys, values, 1);
    if (pq.status(link->handle) != 0) {
        const char *message = pq.error(link->handle); /* it quotes a URL that it cannot parse */
        bool is_safe = strncmp(message, "connection to server", 20) == 0 || strncmp(message, "could not", 9) == 0;
        message = is_safe ? message : "the URL is not valid";
        text_add(error, "%.*s", (int)strcspn(message, "\n"), message);
        return false;
    }
    pq.set_notices(link->handle, ignore, NULL);
    link->descriptor = pq.socket(link->handle);
    link->events = POLLIN;
    /* A pooler invents the process number. */
    if (!in_scratch && live_run(link, link->driver->own_id) &&
        strtol(live_cell(&link->answer, 1, 0), NULL, 10) != pq.backend(link->handle)) {
        text_add(error, "this is a connection pooler, such as PgBouncer. Give the address of the server itself");
        return false;
    }
    return true;
}

static bool lose(struct live_link *link) {
    link->answer.is_lost = true;
    live_fail(&link->answer, "08006", pq.error(link->handle));
    return true;
}

static bool send_text(struct live_link *link, const char *sql) { return !pq.send(link->handle, sql) && lose(link); }

static void take(struct live_answer *answer, void *result) {
    int columns = pq.columns(result), rows = pq.rows(result);
    answer->count = strtoll(pq.count(result), NULL, 10);
    answer->rolled_back = strcmp(pq.tag(result), "ROLLBACK") == 0;
    answer->columns = (size_t)columns;
    answer->cells.count = 0;
    for (int column = 0; column < columns; column++) {
        live_add_cell(answer, pq.name(result, column), false);
    }
    for (int i = 0; i < rows * columns; i++) {
        int row = i / columns, column = i % columns;
        unsigned type = pq.type(result, column);
        live_add_cell(answer, pq.is_null(result, row, column) ? NULL : pq.value(result, row, column),
                      type == 20 || type == 21 || type == 23 || type == 700 || type == 701 || type == 1700);
    }
}

static bool resume(struct live_link *link) {
    if (!pq.consume(link->handle)) {
        return lose(link);
    }
    while (!pq.is_busy(link->handle)) {
        void *result = pq.result(link->handle);
        if (result == NULL) {
            int state = pq.transaction(link->handle);
            link->answer.in_block = state == IN_TRANSACTION || state == IN_ERROR;
            return pq.status(link->handle) == 0 || lose(link);
        }
        int status = pq.result_status(result);
        if (status == COPY_IN) {
            const char *data = link->copy_data != NULL ? link->copy_data : "";
            pq.copy_data(link->handle, data, (int)strlen(data));
            pq.copy_end(link->handle, NULL);
        } else if (status == COPY_OUT) {
            pq.clear(result);
            return lose(link);
        } else if (status == FATAL_ERROR) {
            const char *code = pq.field(result, 'C'), *message = pq.field(result, 'M');
            live_fail(&link->answer, code != NULL ? code : "08006", message != NULL ? message : pq.error(link->handle));
        } else {
            take(&link->answer, result);
        }
        pq.clear(result);
    }
    return false;
}

static void close_link(struct live_link *link) { pq.finish(link->handle); }

const struct live_driver live_postgres = {
    SQL_POSTGRES,
    open_link,
    send_text,
    resume,
    close_link,
    "SELECT 'PostgreSQL ' || split_part(current_setting('server_version'), ' ', 1)",
    "SELECT pg_backend_pid()",
    "SELECT unnest(pg_blocking_pids(@) || pg_safe_snapshot_blocking_pids(@))",
    NULL,
    0,
    NULL};

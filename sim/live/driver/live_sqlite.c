/* live_sqlite.c - the driver for libsqlite3. Its calls block, so each client needs a thread. */
#include "sim/live/driver/live_link.h"

enum { BUSY = 5, CONSTRAINT = 19, ROW = 100, DONE = 101, BUSY_SNAPSHOT = 517, FLOAT = 2 };

static struct {
    int (*open)(const char *, void **), (*timeout)(void *, int);
    int (*prepare)(void *, const char *, int, void **, const char **);
    int (*step)(void *), (*finalize)(void *), (*columns)(void *), (*code)(void *), (*count)(void *);
    int (*autocommit)(void *), (*type)(void *, int);
    const char *(*name)(void *, int), *(*value)(void *, int), *(*error)(void *);
    int (*close)(void *);
} lite;
static const char names[] = "sqlite3_open sqlite3_busy_timeout sqlite3_prepare_v2 sqlite3_step sqlite3_finalize "
                            "sqlite3_column_count sqlite3_extended_errcode sqlite3_changes sqlite3_get_autocommit "
                            "sqlite3_column_type sqlite3_column_name sqlite3_column_text sqlite3_errmsg sqlite3_close";

static bool open_link(struct live_link *link, const struct live_target *target, bool in_scratch, struct text *error) {
    if (lite.close == NULL && !live_library("libsqlite3.so.0", "libsqlite3-0", names, &lite, error)) {
        return false;
    }
    if (lite.open(in_scratch ? text_string(&target->url) : ":memory:", &link->handle) != 0) {
        text_add(error, "%s", lite.error(link->handle));
        return false;
    }
    lite.timeout(link->handle, 5000);
    return true;
}

static bool send_text(struct live_link *link, const char *sql) {
    struct live_answer *answer = &link->answer;
    void *statement = NULL;
    int status = lite.prepare(link->handle, sql, -1, &statement, NULL), columns = lite.columns(statement);
    answer->columns = (size_t)columns;
    for (int i = 0; i < columns; i++) {
        live_add_cell(answer, lite.name(statement, i), false);
    }
    while ((status == 0 || status == ROW) && (status = lite.step(statement)) == ROW) {
        for (int i = 0; i < columns; i++) {
            bool is_number = lite.type(statement, i) <= FLOAT;
            live_add_cell(answer, lite.value(statement, i), is_number);
        }
    }
    if (status != DONE) {
        live_fail(answer,
                  lite.code(link->handle) == BUSY_SNAPSHOT ? "SQLITE_BUSY_SNAPSHOT"
                  : status == BUSY                         ? "SQLITE_BUSY"
                  : status == CONSTRAINT                   ? "SQLITE_CONSTRAINT"
                                                           : "SQLITE_ERROR",
                  lite.error(link->handle));
    }
    lite.finalize(statement);
    answer->count = lite.count(link->handle);
    answer->in_block = !lite.autocommit(link->handle);
    return true;
}

static void close_link(struct live_link *link) { lite.close(link->handle); }

const struct live_driver live_sqlite = {
    SQL_SQLITE, open_link, send_text, NULL, close_link, "SELECT 'SQLite ' || sqlite_version()",
    NULL,       NULL,      NULL,      0,    NULL};

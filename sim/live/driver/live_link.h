/* live_link.h - one connection, and the drivers. A driver loads its library with dlopen when it is first used, so
 * ccsim builds and starts without any of them. */
#ifndef CCSIM_LAB_LIVE_LIVE_LINK_H
#define CCSIM_LAB_LIVE_LIVE_LINK_H

#include "sim/live/target/live_target.h"
#include "sim/sql/data/sql_dialect.h"

struct live_cell {
    size_t at; /* in `bytes`; SIZE_MAX: NULL */
    bool is_number;
};

struct live_answer {
    char code[32]; /* "": success */
    struct text message;
    int64_t count;  /* of changed rows */
    size_t columns; /* the first row of `cells` has their names */
    VECTOR(struct live_cell) cells;
    struct text bytes;
    bool in_block, rolled_back, is_lost;
};

struct live_link {
    const struct live_driver *driver;
    void *handle;
    int descriptor, stage;
    short events; /* for poll, while a statement runs */
    const char *copy_data;
    char id[24]; /* the server's number of the connection */
    struct live_answer answer;
};

struct live_driver {
    enum sql_dialect dialect;
    bool (*open)(struct live_link *link, const struct live_target *target, bool in_scratch, struct text *error);
    /* Both return true when the answer is complete. Otherwise poll, and call `resume`. The text must stay valid.
     * SQLite has no `resume`: its `send` blocks. */
    bool (*send)(struct live_link *link, const char *sql);
    bool (*resume)(struct live_link *link);
    void (*close)(struct live_link *link);
    const char *version, *own_id;
    const char *blockers; /* lists the ids for which the connection @ waits */
    /* Lists the ids of the connections that wait for a lock. It may be asked once in `sample_ns`. */
    const char *waiters;
    int64_t sample_ns;
    /* Replaces `blockers` and `waiters` in a driver without a server: whether the running statement waits for a lock. */
    bool (*is_waiting)(const struct live_link *link);
};
extern const struct live_driver live_postgres, live_mysql, live_sqlite;

/* Fills a struct of function pointers. `names` has a word for each. */
bool live_library(const char *file, const char *package, const char *names, void *functions, struct text *error);
struct live_link *live_connect(const struct live_target *target, bool in_scratch, struct text *error);
void live_disconnect(struct live_link *link); /* NULL is allowed */
bool live_send(struct live_link *link, const char *sql);
/* These wait for the answer, and return false if it is an error. live_ask replaces each @ by `word`. */
bool live_run(struct live_link *link, const char *sql);
bool live_ask(struct live_link *link, const char *pattern, const char *word);
void live_add_cell(struct live_answer *answer, const char *value, bool is_number);
void live_fail(struct live_answer *answer, const char *code, const char *message);
size_t live_rows(const struct live_answer *answer);
const char *live_cell(const struct live_answer *answer, size_t row, size_t column); /* row 0 has the names */
int64_t live_now_ns(void);

/* live_scratch.c: empties the scratch, and returns a connection to it. */
struct live_link *live_reset(const struct live_target *target, struct text *error);
/* live_server.c: a temporary PostgreSQL in target->folder. */
bool live_server_start(struct live_target *target, struct text *error);
void live_server_stop(struct live_target *target);

#endif

/* sql_metadata.h - the metadata locks of MySQL and MariaDB: on tables, and on the names of GET_LOCK.
 *
 * The server keeps them above InnoDB. They have their own search for deadlocks, which sees no row lock. A request waits
 * for the granted modes that conflict with it, and also lets some waiting modes go first.
 *
 * Source: statements measured on MySQL 8.4 and MariaDB 10.11; MySQL Reference Manual, "Metadata Locking". */
#ifndef CCSIM_SQL_SESSION_SQL_METADATA_H
#define CCSIM_SQL_SESSION_SQL_METADATA_H

#include "sim/core/base/memory.h"
#include "sim/sql/data/sql_schema.h"
#include "sim/sql/data/sql_statement.h"

struct sql_session;

enum sql_metadata_mode {
    SQL_METADATA_READ,
    SQL_METADATA_WRITE,
    SQL_METADATA_ALTER,
    SQL_METADATA_LOCK_READ,
    SQL_METADATA_LOCK_WRITE,
    SQL_METADATA_EXCLUSIVE,
    SQL_METADATA_DEFINITION, /* MariaDB reads the definition of a child table */
    /* These two stand for InnoDB's table locks, for which only MariaDB's ALTER waits. */
    SQL_METADATA_SOME_ROWS,
    SQL_METADATA_ALL_ROWS,
    SQL_METADATA_NO_WRITE /* ALTER TABLE copies the table, and admits only reads meanwhile */
};
enum sql_ticket_state { SQL_TICKET_WAITS, SQL_TICKET_GRANTED, SQL_TICKET_VICTIM, SQL_TICKET_EXPIRED };

/* Whether queries take this mode. Two such locks never conflict. */
static inline bool sql_metadata_is_for_query(enum sql_metadata_mode mode) {
    return mode == SQL_METADATA_READ || mode == SQL_METADATA_WRITE;
}

/* A lock or a request. */
struct sql_ticket {
    struct sql_session *session;
    const struct sql_statement *statement;
    const struct sql_relation *relation; /* NULL for a name */
    int64_t name;
    enum sql_metadata_mode mode;
    enum sql_ticket_state state;
    bool lasts;       /* the lock outlives the transaction */
    bool is_advisory; /* only a record of PostgreSQL's advisory lock, which the algorithm grants */
    size_t serial;
};

/* {0} has no locks. */
struct sql_metadata {
    VECTOR(struct sql_ticket) tickets;  /* in the order of arrival */
    VECTOR(struct sql_session *) ready; /* sessions whose waits have ended. The host resumes them in order */
    size_t serial;                      /* of the latest ticket */
    uint64_t searches;                  /* counts the searches for deadlocks */
    /* The host may set these. Each of the `count` requests waits for the next, and the first has closed the cycle. */
    void (*on_deadlock)(void *host, const struct sql_ticket *const *cycle, size_t count);
    void *host;
};

const char *sql_metadata_mode_name(enum sql_metadata_mode mode);
bool sql_metadata_blocks(const struct sql_ticket *other, const struct sql_ticket *request);
/* Adds the request, and returns its state. Returns SQL_TICKET_EXPIRED and adds nothing if it would wait and may not. */
enum sql_ticket_state sql_metadata_request(struct sql_metadata *metadata, struct sql_ticket request, bool may_wait);
/* The session's newest ticket, or NULL. */
struct sql_ticket *sql_metadata_newest(const struct sql_metadata *metadata, const struct sql_session *session);
/* How many of the session's granted locks outlive a transaction. */
size_t sql_metadata_count_lasting(const struct sql_metadata *metadata, const struct sql_session *session);
/* Releases the session's tickets with a serial from `first` to `last`. A ticket with `lasts` is released only if
 * `all` is set. */
void sql_metadata_release(struct sql_metadata *metadata, const struct sql_session *session, size_t first, size_t last,
                          bool all);
/* Ends the session's wait by its timeout. */
void sql_metadata_expire(struct sql_metadata *metadata, struct sql_session *session);
void sql_metadata_free(struct sql_metadata *metadata);

#endif

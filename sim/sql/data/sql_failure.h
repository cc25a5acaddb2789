/* sql_failure.h - the two ways in which SQL goes wrong.
 *
 * A *mistake* is input that ccsim cannot read or does not model. The whole file is refused.
 * A *failure* is an error that the server would return for one statement. It is a result. */
#ifndef CCSIM_SQL_DATA_SQL_FAILURE_H
#define CCSIM_SQL_DATA_SQL_FAILURE_H

#include <stdarg.h>
#include <stdint.h>

#include "sim/core/base/text/text.h"

/* Both count from 1. Columns count characters. */
struct sql_place {
    uint32_t line, column;
};

enum sql_mistake_kind {
    SQL_MISTAKE_WRONG,     /* a real server would not help */
    SQL_MISTAKE_FAILED,    /* a statement of a timed run fails, perhaps because of the rows */
    SQL_MISTAKE_UNREAD,    /* a syntax error, or syntax that ccsim does not know */
    SQL_MISTAKE_UNMODELLED /* a real server may run it */
};

/* {0}: no mistake. The owner frees the message. */
struct sql_mistake {
    bool found;
    enum sql_mistake_kind kind;
    struct sql_place place;
    struct text message;
    size_t advice_length;       /* this many bytes at the end of the message say what to write instead */
    const char *server;         /* the value of --on for the file, or NULL if no server can run it */
    struct sql_mistakes *aside; /* NULL, unless all refused statements are being listed (sql_refusals.h) */
};
struct sql_mistakes {
    struct sql_mistake *items;
    size_t count, capacity;
};

/* Forgets the mistake, and frees its message. */
void sql_mistake_clear(struct sql_mistake *mistake);
/* If a mistake was found and `aside` is set, moves the mistake there, so that the caller can go on. Returns whether it
 * has done so. */
bool sql_mistake_set_aside(struct sql_mistake *mistake);

/* Records the first mistake and ignores later ones, so a caller may go on until it is convenient to stop. */
void sql_mistake_record(struct sql_mistake *mistake, enum sql_mistake_kind kind, struct sql_place place,
                        const char *format, va_list arguments) __attribute__((format(printf, 4, 0)));
void sql_refuse_as(struct sql_mistake *mistake, enum sql_mistake_kind kind, struct sql_place place, const char *format,
                   ...) __attribute__((format(printf, 4, 5)));
#define sql_refuse(mistake, ...)            sql_refuse_as(mistake, SQL_MISTAKE_WRONG, __VA_ARGS__)
#define sql_refuse_unmodelled(mistake, ...) sql_refuse_as(mistake, SQL_MISTAKE_UNMODELLED, __VA_ARGS__)

enum sql_failure_kind {
    SQL_NO_FAILURE,
    SQL_FAILS_IN_ENGINE, /* `reason` says why */
    SQL_FAILS_DUPLICATE,
    SQL_FAILS_NOT_NULL,
    SQL_FAILS_NO_DEFAULT,
    SQL_FAILS_CHECK,
    SQL_FAILS_NO_PARENT,
    SQL_FAILS_HAS_CHILD,
    SQL_FAILS_RESTRICTED,
    SQL_FAILS_MANY_ROWS, /* a subquery that stands for one value */
    SQL_FAILS_ROW_TWICE, /* an upsert meets a row that it has written itself */
    SQL_FAILS_TOO_DEEP,  /* cascades */
    SQL_FAILS_TABLE_CHANGED,
    SQL_FAILS_DIVISION,
    SQL_FAILS_OUT_OF_RANGE,
    SQL_FAILS_OVERFLOW, /* integer arithmetic overflows */
    SQL_FAILS_TOO_LONG,
    SQL_FAILS_WRONG_TYPE, /* a value has the wrong type for its column */
    SQL_FAILS_BAD_TIME,   /* a text that spells no date or time */
    SQL_FAILS_TIME_FIELD, /* a text that spells a date or a time, but with a field out of range */
    SQL_FAILS_BAD_LABEL,
    SQL_FAILS_BAD_JSON,
    SQL_FAILS_TRUNCATED, /* MySQL: a column of numbers gets a text that only begins with a number */
    SQL_FAILS_BAD_VALUE, /* a text that does not spell a value of the type */
    SQL_FAILS_NO_NUMBER, /* in strict mode, MySQL computes with a text that is not a number */
    SQL_FAILS_LIMIT      /* not the server's error: a limit of ccsim. It becomes a mistake */
};

static inline bool sql_failure_is_constraint(enum sql_failure_kind kind) {
    return kind == SQL_FAILS_DUPLICATE || kind == SQL_FAILS_NOT_NULL || kind == SQL_FAILS_NO_DEFAULT ||
           kind == SQL_FAILS_CHECK || kind == SQL_FAILS_NO_PARENT || kind == SQL_FAILS_HAS_CHILD ||
           kind == SQL_FAILS_RESTRICTED;
}

/* Members that do not apply are 0. */
struct sql_failure {
    enum sql_failure_kind kind;
    int reason; /* enum reason */
    const struct sql_relation *relation;
    const struct sql_index *index;
    const struct sql_reference *reference;
    const char *name; /* names the column or the CHECK constraint; for SQL_FAILS_LIMIT, a sentence */
    int64_t row;      /* a tuple with the columns of the row of `relation` that failed, or the bad value */
};

#endif

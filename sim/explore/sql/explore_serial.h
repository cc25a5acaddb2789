/* explore_serial.h - compares a play with the serial orders of its committed transactions.
 *
 * The certifier judges by versions, so it also finds cycles that change no result. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_SERIAL_H
#define CCSIM_EXPLORE_SQL_EXPLORE_SERIAL_H

#include "sim/base/memory.h"
#include "sim/play/sql/sql_play.h"

enum { EXPLORE_SERIAL_ORDERS_MAX = 720 };

struct explore_serial_answer {
    uint64_t digest; /* of the results of a play */
    bool is_given;
};

/* A value that a random function has given. */
struct explore_draw {
    int session;
    struct sql_place place; /* of the statement */
    int64_t value;
    bool is_used; /* by the running serial play */
};

/* The answers so far, for one script and one request. {0} has none. */
struct explore_serial {
    VECTOR(struct explore_draw) draws; /* of the play in question; the caller collects them */
    VECTOR(struct explore_serial_answer) answers;
};

/* Whether a serial order gives the rows, the counts and the final tables of a play that has ended. Each session keeps
 * its own order. Returns false if there are more than EXPLORE_SERIAL_ORDERS_MAX orders. */
bool explore_serial_gives(struct explore_serial *known, const struct sql_play *play,
                          const struct sql_play_request *request);
void explore_serial_free(struct explore_serial *known);

#endif

/* server_values.h - the values that random variables take in the orders on a server.
 *
 * A variable that a statement adds or compares by size is an amount, and takes the ends of its range. Any other variable
 * is a key. It takes the lowest values in its range that the first column of a table has, so that sessions meet.
 *
 * explore_range.h chooses other values. It finds the column of each key in the parsed statements, but the SQL for a
 * server is not parsed. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_VALUES_H
#define CCSIM_SERVERS_EXPLORE_SERVER_VALUES_H

#include "sim/servers/script/server_script.h"

struct server_values {
    int count;             /* the number of values for each variable */
    VECTOR(int64_t) keys;  /* the integers in the first columns of all tables, sorted */
    uint64_t digits;       /* selects the combination of values: a draw among n values takes the next digit in base n */
    uint64_t combinations; /* the product of the numbers of values of all draws so far */
    struct text words;     /* "; id is 1 or 2" for each variable so far */
};

void server_values_read_keys(struct server_values *values, struct server_script *instance);
/* Chooses the value of a random function. It serves as the callback `draws` of a session whose `host` is a struct
 * server_values. */
int64_t server_values_draw(struct sql_session *session, int64_t low, int64_t high);

#endif

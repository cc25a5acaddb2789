/* live_target.h - runs SQL on a real server, in a scratch database that exists between live_open and live_close. */
#ifndef CCSIM_LIVE_TARGET_LIVE_TARGET_H
#define CCSIM_LIVE_TARGET_LIVE_TARGET_H

#include <signal.h>
#include <sys/types.h>

#include "sim/base/memory.h"
#include "sim/base/text/text.h"

#define LIVE_TARGETS "postgresql://..., mysql://..., sqlite, env:NAME, or postgres for a temporary server"

/* What the command line says. */
struct live_order {
    const char *word;     /* the value of --on */
    bool existing_tables; /* work in the database of the URL, without a set-up */
    bool yes;             /* do not ask before that */
    size_t connections;   /* the most that the caller's clients need at one time */
};

struct live_target {
    struct live_order order;
    struct text settings; /* a line NAME=VALUE for each setting that matters to a measurement */
    const struct live_driver *driver;
    struct text url; /* may hold a password: never print it */
    struct text version, folder;
    char scratch[32];
    bool is_schema; /* the user may not create a database */
    bool is_created;
    VECTOR(char *) others;     /* the names of schemas or databases that the SQL must not reach */
    struct live_link *control; /* only for the process that called live_open. It marks the scratch as in use */
    pid_t server;              /* a temporary one, or 0 */
    sigset_t signals;
};

/* Interruptions are blocked until live_close, which must follow in either case. */
bool live_open(struct live_target *target, const struct live_order *order, struct text *error);
void live_close(struct live_target *target);
/* Whether the value of --on has the form of a target. */
bool live_is_target(const char *word);
/* The name of the model of this server. */
const char *live_algorithm(const struct live_target *target);

#endif

/* server_rounds.h - sends the sessions of a script at the same time, again and again.
 *
 * An order overlaps no two statements, so it misses a race inside a function or inside one statement. In a *round*, each
 * session sends its next statement as soon as it has an answer. Chance decides whether a round meets the race.
 *
 * Each round starts with the rows of the set-up and with new connections. The racing statements may stand at different
 * places of their sessions, so some rounds first play a few steps in order. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_ROUNDS_H
#define CCSIM_SERVERS_EXPLORE_SERVER_ROUNDS_H

#include "sim/explore/search/explore.h"
#include "sim/servers/explore/server_backup.h"
#include "sim/servers/explore/server_orders.h"
#include "sim/servers/explore/server_values.h"
#include "sim/servers/play/server_play.h"
#include "sim/system/progress.h"

struct server_rounds {
    /* The caller sets these. */
    struct server_script *instance;
    const struct explore_input *input;
    const struct server_orders *orders; /* each round takes one of them. NULL: it takes the script as it is written */
    struct server_values *values;       /* only with `orders` */
    struct progress *progress;
    uint64_t rounds_max;
    bool reads_tables; /* the records get the final rows */
    /* Gets the record of each round. Returns true if no further round is needed. */
    bool (*judge)(const struct server_rounds *rounds, struct sql_play *play);
    void *context;

    uint64_t count; /* the rounds so far */
    struct server_backup backup;
};

/* Plays up to `rounds_max` rounds, and fewer if they are slow. */
void server_rounds_play(struct server_rounds *rounds);

#endif

/* server_explore.h - plays the example of a finding, or the orders and rounds of a file, on a real server.
 *
 * A server does not pause inside a statement, and has no certifier. So its answer is never complete, and never has
 * EXPLORE_UNSERIAL. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_EXPLORE_H
#define CCSIM_SERVERS_EXPLORE_SERVER_EXPLORE_H

#include "sim/explore/search/explore.h"
#include "sim/servers/script/server_script.h"
#include "sim/system/progress.h"

struct server_explorer {
    const struct server_target *target;
    struct progress *progress;
    int64_t limit_ns;           /* the time limit of each call */
    struct sql_mistake mistake; /* the first mistake. After it, further calls play nothing */
    bool is_lost;               /* the server or a connection has failed */
    const char *level;          /* the level of the clients in the first search of orders, or NULL before it */
};

struct server_survey {
    struct explore_answer answer;
    uint64_t differences; /* the orders whose results the model does not predict */
    uint64_t rounds;      /* the rounds with all sessions at the same time (server_rounds.h) */
    bool is_stopped;      /* the time limit, an interruption or a mistake has ended the search */
    struct text bounds;   /* sentences that say which transaction types and random values were tried */
};

enum server_proof { SERVER_NOT_PLAYED, SERVER_CONFIRMED, SERVER_NOT_REPRODUCED, SERVER_NOT_TESTABLE };

struct server_effort {
    size_t orders;
    uint64_t rounds; /* they follow if the orders show no fault */
    bool compares;   /* the model plays each order too */
};

/* What the server has made of an example. */
struct server_replay {
    enum server_proof proof;
    uint64_t rounds;
    struct text steps; /* the table of the steps */
};

void server_explore_orders(struct server_explorer *explorer, const struct explore_input *input,
                           struct server_effort effort, struct server_survey *survey);
/* Plays the example of a finding in `input`. If the finding depends on timing, up to `rounds_max` rounds follow. */
struct server_replay server_explore_example(struct server_explorer *explorer, const struct explore_input *input,
                                            const struct explore_finding *finding, uint64_t rounds_max);

#endif

/* live_explore.h - plays the example of a finding, or the orders and rounds of a file, on a real server.
 *
 * A server does not pause inside a statement, and has no certifier. So its answer is never complete, and never has
 * EXPLORE_UNSERIAL. */
#ifndef CCSIM_SERVERS_EXPLORE_LIVE_EXPLORE_H
#define CCSIM_SERVERS_EXPLORE_LIVE_EXPLORE_H

#include "sim/explore/search/explore.h"
#include "sim/servers/script/live_script.h"
#include "sim/system/progress.h"

struct live_explorer {
    const struct live_target *target;
    struct progress *progress;
    int64_t limit_ns;           /* the time limit of each call */
    struct sql_mistake mistake; /* the first mistake. After it, further calls play nothing */
    bool is_lost;               /* the server or a connection has failed */
    const char *level;          /* the level of the clients in the first search of orders, or NULL before it */
};

struct live_survey {
    struct explore_answer answer;
    uint64_t differences; /* the orders whose results the model does not predict */
    uint64_t rounds;      /* the rounds with all sessions at the same time (live_rounds.h) */
    bool is_stopped;      /* the time limit, an interruption or a mistake has ended the search */
    struct text bounds;   /* sentences that say which transaction types and random values were tried */
};

enum live_proof { LIVE_NOT_PLAYED, LIVE_CONFIRMED, LIVE_NOT_REPRODUCED, LIVE_NOT_TESTABLE };

struct live_effort {
    size_t orders;
    uint64_t rounds; /* they follow if the orders show no fault */
    bool compares;   /* the model plays each order too */
};

/* What the server has made of an example. */
struct live_replay {
    enum live_proof proof;
    uint64_t rounds;
    struct text steps; /* the table of the steps */
};

void live_explore_orders(struct live_explorer *explorer, const struct explore_input *input, struct live_effort most,
                         struct live_survey *survey);
/* Plays the example of a finding in `input`. If the finding depends on timing, up to `most_rounds` rounds follow. */
struct live_replay live_explore_example(struct live_explorer *explorer, const struct explore_input *input,
                                        const struct explore_finding *finding, uint64_t most_rounds);

#endif

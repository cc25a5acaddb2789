/* explore_speed.h - the throughput and the retries of an SQL file, from a short timed run.
 *
 * A closed loop would use the file's rows up: after the last seat is sold, no transaction conflicts any more. So the run
 * has *rounds*. Each round starts from the rows of the set-up. Each client starts within one round trip, runs its session
 * or type once, and retries after a conflict. The round ends with its last client.
 *
 * All files get the same random numbers, so their figures are comparable. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_SPEED_H
#define CCSIM_EXPLORE_CURE_EXPLORE_SPEED_H

#include "sim/core/exec/spec/run_spec.h"
#include "sim/explore/search/explore_subject.h"

struct explore_costs {
    /* Gives the machine, the costs and the restart delay, but neither the load nor the algorithm. */
    struct run_spec spec;
    struct text sql; /* a config's SQL, or empty. The file's statements take the costs of its similar statements */
};

struct explore_speed {
    int rounds;          /* 0: there are no figures */
    struct text missing; /* why there are no figures. The caller frees it */
    int clients;         /* the number of clients in a round */
    double per_second;   /* the clients that end without an error, per simulated second */
    double retry_share;  /* the share of attempts that were aborted and retried */
    /* The share of clients that gave up retrying, or ended with an error such as a duplicate key. */
    double failure_share;
};

static inline bool explore_speed_is_tried(const struct explore_speed *speed) {
    return speed->rounds > 0 || speed->missing.length > 0;
}

/* With `copies`, a file without types runs each session several times, because two clients hardly queue. */
void explore_speed_measure(const struct explore_input *input, const struct explore_costs *costs, bool copies,
                           struct explore_speed *speed);

#endif

/* confirm.h - the search on a real server, whose runs are few and noisy.
 *
 * Short runs find the value at which the objectives are just met (the edge), starting at the simulation's answer. A
 * value right at the edge would fail every second run, so the answer keeps a reserve. A long run then checks the
 * answer, and another one checks that a quarter more load misses the objectives. The sizes of a pool take turns in
 * several rounds, so that a slow minute hits all alike.
 *
 * A check is as long as its objectives need. If it still cannot decide, a further run continues it.
 *
 * Invariants
 *  1. `value` has met the objectives in a check that was long enough. Short runs never count as a check.
 *  2. No check with at most the load of `value` has failed because of too much load.
 *  3. The runs and their warm-ups take at most `budget_s`. Loading the tables does not count. */
#ifndef CCSIM_CAPACITY_PLAN_SERVER_CONFIRM_H
#define CCSIM_CAPACITY_PLAN_SERVER_CONFIRM_H

#include "sim/capacity/plan/answer/confirmation.h"

struct confirm_server {
    void *context;
    bool (*measure)(void *context, struct confirm_run *run); /* false stops the search */
};

/* The caller sets the fields of `search` that come before `runs`. */
void confirm_search(struct confirmation *search, const struct confirm_server *server);

#endif

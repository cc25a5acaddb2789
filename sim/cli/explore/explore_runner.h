/* explore_runner.h - advances searches until a deadline, on all cores, and shows their progress.
 *
 * A search starts in this process. If a pass without a limit of work takes long, rounds of forked workers share its known branches. A round is
 * short, because a worker does not see the states that the other workers find in that round. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_RUNNER_H
#define CCSIM_CLI_EXPLORE_EXPLORE_RUNNER_H

#include "sim/explore/show/explore_show.h"
#include "sim/system/progress.h"

struct explore_runner {
    int workers;
    bool is_out_of_memory;    /* the latest searches ended because memory ran short */
    struct progress progress; /* its clock starts with the command */
};

/* From now on, the first SIGINT or SIGTERM only ends the searches. */
void explore_runner_start(struct explore_runner *runner, int workers, bool quiet);
bool explore_runner_is_interrupted(void);
/* The seconds since explore_runner_start. */
double explore_runner_now(const struct explore_runner *runner);

/* Searches the results' subjects until the time `until` at most, and sets their answers. Each search gets an equal share
 * of the time, and then of the time that the other searches have left. Each plays at least one playout. */
void explore_runner_run(struct explore_runner *runner, struct explore_result *results, size_t count, double until);

#endif

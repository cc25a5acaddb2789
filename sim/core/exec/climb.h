/* climb.h - restart.delay = climb(step, period, most): finds the upper limit of a random delay by hill climbing.
 *
 * The limit starts at `step`, and moves by `step` at the first restart after each period. It turns around if the
 * throughput was lower than in the period before, or if it has reached `step` or `most`.
 * Paper: Lim, Kaminsky, Andersen, "Cicada: dependably fast multi-core in-memory transactions" (2017).
 * Differs from the paper: the limit never falls to 0, because an abort may take no simulated time. */
#ifndef CCSIM_CORE_EXEC_CLIMB_H
#define CCSIM_CORE_EXEC_CLIMB_H

#include <stdint.h>

#include "sim/core/base/option/option.h"

/* Starts zeroed. */
struct climb {
    int64_t extra_ns; /* the limit minus one step */
    int64_t since_ns; /* the start of the current period */
    uint64_t commits; /* before the current period */
    double rate;      /* commits per nanosecond in the previous period */
    bool descends;
};

/* Returns the limit for a restart at `now_ns`. `commits` counts all commits of the run so far. */
int64_t climb_limit_ns(struct climb *climb, const struct option_call *delay, int64_t now_ns, uint64_t commits);

#endif

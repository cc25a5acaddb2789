#include "sim/core/exec/climb.h"

#include <sys/param.h>

/* Hill climbing: after each period, the limit of the restart delay moves by one step. It turns around at its bounds,
 * and when the throughput has fallen. climb->extra_ns is the limit minus one step. */
int64_t climb_limit_ns(struct climb *climb, const struct option_call *delay, int64_t now_ns, uint64_t commits) {
    int64_t step_ns = delay->integer[0];
    int64_t period_ns = delay->integer[1];
    int64_t limit_max_ns = delay->integer[2];
    int64_t extra_max_ns = limit_max_ns - step_ns;

    int64_t elapsed_ns = now_ns - climb->since_ns;
    if (elapsed_ns > 0 && elapsed_ns >= period_ns) {
        double rate = (double)(commits - climb->commits) / (double)elapsed_ns;
        if (climb->extra_ns <= 0) {
            climb->descends = false;
        } else if (climb->extra_ns >= extra_max_ns) {
            climb->descends = true;
        } else if (rate < climb->rate) {
            climb->descends = !climb->descends;
        }

        climb->extra_ns += climb->descends ? -step_ns : step_ns;
        climb->since_ns = now_ns;
        climb->commits = commits;
        climb->rate = rate;
    }
    return step_ns + MIN(climb->extra_ns, extra_max_ns);
}

#include "sim/experiments/stats/recovery.h"

#include <math.h>
#include <stdbool.h>

struct recovery recovery_judge(const struct recovery_interval *intervals, size_t count, double usual, double after_s) {
    size_t first = 0;
    while (first < count && intervals[first].end_s <= after_s) {
        first++;
    }
    struct recovery recovery = {.state = RECOVERY_NONE, .seconds = (double)NAN, .growth_per_s = (double)NAN};
    if (count - first < 2) {
        return recovery;
    }

    const struct recovery_interval *middle = &intervals[(first + count - 1) / 2];
    const struct recovery_interval *last = &intervals[count - 1];
    recovery.growth_per_s = (last->backlog - middle->backlog) / (last->end_s - middle->end_s);

    /* The first interval may lie partly before the end of the disturbance. A busy queue is sometimes long by chance. */
    double calm = 1.5 * usual + 1;
    bool has_relapsed = last->backlog > 10 * calm;
    for (size_t i = first + 1; i < count && !has_relapsed; i++) {
        if (intervals[i].backlog <= calm) {
            recovery.state = RECOVERY_DONE;
            recovery.seconds = intervals[i - 1].end_s - after_s;
            return recovery;
        }
    }

    bool shrinks = middle->backlog - last->backlog > 2 * sqrt(middle->backlog);
    if (shrinks) {
        recovery.state = RECOVERY_DRAINING;
        recovery.seconds = last->end_s - after_s + (last->backlog - usual) / -recovery.growth_per_s;
    }
    return recovery;
}

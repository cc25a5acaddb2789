/* saturation.h - whether the runs of a check leave it open that the locks, the CPUs and the pool can serve the arrivals.
 *
 * A rare, slow transaction arrives only a few times in a run. So its queue can grow without end, while the percentiles
 * and the backlog look good. A lock may be saturated if the runs show all three signs:
 *
 * 1. The waits are long for the run. A queue at its capacity is a random walk: if each holder needs the time S, a wait
 *    at the time t has a mean square of S * t. A run of the length T has T / S such waits, so their squares add up to
 *    T * T / 2. This holds for any S, and transactions that do not wait cannot lower the sum.
 * 2. The waiters themselves have enough work to keep a lock busy. Short transactions behind one long holder do not.
 * 3. The queue is still there when the runs end. Readers behind one long holder leave all at once.
 *
 * CPUs that share their time hide such a queue too, because short transactions overtake it. At their capacity they are
 * idle only by chance. So their idle time must clearly exceed its variation between the runs.
 *
 * In one short run, a slowly growing queue for a connection looks like chance. So its growth is added up over all runs.
 *
 * Short runs cannot tell a busy resource from a saturated one, so they give a cautious answer. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_SATURATION_H
#define CCSIM_CAPACITY_PLAN_SEARCH_SATURATION_H

#include "sim/capacity/plan/answer/plan.h"

struct saturation {
    enum saturation_kind kind;
    bool wants_runs; /* further runs may change that */
    size_t type;     /* the type with the longest waits */
    bool outgrows_pool;
};

/* Returns {0} unless the load is constant and has arrivals. */
struct saturation_signs saturation_signs_of(const struct run_spec *spec, const struct run_result *result);
/* For a run that gives no signs: whether the type is so slow, beside the other types and the run, that it may queue. */
bool saturation_suspects(const struct run_spec *spec, const struct run_result *result, size_t type);
struct saturation saturation_judge(const struct probe *probes, size_t count);

#endif

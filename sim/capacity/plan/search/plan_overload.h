/* plan_overload.h - simulates what an overloaded system commits.
 *
 * A backlog is slow to simulate, and far above the capacity it would end the run before a deadlock or a retry shows.
 * But a pool that is always full commits the same with any backlog. So clients that never think keep it full instead. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_OVERLOAD_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_OVERLOAD_H

#include "sim/capacity/plan/answer/plan.h"

/* Whether the load is constant, once a changing rate is replaced with its peak. */
bool plan_overload_can_outlast(const struct run_spec *spec);
/* Simulates a probe with `outlasts_overload`. It may change the load of `spec`. Returns true if clients have replaced
 * the arrivals. */
bool plan_overload_simulate(const struct plan *plan, const struct probe *probe, struct run_spec *spec,
                            struct run_result *result);
/* Completes the outcome of such a run. */
void plan_overload_judge(const struct run_spec *spec, bool has_clients, struct probe_outcome *outcome);

#endif

/* plan_pool.h - finds the smallest pool that has the best throughput and meets the objectives.
 *
 * The search compares means over all replications. It bisects on both sides of the best size so far. Then it bisects
 * below the smallest size whose throughput is as good. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_POOL_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_POOL_H

#include "sim/capacity/plan/answer/plan.h"

/* Whether the throughput at `summary` equals the peak throughput, within the noise. */
bool value_summary_equals_peak(const struct value_summary *summary, const struct value_summary *peak);
/* Returns the best of the sizes so far. If none meets the objectives, it returns the answer's value. */
double plan_best_pool(const struct plan *plan, const struct answer *answer);
/* Sets the answer's value to the best size so far. Returns true if it has requested further probes. */
bool plan_size_pool(struct plan *plan, struct answer *answer);

#endif

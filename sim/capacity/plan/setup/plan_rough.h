/* plan_rough.h - decides whether a load is too slow to simulate for a full plan.
 *
 * A full plan simulates at least 70,000 transactions. That takes minutes if each scans thousands of rows. Such a load gets a
 * *rough* plan: one replication, a coarser search in shorter runs, and no test of sensitivity. Its check has a larger reserve,
 * because a short run cannot show a small overload. If thousands of clients make even these runs long, the search stops. */
#ifndef CCSIM_CAPACITY_PLAN_SETUP_PLAN_ROUGH_H
#define CCSIM_CAPACITY_PLAN_SETUP_PLAN_ROUGH_H

#include "sim/capacity/plan/answer/plan.h"

/* Returns plan.rough. It makes a short run of each point. */
struct rough_size plan_rough_size(const struct plan *plan, const struct experiment *experiment);

#endif

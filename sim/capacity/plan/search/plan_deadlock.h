/* plan_deadlock.h - finds why the SQL of a run deadlocks, because each cause has its own cure.
 *
 * The evidence is the pair of statements that deadlocks most, and the statements that took the awaited locks. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_DEADLOCK_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_DEADLOCK_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/core/store/blame.h"

enum deadlock_cause plan_deadlock_cause(const struct blames *blames);

#endif

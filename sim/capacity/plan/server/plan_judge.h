/* plan_judge.h - decides whether a run on a server has met its objectives, has missed them, or was too short. */
#ifndef CCSIM_CAPACITY_PLAN_SERVER_PLAN_JUDGE_H
#define CCSIM_CAPACITY_PLAN_SERVER_PLAN_JUDGE_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/experiments/analysis/evidence.h"

/* Gives the verdict on a run that is not yet in plan->readings. `evidence` has an entry for each objective, with
 * all runs of this check. The objectives' metrics in `reading` become those of the whole check. */
void plan_judge(const struct plan *plan, const struct evidence *evidence, struct plan_reading *reading,
                struct confirm_run *run);

#endif

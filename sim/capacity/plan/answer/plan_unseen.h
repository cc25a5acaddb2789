/* plan_unseen.h - what a plan depends on, although its runs have not seen it. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_UNSEEN_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_UNSEEN_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/core/base/verdict/unseen.h"

/* Returns {0} if the plan has no answer. */
struct unseen plan_unseen(const struct plan *plan);
/* Returns whether that leaves the plan undecided, and then adds the reason as unseen_overrule does. */
bool plan_unseen_add(const struct plan *plan, struct text *reason);
/* Whether a check on a server has met the objectives, and has seen all that they depend on. */
bool plan_is_confirmed(const struct plan *plan);
/* Returns the words with which the answer begins, before its value. */
const char *plan_unseen_lead(const struct plan *plan);

#endif

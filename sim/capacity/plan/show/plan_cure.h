/* plan_cure.h - says what to do against the limit of an answer. It advises nothing that the load does already.
 *
 * Each function adds sentences with a blank before them, or nothing. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_CURE_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_CURE_H

#include "sim/capacity/plan/answer/plan.h"

void plan_cure_add(const struct plan *plan, const struct answer *answer, struct text *out);
/* For lock waits that a server has measured. */
void plan_cure_add_for_locks(const struct plan *plan, struct text *out);
/* Suggests SKIP LOCKED if the plan is about a job rate, and no point uses it. */
void plan_cure_add_claim(const struct plan *plan, struct text *out);

#endif

/* plan_effect.h - decides on which cost an answer depends most: the cost whose rise does the most harm.
 *
 * The shares of one client's time cannot tell that. They blame a sleep that precedes the lock, and the log flush when
 * the CPUs are the limit. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_EFFECT_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_EFFECT_H

#include "sim/capacity/plan/answer/plan.h"

/* Returns the harm of one change of a metric, from -1 to 1. NaN stands for an overload. The harm is relative, because
 * near overload the spread of a metric grows with its value. */
double plan_effect_harm(double before, double after, bool is_lower_better);
/* Whether the answer is limited by a queue for a lock that its objective does not see, as the p99 does not see a rare
 * type. The harm is then that to the waits. */
bool plan_effect_is_on_waits(const struct objective *binding, const struct answer *answer);
/* Returns how many of the first plan->effects decide the answer: 1, 2 if they tie, or 0 if the runs cannot tell. */
size_t plan_effect_count_deciding(const struct plan *plan, const struct answer *answer);

#endif

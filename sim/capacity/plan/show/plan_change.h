/* plan_change.h - the words on a plan for a load that changes, such as a spike. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_CHANGE_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_CHANGE_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/capacity/plan/show/plan_phrase.h"

/* Adds what the objectives count, and the command that shows the change. Adds nothing for a steady load. */
void plan_change_word(const struct plan *plan, const struct answer *answer, struct plan_words *words);

/* Adds the warning about an answer that has a worst moment. */
void plan_change_add_worst(const struct plan *plan, const struct answer *answer, struct text *out);

#endif

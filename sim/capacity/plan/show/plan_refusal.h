/* plan_refusal.h - the words of a simulated plan whose answer is no: how much is possible, and why not more. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_REFUSAL_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_REFUSAL_H

#include "sim/capacity/plan/show/plan_sentence.h"

void plan_refusal_word(const struct plan *plan, struct plan_words *words);
/* Adds the sentences on the limit of the closest point, and on its cure. */
void plan_refusal_add_cause(const struct plan *plan, struct text *out);
/* The commits a second of a failed answer, with as many digits as its short runs support. NaN after a collapse. */
double plan_refusal_commits(const struct answer *answer);

#endif

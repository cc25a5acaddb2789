/* plan_basis.h - the assumptions on which a simulated answer rests, and the effects of its costs, in words. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_BASIS_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_BASIS_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/experiments/results/note.h"

/* Whether the answer lies outside the range in which the costs were measured. */
bool plan_is_unmeasured(const struct plan *plan, const struct answer *answer);
/* Applies symptom_busy_innodb_locks to an answer that was found. */
bool plan_has_busy_innodb_locks(const struct plan *plan, const struct answer *answer);
/* Returns the notes about the model that `run` gives at the simulated answers. The caller frees them. */
struct notes plan_notes(const struct plan *plan);

void plan_add_assumptions(const struct plan *plan, const struct answer *answer, struct text *out);
void plan_add_effects(const struct plan *plan, const struct answer *answer, struct text *out);

#endif

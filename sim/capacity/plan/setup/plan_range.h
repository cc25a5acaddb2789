/* plan_range.h - chooses the bounds of the search, and the values of its sweep. */
#ifndef CCSIM_CAPACITY_PLAN_SETUP_PLAN_RANGE_H
#define CCSIM_CAPACITY_PLAN_SETUP_PLAN_RANGE_H

#include "sim/capacity/plan/answer/plan.h"

/* Returns the config's value of the varied key, or 0 if it is unset or differs between points. */
double plan_current_value(const struct experiment *experiment, enum planner_variable vary);
/* Sets the unit, the current value and the bounds. If necessary, `set` receives a KEY=VALUE that leaves the key one
 * value. Returns false with a message if the key cannot be varied. */
bool plan_open_range(struct plan *plan, const struct experiment *experiment, struct text *set);
/* Returns false with a message if the range is empty. */
bool plan_check_range(const struct plan *plan);
/* Fills plan->sweep_values, unless a rate is varied. */
void plan_choose_sweep(struct plan *plan);

#endif

/* plan_premises.h - describes a built-in workload, with the line that `run` prints.
 *
 * A user who wrote the SQL knows its rows and its work, but the settings of a built-in workload are not visible. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_PREMISES_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_PREMISES_H

#include "sim/capacity/plan/answer/plan.h"

/* Sets each answer's redraws_times, and then fills plan->model. Returns EXIT_CODE_DONE or EXIT_CODE_INTERRUPTED. */
enum exit_code plan_premises_describe(struct plan *plan);

#endif

/* plan_sensitivity.h - measures how much the answer depends on each cost. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_SENSITIVITY_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_SENSITIVITY_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/capacity/plan/search/plan_probe.h"

/* Fills plan->effects. Returns what plan_compute returns. */
enum exit_code plan_measure_effects(struct probe_runner *runner, const struct answer *answer);

#endif

/* plan_simulation.h - the whole search in the simulation, from the first probe to the finished answers. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_SIMULATION_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_SIMULATION_H

#include "sim/capacity/plan/answer/plan.h"

/* Fills the plan's probes, answers and effects. The answers are valid only if it returns EXIT_CODE_DONE. */
enum exit_code plan_simulate(struct plan *plan);

#endif

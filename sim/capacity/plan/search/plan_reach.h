/* plan_reach.h - extends a default range until it contains the answers. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_REACH_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_REACH_H

#include "sim/capacity/plan/search/plan_probe.h"

/* Doubles the sweep's highest value, and halves its lowest, up to plan->ceiling and plan->floor. */
enum exit_code plan_reach_extend(struct probe_runner *runner);
/* A rate has no sweep, so its default range is very wide. After the search, this narrows it for the reports. */
void plan_reach_narrow(struct plan *plan);

#endif

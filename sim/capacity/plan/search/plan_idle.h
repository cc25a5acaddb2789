/* plan_idle.h - refuses a plan in which a transaction type does no work at any load, or in which its jobs cannot be
 * counted.
 *
 * A run at a very low rate has too few transactions to show that, so the search would take it for the answer. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_IDLE_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_IDLE_H

#include "sim/capacity/plan/answer/plan.h"

/* Both return EXIT_CODE_DONE unless the runs show such a type. The first judges the simulated runs. If a server follows,
 * it only discards the prediction, because the server has other rows and another clock. */
enum exit_code plan_idle_check_probes(struct plan *plan);
enum exit_code plan_idle_check_readings(const struct plan *plan);

#endif

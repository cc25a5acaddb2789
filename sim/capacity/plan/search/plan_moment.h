/* plan_moment.h - finds the worst moment of a load that changes.
 *
 * An objective counts the whole run, so long calm periods can hide a spike. Each run therefore notes the interval of its
 * series whose commits have the highest mean response time. A series has too few metrics to judge an objective. So the
 * run is repeated with the same random numbers, and measures only that interval. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_MOMENT_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_MOMENT_H

#include "sim/capacity/plan/search/plan_probe.h"

/* Fills answer->worst_moment. Returns what plan_compute returns. */
enum exit_code plan_moment_measure(struct probe_runner *runner, struct answer *answer);

#endif

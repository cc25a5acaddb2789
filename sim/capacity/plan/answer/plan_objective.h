/* plan_objective.h - checks the planner's runs against the objectives. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_OBJECTIVE_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_OBJECTIVE_H

#include "sim/capacity/plan/answer/plan.h"

bool objective_needs_throughput(const struct objective *objective);
/* Returns false with a message if an objective's metric is undefined in a run with commits, and so can never be met. */
bool plan_objectives_are_defined(const struct plan *plan, const struct probe_outcome *outcome, const char *where);

bool plan_meets(const struct plan *plan, const struct probe_outcome *outcome);
/* Returns the smallest objective_margin of the run, or minus infinity if the system did not keep up. */
double plan_margin(const struct plan *plan, const struct probe_outcome *outcome);
/* Is there an objective with > or >=? */
bool plan_has_lower_limit(const struct plan *plan);
/* Whether an objective sets its own limit on gave_up. */
bool plan_allows_giving_up(const struct plan *plan);
/* Returns true if an earlier objective has the same metric, as with a lower and an upper limit. */
bool plan_repeats_metric(const struct plan *plan, size_t objective);
/* Adds the objectives as --slo arguments of a command. */
void plan_add_slo_flags(const struct plan *plan, struct text *out);
/* Whether a run on the server met the objectives. Only a check must also be long enough. */
bool plan_has_met(const struct plan *plan, size_t number);

#endif

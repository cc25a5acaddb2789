/* plan_outcome.h - reduces the result of a run to what a plan keeps of it, and decides whether the system kept up. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_OUTCOME_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_OUTCOME_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/core/exec/run.h"

void plan_copy_truncated(char *buffer, size_t size, const char *name); /* a long name ends with ... */
void plan_name_hot_row(const struct blames *blames, struct probe_outcome *outcome);
void plan_summarize(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                    struct probe_outcome *outcome);
/* The metrics cover only commits. If an objective fails once the overdue transactions count too, that value applies. */
void plan_count_overdue(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                        struct probe_outcome *outcome);

#endif

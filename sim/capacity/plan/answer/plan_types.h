/* plan_types.h - the results of each transaction type, which an objective on the whole load can hide. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_TYPES_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_TYPES_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/core/exec/run.h"

/* A worker adds the types of its run to its reply. plan_types_take returns the number of bytes that it has read. */
void plan_types_pack(const struct plan *plan, const struct run_spec *spec, const struct run_result *result,
                     struct text *out);
size_t plan_types_take(struct plan *plan, const char *bytes, struct type_range *range);

/* Returns the means over the replications in which a metric is defined. The caller frees the list. */
struct type_outcomes plan_types_at(const struct plan *plan, size_t point, double value);
/* Returns those of the check that a server has passed. The caller frees the list. */
struct type_outcomes plan_types_confirmed(const struct plan *plan);

/* Whether the objective is an upper limit for the whole load, on a metric that each type has too. */
bool plan_types_share(const struct objective *objective);
/* Returns the shared objective that the type misses by the most, or NULL. */
const struct objective *plan_types_missed(const struct plan *plan, const struct type_outcome *type);

#endif

/* verdict_types.h - names a transaction type that has become clearly slower, which the totals of a comparison can hide.
 *
 * The whole interval of the type's mean or p99 must lie above 1.5 times the old value. A gain of another type is no
 * regression of this one, so there are two allowances:
 *
 * 1. The factor grows by the largest gain in throughput, because the server is then busier.
 * 2. If some type has become quicker, its clients queue in the other types. Waits for locks are then excused, and only the
 *    mean counts. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_TYPES_H
#define CCSIM_EXPERIMENTS_ANALYSIS_VERDICT_TYPES_H

#include "sim/experiments/analysis/verdict.h"

/* Adds a line to the verdict and an object to the array `json` for each such type of the point. */
void verdict_name_slower_types(struct verdict_state *verdict, const struct point *point, size_t base, json_t *json);

#endif

/* plan_json.h - prints the planner's answer as one JSON object, with the summary sentence, the request and the
 * result for each point. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_JSON_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_JSON_H

#include "sim/capacity/plan/answer/plan.h"

void plan_add_json(const struct plan *plan, struct text *out);

#endif

/* plan_page.h - the plan as one HTML page: the answer, a figure for each objective, and the details. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_PAGE_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_PAGE_H

#include "sim/capacity/plan/answer/plan.h"

void plan_add_page(const struct plan *plan, struct text *out);

#endif

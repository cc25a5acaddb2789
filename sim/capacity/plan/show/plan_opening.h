/* plan_opening.h - lays out the sentences with which the printed answer begins.
 *
 * A brief answer for one point has eight lines, with the notes on the input above it and the pointer to the report below
 * it. What does not fit is left to the report, but the limit, the premises and the warnings are never left out. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_OPENING_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_OPENING_H

#include "sim/capacity/plan/answer/plan.h"

void plan_add_opening(const struct plan *plan, bool is_brief, size_t width, struct text *out);

#endif

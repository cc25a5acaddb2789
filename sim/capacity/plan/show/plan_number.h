/* plan_number.h - rounds the numbers of an answer. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_NUMBER_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_NUMBER_H

#include "sim/capacity/plan/answer/plan.h"

/* The same fields of an answer, rounded to three digits towards the values that meet the objectives. */
struct plan_rounded {
    double value;
    double other_end;
};

void plan_add_number(double value, struct text *out);
struct plan_rounded plan_round(const struct plan *plan, const struct answer *answer);

#endif

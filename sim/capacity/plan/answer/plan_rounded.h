/* plan_rounded.h - rounds an answer to three digits, towards the values that meet the objectives. */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_ROUNDED_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_ROUNDED_H

#include "sim/capacity/plan/answer/plan.h"

struct plan_rounded {
    double value;
    double other_end;
};

struct plan_rounded plan_round(const struct plan *plan, const struct answer *answer);

#endif

/* plan_retest.h - measures a point of the curve again if it contradicts the check.
 *
 * One rare deadlock can delay a fifth of a short probe. So a value on the safe side of the answer can miss the
 * objectives by chance. Its *retest* is as long as the check, and replaces its probes in the curve, whether it meets
 * the objectives or not. A retest never moves the answer. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_PLAN_RETEST_H
#define CCSIM_CAPACITY_PLAN_SEARCH_PLAN_RETEST_H

#include "sim/capacity/plan/answer/plan.h"

/* Requests the retests of an answer whose curve has been computed. */
void plan_retest_request(struct plan *plan, const struct answer *answer);

#endif

/* plan_csv.h - the plan as CSV files: the answer of each point, the curve around each answer, and the runs on a server.
 *
 * All begin with the columns of summary.csv. The varied key is the last axis. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_CSV_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_CSV_H

#include "sim/capacity/plan/answer/plan.h"

/* The names of the files, without their endings. */
#define PLAN_NAME   "plan"
#define PLAN_SERVER "plan_server"
#define PLAN_CURVE  "plan_curve"

void plan_add_answers_csv(const struct plan *plan, struct text *out);
void plan_add_curve_csv(const struct plan *plan, struct text *out);
void plan_add_server_csv(const struct plan *plan, struct text *out);

#endif

/* plan_jobs.h - what the runs of a plan show about the workers of a queue in SQL (analysis/jobs.h). */
#ifndef CCSIM_CAPACITY_PLAN_ANSWER_PLAN_JOBS_H
#define CCSIM_CAPACITY_PLAN_ANSWER_PLAN_JOBS_H

#include "sim/capacity/plan/answer/plan.h"

/* Whether the plan varies the workers, or they have fallen behind in any run of this point. */
bool plan_jobs_need_reserve(const struct plan *plan, const struct answer *answer);
/* Whether the workers set the answer, or are the reason why there is none. */
bool plan_jobs_are_limit(const struct plan *plan, const struct answer *answer);
/* Returns the worst finding of the longest runs at the answer's value. */
struct jobs_finding plan_jobs_finding(const struct plan *plan, const struct answer *answer);
/* Whether there is no answer, and the workers fall behind at the closest value. */
bool plan_jobs_pile_up(const struct plan *plan, const struct answer *answer);
/* The subject of "queues or waits" if no transaction does. It is "nothing" unless jobs wait. */
const char *plan_jobs_subject(const struct plan *plan, const struct answer *answer);
/* Returns the finished jobs per commit, so that points are compared by jobs. It is 1 unless the workload counts its jobs. */
double plan_jobs_per_commit(const struct plan *plan, const struct answer *answer);

#endif

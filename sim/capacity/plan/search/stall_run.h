/* stall_run.h - one run with a stall, which shows whether the system recovers at a rate.
 *
 * The arrivals that the stall holds back are its *burst*. recovery.h judges the backlog that they leave. */
#ifndef CCSIM_CAPACITY_PLAN_SEARCH_STALL_RUN_H
#define CCSIM_CAPACITY_PLAN_SEARCH_STALL_RUN_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/experiments/analysis/recovery.h"

/* Makes the run last until `after_s` behind the stall. `response_s` is the usual mean response time. */
void stall_run_prepare(const struct plan *plan, double response_s, double after_s, struct run_spec *spec);
enum recovery_state stall_run_judge(const struct run_spec *spec, const struct run_result *result, double response_s);

/* What the run cost to simulate, in events. An event counts for more if long queues for locks make it slow. */
double stall_run_work(const struct run_result *result);
/* Whether no longer run follows. The first round may decide a collapse, which is slow to simulate. It cannot decide
 * that a draining backlog recovers. */
bool stall_run_is_decided(enum recovery_state state, double work, int round);
/* Simulates for as long as the verdict needs. Returns true if the system recovers. The caller frees `result`. */
bool stall_run_simulate(const struct plan *plan, const struct probe *probe, struct run_spec *spec,
                        struct run_result *result);

#endif

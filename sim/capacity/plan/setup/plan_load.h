/* plan_load.h - turns a request into a plan: chooses the goal, loads the configs and checks them. */
#ifndef CCSIM_CAPACITY_PLAN_SETUP_PLAN_LOAD_H
#define CCSIM_CAPACITY_PLAN_SETUP_PLAN_LOAD_H

#include "sim/capacity/plan/answer/plan.h"

struct plan_experiments {
    struct experiment *requested;
    struct experiment *modelled; /* with a server: the same experiment as the model reads it, or NULL */
};

/* Returns a plan that has only its key and its goal. Free it with plan_free. */
struct plan plan_of(const struct planner_request *request);
/* Loads the configs, and sets the plan's range and experiment. Returns false after a message. */
bool plan_load(struct plan *plan, struct plan_experiments *experiments);
/* Loads the configs again, with the varied key at `value`. Returns NULL after a message. */
struct experiment *plan_load_at(const struct plan *plan, double value);

void plan_experiments_free(struct plan_experiments *experiments);

#endif

/* plan_points.h - gives each point of the config an empty answer with its name. */
#ifndef CCSIM_CAPACITY_PLAN_SETUP_PLAN_POINTS_H
#define CCSIM_CAPACITY_PLAN_SETUP_PLAN_POINTS_H

#include "sim/capacity/plan/answer/plan.h"

/* Creates an answer for each point. Returns false with a message if there are too many points, or if one overrides the
 * varied key. */
bool plan_open_answers(struct plan *plan);
/* Whether the number of clients is an axis of the config, and has no value that all points share. */
bool plan_sweeps_clients(const struct plan *plan);

#endif

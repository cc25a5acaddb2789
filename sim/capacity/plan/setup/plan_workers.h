/* plan_workers.h - finds the key that `--vary workers` means for a queue in SQL (analysis/jobs.h). */
#ifndef CCSIM_CAPACITY_PLAN_SETUP_PLAN_WORKERS_H
#define CCSIM_CAPACITY_PLAN_SETUP_PLAN_WORKERS_H

#include "sim/experiments/sweep/experiment.h"

/* Adds clients.TYPE for the worker type whose clients are not given, or for the only one. Adds nothing unless the load
 * has a worker type and a rate. Returns false with a message if the user must choose. */
bool plan_workers_find_key(const struct experiment_request *request, struct text *key, struct text *error);

#endif

/* sweep_fitted.h - adds the costs that --on has fitted to an experiment.
 *
 * The fitted costs are the last config, so they replace the defaults and the costs that only stood in for them. They
 * must not replace a value that the user has chosen. So each such line is repeated as a flag. A printed command with the
 * same config and flags then gives the same runs, without --on. */
#ifndef CCSIM_EXPERIMENTS_SWEEP_SWEEP_FITTED_H
#define CCSIM_EXPERIMENTS_SWEEP_SWEEP_FITTED_H

#include "sim/experiments/config/catalog.h"
#include "sim/experiments/sweep/experiment.h"

struct sweep_fitted {
    struct experiment_request request;
    struct text arguments; /* what a command needs in addition: ` costs.ini --set cost.log_force=2ms` */
    struct catalog_names files, sets;
};

/* Extends fitted->request by the config at `path`. `experiment` is loaded from that request. Call it at most once. */
void sweep_fitted_add(struct sweep_fitted *fitted, const struct experiment *experiment, const char *path);
void sweep_fitted_free(struct sweep_fitted *fitted);

#endif

/* sweep_cost.h - the assumed costs of SQL.
 *
 * The general defaults of [cost] describe a textbook model without a network or a log. SQL gets the CPUs and the costs
 * of a small server instead, unless a config sets or sweeps a key of [cost]. A flag changes only the cost that it names.
 *
 * A stored config lists all keys of [cost], so stored results load with the costs that they were computed with. */
#ifndef CCSIM_EXPERIMENTS_SWEEP_SWEEP_COST_H
#define CCSIM_EXPERIMENTS_SWEEP_SWEEP_COST_H

#include "sim/experiments/sweep/sweep.h"

/* These words begin the last paragraph of an experiment's description, if its costs are assumed. */
#define SWEEP_COST_OPENING "The costs are assumed: "

/* Decides whether the costs are assumed, and adds their settings if so. Call it after the workload is chosen, and before
 * any flag sets a cost. */
void sweep_cost_assume(struct experiment *experiment, const struct experiment_request *request);
/* The assumed value of a cost that depends on the database model, or NULL. */
const char *sweep_cost_of_engine(const struct cc_ops *algorithm, const struct option *cost);
/* The assumed costs that all algorithms share, in words. */
const char *sweep_cost_words(void);

/* Adds a note if a config has turned the assumed costs off, but leaves cpu_access at its general default. */
void sweep_cost_note_missing(struct experiment *experiment);
/* Prints that the costs are assumed, if they are. Call it after a command has succeeded. */
void sweep_cost_print_note(const struct experiment *experiment);

/* The key that the run would have without the assumed costs. Versions up to 0.5.0 stored the runs of a config so. */
uint64_t sweep_cost_unassumed_key(const struct experiment *experiment, size_t point, uint64_t replication);

#endif

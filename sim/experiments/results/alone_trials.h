/* alone_trials.h - what one client does when nothing else runs, for each model of an experiment.
 *
 * analysis/alone.h runs the trials. The manifest stores their results, so `plot` and `report` simulate nothing. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_ALONE_TRIALS_H
#define CCSIM_EXPERIMENTS_RESULTS_ALONE_TRIALS_H

#include <jansson.h>

#include "sim/core/base/memory.h"
#include "sim/experiments/csv/cells.h"
#include "sim/experiments/sweep/experiment.h"

/* Means over the transactions. A type with its own load has no weight, so then only the extreme times are known. */
struct alone {
    size_t types;                   /* the number of transaction types that ran. 0: the trial has no result */
    double shortest_ms, longest_ms; /* equal, unless a type has its own load */
    double cpu_ms;
    double pause_ms; /* what the workload adds to system.think_time */
    double rollback_share;
    /* The standard deviation that redrawn work gives an attempt, as a share of its length. It is that of the type with the most. */
    double work_spread;
};

/* Points that differ only in their load have the same model, and share a trial. */
struct alone_trial {
    char *model;  /* such as `algorithm=2pl workload=bank workload.rows=10` */
    size_t point; /* the first point with this model. It is not stored */
    struct alone alone;
};
struct alone_trials {
    struct alone_trial *items;
    size_t count, capacity;
};

/* Adds the model of a row of a summary. */
void alone_trials_add_model(struct cells_row row, struct text *model);
/* Lists the trials that the rows of a summary need, without their results. It lists none if they are too many. */
struct alone_trials alone_trials_plan(const struct experiment *experiment, const struct cells *summary);
/* Returns the result for a row of a summary, or NULL if there is none. */
const struct alone *alone_trials_find(const struct alone_trials *trials, struct cells_row row);
void alone_trials_free(struct alone_trials *trials);

/* Write and read the manifest's field `alone`. `array` may be NULL. */
json_t *alone_trials_json(const struct alone_trials *trials);
struct alone_trials alone_trials_read(const json_t *array);

#endif

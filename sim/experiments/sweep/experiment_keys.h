/* experiment_keys.h - lists the keys of a config with their values and lines, for the controls of the web page.
 *
 * The list also exists if the config has mistakes, so a control can undo the change that caused one. */
#ifndef CCSIM_EXPERIMENTS_SWEEP_EXPERIMENT_KEYS_H
#define CCSIM_EXPERIMENTS_SWEEP_EXPERIMENT_KEYS_H

#include "sim/experiments/sweep/experiment.h"

struct experiment_key {
    const char *name;  /* in full: system.terminals, occ.system.cpus, algorithm.NAME.type, figure.NAME.x */
    const char *word;  /* what a line without a section calls the key: clients */
    const char *value; /* all values of an axis */
    size_t line;       /* 0: the value is a default */
    bool varies;       /* it is an axis with several values */
};

typedef void experiment_key_visitor(const struct experiment_key *key, void *user);

/* Visits each key that the config or its defaults set, and the other keys of the system, the costs and the workload
 * that have a value. A default that depends on the algorithm is that of the first algorithm. */
void experiment_keys_visit(const char *config, experiment_key_visitor *visit, void *user);

#endif

/* sweep_key.h - digests of the settings of a point. experiment.h declares the key of a whole run. */
#ifndef CCSIM_EXPERIMENTS_SWEEP_SWEEP_KEY_H
#define CCSIM_EXPERIMENTS_SWEEP_SWEEP_KEY_H

#include "sim/experiments/sweep/experiment.h"

/* The start of a logic key. It has the algorithm with its options, and the name of the workload. */
uint64_t sweep_key_of_algorithm(const struct run_spec *spec);
/* Returns a digest of the point's algorithm and workload, with their options. It ignores the system and the costs. */
uint64_t experiment_logic_key(const struct experiment *experiment, size_t number);

#endif

/* shard.h - divides the runs of an experiment among several machines.
 *
 * Runs are assigned in a hashed order. Taking every N-th run could give one shard all runs of the slowest algorithm.
 * The assignment depends only on the numbers of runs and shards, so all shards agree on it. */
#ifndef CCSIM_EXPERIMENTS_RESULTS_SHARD_H
#define CCSIM_EXPERIMENTS_RESULTS_SHARD_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/text/text.h"

/* Shard `number` of `count`, numbered from 1. If both are 0, it stands for the whole experiment. */
struct shard {
    uint32_t number, count;
};
enum { SHARDS_MAX = 100000 };

/* Parses text such as "3/8". Returns false with a message if it is invalid. */
bool shard_parse(const char *words, struct shard *shard, struct text *error);

/* Reads the shard from the environment of Slurm, mpirun or Kubernetes, and names the variables in `source`. Returns
 * false with a message if they are missing or invalid. */
bool shard_from_environment(struct shard *shard, struct text *source, struct text *error);

/* Returns an array with the shard number (1 to `count`) of each job. Free it with mem_free. */
uint32_t *shard_assign(size_t jobs, uint32_t count);

#endif

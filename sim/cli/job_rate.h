/* job_rate.h - the flag --job-rate of the job queue.
 *
 * It is short for two settings: system.arrival_rate, and workload.rate_counts = jobs. Each arrival is then one job, which
 * queues for a worker as a transaction queues for a connection. So the word `workers` then means system.mpl. */
#ifndef CCSIM_CLI_JOB_RATE_H
#define CCSIM_CLI_JOB_RATE_H

#include "sim/cli/cli.h"

/* Returns the full key of `job-rate` or `workers` under a job rate, or NULL for any other word. */
const char *job_rate_key(const char *word);
/* Turns the workers into the pool. Exits with a usage error if another flag contradicts the job rate. */
void job_rate_take_flags(struct cli_config *config);
/* Call it when the files are known. Exits with a usage error unless their workload is the job queue. */
void job_rate_set_workload(struct cli_config *config);

#endif

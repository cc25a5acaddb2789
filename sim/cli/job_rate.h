/* job_rate.h - gives the flags their meaning under a job rate (short_key_of_jobs), which a flag or a config has set. */
#ifndef CCSIM_CLI_JOB_RATE_H
#define CCSIM_CLI_JOB_RATE_H

#include "sim/cli/cli.h"

/* Returns the flag that sets a job rate, as it was typed, or NULL. */
const char *job_rate_find_flag(const struct cli_config *config);
/* Turns the workers into the pool. Exits with a usage error if another flag contradicts the job rate. */
void job_rate_take_flags(struct cli_config *config);
/* Call it when the files are known. Exits with a usage error unless their workload is the job queue. */
void job_rate_set_workload(struct cli_config *config);

#endif

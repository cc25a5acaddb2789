/* report_jobs.h - sums up the jobs of each worker type in words (analysis/jobs.h). */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_JOBS_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_JOBS_H

#include "sim/experiments/analysis/analysis.h"

/* Adds a line for each point and worker type, such as `Jobs of relay: 54.8 a second, after a mean wait of 160 ms.`. */
void report_jobs_add_lines(const struct analysis *analysis, struct text *out);
/* Whether those lines describe the watch with this name, because it counts the backlog of a worker type. */
bool report_jobs_covers_watch(const struct analysis *analysis, const char *watch);

#endif

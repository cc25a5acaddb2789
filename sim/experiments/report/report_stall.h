/* report_stall.h - words how long the traffic stalled behind a migration, and behind which statement (one_off.h). */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_STALL_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_STALL_H

#include "sim/experiments/analysis/analysis.h"

/* Adds whole lines, or nothing if the load has no one-off. */
void report_stall_add_lines(const struct analysis *analysis, struct text *out);

#endif

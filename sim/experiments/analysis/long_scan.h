/* long_scan.h - finds the scan that takes the most CPU time in a point's SQL.
 *
 * The rows are counted in a trial, which therefore misses a scan in a rare branch. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_LONG_SCAN_H
#define CCSIM_EXPERIMENTS_ANALYSIS_LONG_SCAN_H

#include "sim/core/exec/spec/run_spec.h"
#include "sim/experiments/sweep/experiment.h"

enum { LONG_SCAN_WORDS_SIZE = 160 };

struct long_scan {
    double ms; /* in a mean transaction of the mix. 0 without a long scan, or if types have their own loads */
    char words[LONG_SCAN_WORDS_SIZE]; /* "view.sql:5 scans about 60,000 rows of comments" */
};

struct long_scan long_scan_find(const struct run_spec *spec);
/* The same for a point with this model (alone_trials.h). The answer is kept for a stand-in (sweep_stand_in.h). */
struct long_scan long_scan_of_model(const struct experiment *experiment, const char *model,
                                    const struct run_spec *spec);

#endif

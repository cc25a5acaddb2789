/* stuck.h - finds stuck transactions in the metrics of a run or a point.
 *
 * The judgements need only columns of the result files, so stored and merged runs get them too. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_STUCK_H
#define CCSIM_EXPERIMENTS_ANALYSIS_STUCK_H

#include "sim/core/exec/spec/run_spec.h"
#include "sim/experiments/stats/metrics.h"

struct stuck {
    double age_s; /* mean time that the unfinished transactions have spent in the measured window; 0: not stuck */
    bool in_pool; /* the holders of the connections queue for further connections */
};

/* In a run without commits, only a deadlocked pool counts as stuck. mark.h reports the other cases. */
struct stuck stuck_find(metric_reader *read, const void *row, const struct run_spec *spec);

#endif

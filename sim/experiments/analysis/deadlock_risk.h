/* deadlock_risk.h - tests whether deadlocks that a run was too short to show can delay or jam its load.
 *
 * The first runs of a load each get a further run, which imitates such deadlocks (rare_deadlock.h). `run` and the check of
 * a plan both pass it to evidence_pack. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_DEADLOCK_RISK_H
#define CCSIM_EXPERIMENTS_ANALYSIS_DEADLOCK_RISK_H

#include "sim/core/exec/run.h"

enum { DEADLOCK_RISK_RUNS = 2 };

/* Returns whether the imitated deadlocks jam the load. Leaves `imitation` empty if deadlocks cannot matter to the run
 * `calm`. The caller frees `imitation`. */
bool deadlock_risk_imitate(struct run_spec spec, const struct run_result *calm, struct run_result *imitation);

/* The test for the deadlocks that `imitation` does not cover, such as those of lock upgrades. A deadlock that waits for a
 * timer is at worst a stall of that length. Returns true if such a stall ends in deadlocks and no recovery. */
bool deadlock_risk_jams_after_stall(const struct run_spec *spec, const struct run_result *calm,
                                    const struct run_result *imitation);

#endif

/* sweep_stand_in.h - lets the config of stored results load without the files of its set-up.
 *
 * A file that has only set-up, such as a dump, can hold private rows. So results keep it *apart*: they store only its
 * name, size and digest (results/stored_sql.h). They also store a *description* of what the experiment has derived from
 * its SQL. A request with that description opens no file of SQL, and its sources are stand-ins.
 *
 * Invariant: a stand-in is never simulated. What the analysis can learn only by a simulation, it keeps in
 * experiment.trials, and the results store that too. */
#ifndef CCSIM_EXPERIMENTS_SWEEP_SWEEP_STAND_IN_H
#define CCSIM_EXPERIMENTS_SWEEP_SWEEP_STAND_IN_H

#include <jansson.h>

#include "sim/experiments/sweep/sweep.h"

/* The parts of experiment.trials. Each is an object, and is owned by the file that is named here. */
#define SWEEP_TRIALS_LIMITS "limits" /* bottleneck_curve.c */
#define SWEEP_TRIALS_SCANS  "scans"  /* long_scan.c */
#define SWEEP_TRIALS_ALONE  "alone"  /* runner_alone.c */
#define SWEEP_TRIALS_RACES  "races"  /* runner_race.c */

/* Whether the results of the experiment lack a file of its set-up. */
bool sweep_stand_in_is_needed(const struct experiment *experiment);
/* Returns the description, without its field `trials`. */
json_t *sweep_stand_in_describe(const struct experiment *experiment);
/* Returns a part of experiment.trials, which the caller may change. It is NULL if the results store all files. */
json_t *sweep_stand_in_trials(const struct experiment *experiment, const char *part);

/* Takes the request's description, which may be NULL. */
void sweep_stand_in_take(struct experiment *experiment, const json_t *description);
/* Makes an empty source the stand-in for the files that this section of the config names. */
void sweep_stand_in_recall(const struct experiment *experiment, const char *section, struct workload_source *source);
/* Returns what workload_files.digest has returned for the files of this algorithm or variant. */
uint64_t sweep_stand_in_key(const struct experiment *experiment, const char *algorithm, uint64_t key);
/* Return what sweep_sql_text_digest and experiment_sql_digest have returned. */
uint64_t sweep_stand_in_text_digest(const struct experiment *experiment);
uint64_t sweep_stand_in_fit_digest(const struct experiment *experiment);

#endif

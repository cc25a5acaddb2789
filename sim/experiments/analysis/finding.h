/* finding.h - the one finding of a run. It ends the run's output, and titles the overview.
 *
 * A config's own finding (sentence.h) comes first, if the results bear it out. Otherwise the sentence is computed from
 * the throughputs, by the first rule that applies:
 *
 * 1. At the highest load, a curve has fallen below half of its peak.
 * 2. The leader changes along the x axis.
 * 3. One setting, such as the algorithm, makes a difference. The sentence gives the largest factor.
 * 4. All curves are close together.
 * 5. There is only one curve. The sentence gives its highest throughput.
 *
 * If the curves differ in several settings, the sentence names no leader. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_FINDING_H
#define CCSIM_EXPERIMENTS_ANALYSIS_FINDING_H

#include "sim/experiments/csv/cells.h"
#include "sim/experiments/sweep/experiment.h"

/* A point is not fair, and cannot lead, if it owes its throughput to wrong results, undone work or an easier mix. */
bool finding_is_fair(const struct cells *summary, size_t row);

/* Chooses the finding for a figure that has no true one of its own. `experiment` may be NULL.
 * `summary` holds rows of summary.csv. If the column `x` is no varied number, all rows are compared with each other.
 * The curves get the `names` of `figure`. With NULL, they have the names that a table shows.
 * Returns a sentence without a full stop, or NULL if there is nothing to say. Free it with mem_free. */
char *finding_choose(const struct experiment *experiment, const struct cells *summary, const char *x,
                     const struct figure *figure);

/* Adds the finding of the overview, or else of the first figure, if there is one. `experiment` may be NULL. */
void finding_add(const struct experiment *experiment, const struct cells *summary, struct text *out);
/* Like finding_add, with a full stop and wrapped for the terminal. `gap` precedes the sentence, if there is one. */
void finding_add_wrapped(const struct experiment *experiment, const struct cells *summary, const char *gap,
                         struct text *out);

#endif

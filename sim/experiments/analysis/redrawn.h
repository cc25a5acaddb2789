/* redrawn.h - says when a result rests on the premise that a retry draws new work times (core/exec/kept_times.h).
 *
 * Short attempts commit more often, so that premise favours the algorithms that abort. No metric shows its effect reliably.
 * So the premise is stated wherever it can matter: many attempts abort, and their length varies widely. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_REDRAWN_H
#define CCSIM_EXPERIMENTS_ANALYSIS_REDRAWN_H

#include "sim/experiments/config/figure.h"
#include "sim/experiments/results/alone_trials.h"
#include "sim/experiments/results/note.h"

#define REDRAWN_PREMISE "retries draw new times"

/* Whether the premise can matter at this abort rate. If not, no trial is needed. */
bool redrawn_is_frequent(const struct run_spec *spec, double abort_rate);
/* `alone` is the point's trial. Without one, as with several sites, the time of a row must vary widely. */
bool redrawn_matters(const struct run_spec *spec, double abort_rate, const struct alone *alone);
/* Like redrawn_matters, for a point and its row of the summary. */
bool redrawn_matters_at(const struct experiment *experiment, size_t number, struct cells_row means,
                        const struct alone *alone);
/* Whether the figure shows a throughput or a time. Other figures omit the premise. */
bool redrawn_concerns(const struct figure *figure);
/* Whether the algorithms of these points also run with kept times. The results then need no note. */
bool redrawn_is_compared(const struct experiment *experiment, const struct note_points *points);
/* Adds the note that names the key, unless there are no such points. */
void redrawn_add_note(const struct note_points *points, enum note_severity severity, struct notes *notes);

#endif

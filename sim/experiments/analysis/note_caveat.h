/* note_caveat.h - the notes that can change the finding of a figure, each as a short sentence for its small print. */
#ifndef CCSIM_EXPERIMENTS_ANALYSIS_NOTE_CAVEAT_H
#define CCSIM_EXPERIMENTS_ANALYSIS_NOTE_CAVEAT_H

#include "sim/experiments/results/note.h"

bool note_has_caveat(const struct note *note);
/* Adds a line for each caveat that concerns one of the `shown` points, the most important first. NULL shows all points.
 * `said` is the other text of the figure, which the lines do not repeat. */
void note_caveats_add(const struct notes *notes, const struct note_points *shown, const char *said, struct text *out);

#endif

/* report_holders.h - reads the sampled holders of locks (blame.h) for the lists of report_waits.h. */
#ifndef CCSIM_EXPERIMENTS_REPORT_REPORT_HOLDERS_H
#define CCSIM_EXPERIMENTS_REPORT_REPORT_HOLDERS_H

#include "sim/core/store/blame.h"
#include "sim/experiments/analysis/analysis.h"

/* The share of all waiting whose holder has a statement. It is 0 if there are too few samples. */
double report_holders_named_share(const struct blames *blames);
/* Whether both entries name one statement. Either may be NULL. */
bool report_holders_same_statement(const struct blame_entry *a, const struct blame_entry *b);
/* Adds "held during: 78% line 9 (\sleep 3 ms), 15% log flush", or nothing for a holder without a statement. It leaves
 * out the smaller parts and their SQL as far as `width` requires. */
void report_holders_add_holding(const struct blames *blames, const struct blame_entry *holder, size_t width,
                                struct text *out);
/* A measurement has no holders, so this returns the lists of the simulation that predicted a row of its summary. They are
 * empty unless that simulation is still in the folder above. */
struct blames report_holders_simulated(const struct analysis *analysis, size_t point);

#endif

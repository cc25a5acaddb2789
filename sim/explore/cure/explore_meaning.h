/* explore_meaning.h - tests that a cure keeps what the program does when its sessions do not overlap.
 *
 * The search cannot test that: it compares the cured file only with the serial orders of the cured file. Times and
 * generated keys may differ before and after a cure. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_MEANING_H
#define CCSIM_EXPLORE_CURE_EXPLORE_MEANING_H

#include "sim/explore/cure/explore_edit.h"

/* Whether each session of `after`, when it runs alone, returns and leaves the same rows as in `before`, and gets no
 * further error. The statements that `edits` remove may be missing. */
bool explore_meaning_holds_alone(const struct explore_draft *before, const struct explore_draft *after,
                                 const struct explore_edits *edits);
/* Whether each serial order that has no error in `before` has none in `after`, and leaves the same rows. `kinds` are
 * those of the cure. Both drafts must have the same sessions. If there are too many orders, `advice` says so. */
bool explore_meaning_holds_in_series(struct explore_draft *before, struct explore_draft *after, unsigned kinds,
                                     struct text *advice);

#endif

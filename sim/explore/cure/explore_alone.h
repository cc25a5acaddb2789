/* explore_alone.h - tests that a cure keeps what each session does when it runs alone. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_ALONE_H
#define CCSIM_EXPLORE_CURE_EXPLORE_ALONE_H

#include "sim/explore/cure/explore_edit.h"

/* Whether each session of `after` returns and leaves the same rows as in `before`, and gets no further error. The
 * statements that `edits` remove may be missing. With `repeats`, each session also runs twice, so that it meets the rows
 * that it has inserted. Times, and stored numbers of a sequence, may differ. */
bool explore_alone_is_kept(struct explore_draft *before, struct explore_draft *after, const struct explore_edits *edits,
                           bool repeats);

#endif

/* sql_truth.h - follows the invariants through a play of the model or of a real server.
 *
 * A commit breaks an invariant only if the invariant was true before. An invariant that the set-up leaves false may
 * still become true, as "exactly one booking exists" does. If it never does, it counts as broken at the end. */
#ifndef CCSIM_SQL_PLAY_SQL_TRUTH_H
#define CCSIM_SQL_PLAY_SQL_TRUTH_H

#include "sim/sql/play/sql_play.h"

/* `starts_false` has an entry for each invariant. */
void sql_truth_begin(struct sql_play *play, const bool *starts_false);
/* Records a test after a commit. Returns whether that commit has broken the invariant. */
bool sql_truth_record(struct sql_play *play, size_t invariant, bool holds);
/* Adds an event after the last statement for each invariant that was never true. */
void sql_truth_end(struct sql_play *play);

#endif

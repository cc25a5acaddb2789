/* abort_row.h - counts each abort against the row of its conflict, for the hotspots and for waits.csv. Private to exec.
 *
 * The algorithm names that row with txn_explain or txn_name_conflict. If it names none, the abort counts against the row
 * that the transaction was waiting or asking for. A retry by the program counts against the row that its last write has missed,
 * as in the check of a version column. An abort can also have no row. */
#ifndef CCSIM_CORE_EXEC_MEASURE_ABORT_ROW_H
#define CCSIM_CORE_EXEC_MEASURE_ABORT_ROW_H

#include "sim/core/exec/world.h"

/* The other functions may be called only if this is true. */
static inline bool abort_row_is_wanted(const struct world *world) { return world->harness.conflict != NULL; }

/* Remembers the row for the transaction's current attempt. It replaces an earlier one. */
void abort_row_note(struct txn *txn, const struct table *table, int64_t key);
/* Call when a request of the actor is refused, or when the actor is doomed during a wait. txn.reason must be set. */
void abort_row_note_refusal(struct world *world, struct actor *actor);
/* Call before the attempt is undone. */
void abort_row_count(struct world *world, const struct actor *actor);

#endif

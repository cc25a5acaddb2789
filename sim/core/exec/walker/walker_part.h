/* walker_part.h - statements that consist of several steps, the *parts* (STEP_PART). Private to exec.
 *
 * Each part has a statement number of its own, so what an algorithm keeps for a statement still works. The parts share
 * a snapshot because cc_ops.statement_end is left out until STEP_FINISH. STEP_UNDO undoes them like a rollback to a
 * savepoint, but with txn->in_statement set.
 *
 * A part that fails is undone alone, and its snapshot ends. The attempt stays active, even with engine.errors_abort.
 * The program then sends STEP_UNDO and STEP_FINISH. It may also end the attempt, at once or after these steps. */
#ifndef CCSIM_CORE_EXEC_WALKER_WALKER_PART_H
#define CCSIM_CORE_EXEC_WALKER_WALKER_PART_H

#include "sim/core/exec/actor.h"
#include "sim/core/store/part.h"

static inline bool step_is_part(const struct step *step) { return (step->flags & STEP_PART) != 0; }
/* Returns the description of the step as a part of an SQL statement, or NULL. */
static inline struct part *step_part(const struct step *step) { return step->extra != NULL ? step->extra->part : NULL; }
static inline bool step_is_backwards(const struct step *step) {
    return step_part(step) != NULL && step_part(step)->backwards;
}
static inline bool step_reads_source(const struct step *step) {
    return step->extra != NULL && step->extra->reads_source;
}

/* Call it before the part gets its statement number. */
void part_open(const struct world *world, struct actor *actor);
/* Replaces cc_ops.statement_end after a part that has succeeded. */
void part_close(struct world *world, struct actor *actor);
/* Run STEP_FINISH and STEP_UNDO. */
bool part_finish(struct world *world, struct actor *actor);
bool part_undo(struct world *world, struct actor *actor);
/* Turns the abort that is due into an error reply, if the program recovers (workload_requests.recovers). */
bool part_recovers(struct world *world, struct actor *actor);

/* A part that has stopped at its limit is a complete scan up to its last row. Narrows *first .. *last to that range.
 * Returns false for any other scan that has stopped at its limit. */
bool part_scanned(const struct actor *actor, int64_t *first, int64_t *last);

/* The phases LOCATE and RANGE of a backward scan. It protects the gap behind each row before the row is read. */
bool part_locate_backwards(struct world *world, struct actor *actor);

#endif

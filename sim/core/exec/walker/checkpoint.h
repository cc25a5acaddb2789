/* checkpoint.h - partial rollback: an attempt undoes its latest statements and runs them again.
 *
 * If the algorithm sets cc->keeps_programs, the program's state is saved before each statement. A partial rollback
 * restores that state, so the program does not notice it. The statement then starts again under a new number. Rows
 * that were first visited by the undone statements are charged again. */
#ifndef CCSIM_CORE_EXEC_WALKER_CHECKPOINT_H
#define CCSIM_CORE_EXEC_WALKER_CHECKPOINT_H

#include <stdint.h>

#include "sim/core/base/memory.h"
#include "workloads/workload.h"

struct actor;
struct world;

/* The state of an attempt at the start of a statement. */
struct checkpoint {
    uint32_t statement, rows;
    uint64_t fold;
    struct step step;
    uint32_t savepoints[STEP_SAVEPOINTS_MAX];
};

/* The checkpoints of one attempt. */
struct checkpoints {
    struct checkpoint *items; /* one for each statement that no partial rollback has undone */
    size_t count, capacity;
    char *registers; /* a copy of the program's registers for each item */
};

void checkpoint_take(struct world *world, struct actor *actor);
void checkpoint_free(struct actor *actor);
/* The function of PHASE_BACK: returns to statement txn->back_to. */
bool checkpoint_go_back(struct world *world, struct actor *actor);

#endif

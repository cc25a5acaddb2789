/* row_waiters.h - counts the transactions that wait for each row, for cost.cpu_waiter. Private to exec.
 *
 * Each write needs this number. A walk through all waiting transactions would make it slower as the queues grow.
 *
 * Invariant: world->row_waiters maps the address of a record to the number of actors that have it as `counted_record`.
 * The map stays empty if the cost is 0. */
#ifndef CCSIM_CORE_EXEC_ROW_WAITERS_H
#define CCSIM_CORE_EXEC_ROW_WAITERS_H

#include "sim/core/exec/world.h"

/* Counts the actor for the row that it now waits for, if any, and no longer for its previous row. */
void row_waiters_move(struct world *world, struct actor *actor);

/* Call it after a wait has begun, continued or ended, and after a waiting actor has got another phase. */
static inline void row_waiters_update(struct world *world, struct actor *actor) {
    if (!distribution_is_zero(&world->spec->cost.cpu_waiter)) {
        row_waiters_move(world, actor);
    }
}

int64_t row_waiters_count(const struct world *world, const struct record *record);

#endif

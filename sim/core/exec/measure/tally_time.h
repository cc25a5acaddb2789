/* tally_time.h - charges a transaction's time to its causes (tally_account.h). */
#ifndef CCSIM_CORE_EXEC_MEASURE_TALLY_TIME_H
#define CCSIM_CORE_EXEC_MEASURE_TALLY_TIME_H

#include "sim/core/exec/world.h"

/* Charges the elapsed time to the current cause, and continues with `next`. */
static inline void tally_time(struct world *world, struct actor *actor, enum time_cause next) {
    struct time_account *account = &actor->account;
    int64_t elapsed_ns = world->agenda.now_ns - account->since_ns;
    world->tally.time_ns[account->cause] += (uint64_t)elapsed_ns;
    if (account->cause == TIME_USEFUL) {
        account->work_ns += elapsed_ns;
    }
    account->since_ns = world->agenda.now_ns;
    account->cause = next;
}

/* Replaces tally_time for an account that may have delays between sites. The cause stays. */
void tally_time_settle(struct world *world, struct actor *actor);
void tally_time_abort(struct world *world, struct actor *actor);
void tally_time_start(struct world *world);
void tally_time_sum_up(struct world *world);

#endif

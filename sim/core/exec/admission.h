/* admission.h - pools of connections.
 *
 * system.mpl is the size of the shared pool. A transaction type may have a pool of its own (struct type_rules). A
 * transaction that finds no free connection queues in FIFO order, and keeps the connections and locks that it has. So a
 * pool can deadlock. After system.connection_timeout the transaction gives up.
 *
 * A restarting transaction keeps its connections during the delay. With keeps_slot = no, it releases them and queues again.
 * With pool_mode = transaction, a program also releases them between its transactions.
 *
 * Invariant: a pool with a queue has no free connection. */
#ifndef CCSIM_CORE_EXEC_ADMISSION_H
#define CCSIM_CORE_EXEC_ADMISSION_H

#include <stdint.h>

#include "sim/core/exec/actor.h"

struct admission_pool {
    struct actor *first, *last; /* the queue */
    int64_t size, taken;
};

struct admission {
    struct admission_pool shared;
    struct admission_pool *own; /* indexed by transaction type */
    size_t own_count;
};

void admission_open(struct world *world);
void admission_close(struct world *world);
bool admission_is_idle(const struct world *world); /* no connection is taken */
/* Takes the connections that the transaction begins with, or queues for the next one. Returns true if the attempt can
 * begin. */
bool admission_enter(struct world *world, struct actor *actor);
/* Like admission_enter, for the next transaction of a sequence. It may first return the connections. */
bool admission_continue(struct world *world, struct actor *actor);
/* Takes a queued actor out of its queue. The caller schedules the actor's next event. */
void admission_withdraw(struct world *world, struct actor *actor);
/* Passes each of the actor's connections to the first queued transaction, which continues in the same instant. */
void admission_leave(struct world *world, struct actor *actor);

/* Phase functions (walker.c). */
bool admission_ready(struct world *world, struct actor *actor);
bool admission_connect(struct world *world, struct actor *actor);

#endif

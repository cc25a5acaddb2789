/* client_timeout.h - a client waits only system.client_timeout for its answer.
 *
 * It then sends the same request again, or gives up after system.client_resends resends. Each send has an actor of its
 * own. A send that has timed out is *abandoned*: it runs to its end like any transaction, but its answer does not
 * count. So an overload can sustain itself (Bronson et al., "Metastable Failures in Distributed Systems", HotOS 2021).
 * A client of a closed system moves to a new actor at each timeout. The old actor is released when its send ends.
 *
 * Invariants:
 * 1. A request has at most one live send that is not abandoned. So the tally counts one end for each request.
 * 2. All sends have the same timeout, so their deadlines are in order. The timer is due at or before the first. */
#ifndef CCSIM_CORE_EXEC_CLIENT_TIMEOUT_H
#define CCSIM_CORE_EXEC_CLIENT_TIMEOUT_H

#include "sim/core/exec/actor.h"

struct client_deadline;

struct client_timeout {
    struct client_deadline *first, *last;
    struct pool deadlines;
};

void client_timeout_open(struct world *world);
void client_timeout_close(struct world *world);
/* Sets the deadline of a send that has just become live. Dates a resend back to the request's first send. */
void client_timeout_start(struct world *world, struct actor *actor);
void client_timeout_expire(struct world *world); /* TIMER_CLIENT */

#endif

/* traffic.h - starts and ends transactions: clients, arrivals and restarts.
 *
 * An attempt that takes no time and restarts without a delay meets the same conflict again, so the clock would never
 * advance. After one actor has done this 1,000 times in a row, every such restart of the run *stalls*: it waits for the next
 * event at a later time. The same holds for a client whose transactions give up in no time. */
#ifndef CCSIM_CORE_EXEC_TRAFFIC_H
#define CCSIM_CORE_EXEC_TRAFFIC_H

#include <stdint.h>

#include "sim/core/exec/actor.h"
#include "sim/core/exec/arrivals.h"
#include "sim/core/exec/climb.h"

struct traffic {
    struct actor *stalled_first, *stalled_last;
    int64_t burst_left; /* transactions of a burst that have not ended, with those that have a start time */
    struct arrivals arrivals;
    bool follows_at_once;    /* each client always starts its next transaction without a pause */
    bool has_rules;          /* some transaction type has rules of its own (struct type_rules) */
    bool has_own_load;       /* some transaction type has its own clients or rate (demand.h) */
    bool asks_response;      /* a restart delay may depend on response_mean_ns or response_count */
    double response_mean_ns; /* the mean response time of all commits so far, including the warm-up */
    uint64_t response_count;
    struct climb climb;
};

void traffic_start(struct world *world);
void traffic_arrival(struct world *world);
/* Starts the request again, on another actor. */
void traffic_resend(struct world *world, const struct actor *earlier);
/* The client gives up its request. If it has a next one, it thinks and continues on another actor. */
void traffic_skip_request(struct world *world, const struct actor *earlier);
/* Draws the arguments of the client's next transaction early, so that its rows can be prefetched. */
void traffic_draw_ahead(struct world *world, struct actor *actor);
/* Ends the transaction. Returns whether the actor continues in the same instant. */
bool traffic_finish(struct world *world, struct actor *actor, bool committed);
void traffic_resume_stalled(struct world *world); /* TIMER_STALLED */

/* Phase functions (walker.c). */
bool traffic_submit(struct world *world, struct actor *actor);
bool traffic_enter(struct world *world, struct actor *actor);
bool traffic_readmit(struct world *world, struct actor *actor);
bool traffic_restart(struct world *world, struct actor *actor);

#endif

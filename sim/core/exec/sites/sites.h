/* sites.h - runs transactions at several sites. Private to exec.
 *
 * A client's actor becomes the coordinator of its attempt: it runs the program and accesses no row. Each visited site
 * gets a branch, another actor, which executes the statements that the coordinator sends. sim/core/cc/distributed.h has the
 * contract. Sites replace some entries of world->phases, so a run with one site pays nothing for them.
 *
 * All sites share one store and one lock table, because each row has one site. Gaps and granules are separate for each
 * site, so two branches of an attempt never block each other. Each message carries a copy of the algorithm's data for
 * the sender, such as its timestamps. The certifier has one node for an attempt. It gets all writes at the commit point,
 * although the sites install them later.
 *
 *   sites.c             the members of an attempt: begin, abort and end
 *   sites_message.c     messages, and rounds of requests and replies
 *   sites_statement.c   splits a statement by site, and merges the replies
 *   sites_commit.c      the commit protocols */
#ifndef CCSIM_CORE_EXEC_SITES_SITES_H
#define CCSIM_CORE_EXEC_SITES_SITES_H

#include "sim/core/exec/actor.h"

/* Call after the workload has loaded its tables. Both do nothing with one site. */
void sites_open(struct world *world);
void sites_close(struct world *world);

/* Delivers the first message: TIMER_NET. */
void sites_deliver(struct world *world);
/* Installs the writes of committed attempts at the sites that the decision has not reached. The run cannot continue. */
void sites_settle(struct world *world);

/* A transaction counts as blocked while at least one of its members waits. */
void sites_wait_begins(struct world *world, struct actor *actor);
void sites_wait_ends(struct world *world, const struct actor *actor);

#endif

/* late_flush.h - the log flushes that follow the release of a transaction's locks. They delay only its own client.
 *
 * A server that keeps no log for replicas may flush every commit in this way (spec_releases_before_flush):
 *
 *   LOG: commits -> DEFERRED -> RELEASE: releases, flushes -> REPLICATED: answers
 *
 * An engine may also flush after an attempt whose writes were all undone (engine.take_undo_flush). That flush precedes the
 * last phase of the commit, rollback or abort. It is a plain delay, so it waits for no other flush. */
#ifndef CCSIM_CORE_EXEC_WALKER_LATE_FLUSH_H
#define CCSIM_CORE_EXEC_WALKER_LATE_FLUSH_H

struct world;

/* Replaces the phases if the run has such flushes. */
void late_flush_open(struct world *world);

#endif

/* live_scratch.h - creates, empties and drops the scratch database, and ends its connections. */
#ifndef CCSIM_SERVERS_TARGET_LIVE_SCRATCH_H
#define CCSIM_SERVERS_TARGET_LIVE_SCRATCH_H

#include "sim/servers/target/live_target.h"

/* Drops leftovers, creates the scratch, and fills target->others. With existing tables, it drops and creates nothing.
 * An error is in the answer of target->control. */
bool live_scratch_create(struct live_target *target);
/* Ends all clients, and empties the scratch. Existing tables stay as they are. */
bool live_scratch_reset(const struct live_target *target, struct text *error);
/* For PostgreSQL's templates. Both end all clients. The first copies the scratch to a new database, and the second
 * replaces the scratch by a copy of that database. */
bool live_scratch_copy(const struct live_target *target, const char *copy, struct text *error);
bool live_scratch_replace(const struct live_target *target, const char *original);
/* Ends all clients, and drops the scratch and its templates. It works after an interruption too. */
void live_scratch_drop(const struct live_target *target);

/* From live_target.c: a connection to the database of the URL that does not count as a client. */
struct live_link *live_connect_aside(const struct live_target *target, bool cleans_up, struct text *error);

#endif

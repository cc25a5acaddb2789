/* server_template.h - copies of the loaded scratch database, from which later runs start.
 *
 * On PostgreSQL, a template is a database whose name is that of the scratch with a suffix. So it is claimed and swept
 * together with the scratch (server_claim.h). SQLite's templates lie in a file without a name, which ends with ccsim.
 * Each run has its own process, so the list of templates is in shared memory. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_TEMPLATE_H
#define CCSIM_SERVERS_TARGET_SERVER_TEMPLATE_H

#include "sim/servers/target/server_target.h"

/* Sets and frees target->templates. */
void server_templates_open(struct server_target *target);
void server_templates_close(struct server_target *target);
/* Drops the templates from the server. `link` must not be connected to one of them. */
void server_templates_drop(const struct server_target *target, struct server_link *link);

/* Copies the scratch if its set-up was slow, and tells the user so. No connection to the scratch may be open.
 * `memo` holds what the caller must know about the set-up without running it. */
void server_template_offer(const struct server_target *target, uint64_t key, const struct text *memo, int64_t setup_ns);
/* Copies the scratch in any case, without a memo. */
bool server_template_keep(const struct server_target *target, uint64_t key, struct text *error);
/* Replaces the scratch by the template with this key, and returns its memo. After false, the scratch must be reset. */
bool server_template_restore(const struct server_target *target, uint64_t key, struct text *memo);

#endif

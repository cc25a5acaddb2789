/* server_owner.h - the rights of the sessions on a temporary PostgreSQL.
 *
 * No row security binds a superuser, so the sessions must not be superusers. The server has two roles that log in:
 *
 *     SERVER_OWNER      runs the set-up as a superuser, and so owns all that it creates. Then it loses that right, and
 *                       runs the sessions. No RESET can give the right back, because the login itself lacks it.
 *     SERVER_SUPERUSER  runs the invariants, the watches and ccsim's own queries.
 *
 * MySQL and MariaDB have neither owners nor row security, so all their connections log in as root. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_OWNER_H
#define CCSIM_SERVERS_SCRIPT_SERVER_OWNER_H

#include "sim/servers/script/server_script.h"

/* These two do nothing after a mistake, or unless server_has_owner holds. A failure goes into instance->mistake.
 *
 * Before the set-up: makes the owner a superuser, and gives it the scratch. */
void server_owner_promote(struct server_script *instance);
/* After the set-up: takes that right away. The sessions may still use SET ROLE, set deadlock_timeout, and make the
 * settings that they inherit. */
void server_owner_demote(struct server_script *instance);

/* Lists the statements with which a new connection takes over the set-up's settings. If the server has an owner, only a
 * session takes over the role. */
struct server_names server_owner_list_settings(const struct server_state *inherited, bool has_owner, bool is_session);

#endif

/* server_inherit.h - decides which settings of the set-up the clients inherit, and checks what a client really has. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_INHERIT_H
#define CCSIM_SERVERS_SCRIPT_SERVER_INHERIT_H

#include "sim/servers/script/server_script.h"

/* Adds the set-up's changes to instance->inherited, except those that only serve to load the rows. */
void server_inherit_choose(struct server_script *instance, const struct server_state *changes);
/* Reads instance->settings and instance->level from a client's connection. Adds a note for each difference that the user may
 * not expect. */
void server_inherit_read_back(struct server_script *instance, struct server_link *client);
/* Adds a note for each setting of the URL's database that the client has lost, unless the set-up has changed it. */
void server_inherit_note_tuning(struct server_script *instance, struct server_link *client);
/* Returns the statements that restore the present values of a set of settings (sql_own_settings.h). */
struct server_state server_inherit_save(struct server_link *link, unsigned own_settings);

#endif

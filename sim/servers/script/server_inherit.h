/* server_inherit.h - decides which settings of the set-up the clients inherit, and checks what a client really has. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_INHERIT_H
#define CCSIM_SERVERS_SCRIPT_SERVER_INHERIT_H

#include "sim/servers/script/server_script.h"

/* Adds the set-up's changes to instance->inherited, except those that only serve to load the rows. */
void server_inherit_choose(struct server_script *instance, const struct server_state *changes);
/* Reads instance->settings and instance->level from a client's connection. Adds a note for each difference that the user may
 * not expect. `defaults` has the recorded settings of a connection to the scratch that has set nothing. */
void server_inherit_read_back(struct server_script *instance, struct server_link *client, const struct text *defaults);

#endif

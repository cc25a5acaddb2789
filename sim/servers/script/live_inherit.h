/* live_inherit.h - decides which settings of the set-up the clients inherit, and checks what a client really has. */
#ifndef CCSIM_SERVERS_SCRIPT_LIVE_INHERIT_H
#define CCSIM_SERVERS_SCRIPT_LIVE_INHERIT_H

#include "sim/servers/script/live_script.h"

/* Adds the set-up's changes to live->inherited, except those that only serve to load the rows. */
void live_inherit_choose(struct live_script *live, const struct live_state *changes);
/* Reads live->settings and live->level from a client's connection. Adds a note for each difference that the user may
 * not expect. `defaults` has the recorded settings of a connection to the scratch that has set nothing. */
void live_inherit_read_back(struct live_script *live, struct live_link *client, const struct text *defaults);

#endif

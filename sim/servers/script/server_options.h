/* server_options.h - turns the options of a product's model into settings of real connections. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_OPTIONS_H
#define CCSIM_SERVERS_SCRIPT_SERVER_OPTIONS_H

#include "sim/servers/script/server_script.h"

/* Tries each setting on instance->link, and adds it to instance->options. An option that the server cannot take is a mistake,
 * unless it has its default: then the server's own setting stays. */
void server_options_apply(struct server_script *instance, const struct cc_ops *algorithm, const void *options);

/* After the set-up, adds a note for each changed option that a setting of the set-up overrides. */
void server_options_note_overridden(struct server_script *instance, const struct cc_ops *algorithm,
                                    const void *options);

#endif

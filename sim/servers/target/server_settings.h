/* server_settings.h - reads the settings that ccsim records with a measurement, and switches a server's timeouts off. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_SETTINGS_H
#define CCSIM_SERVERS_TARGET_SERVER_SETTINGS_H

#include "sim/servers/driver/server_link.h"
#include "sim/servers/driver/server_names.h"

/* The name under which the isolation level is recorded. SQLite has no such setting. */
#define SERVER_LEVEL_SETTING "transaction_isolation"

/* The settings of the URL's database that a client may lose: ccsim sets them itself, or the scratch database does not
 * inherit them. */
struct server_tuning {
    struct server_names names, values;
    struct text lock_timeout; /* as a value of the model's option */
};

/* Call it before any SET. Returns false if the query fails. */
bool server_settings_read_tuning(struct server_link *link, struct server_tuning *tuning);
/* Adds a line NAME=VALUE for each recorded setting of this connection. Returns false if the query fails. */
bool server_settings_read(struct server_link *link, struct text *lines);
/* The same for the timeouts of locks and statements, which stay in place. */
bool server_settings_read_timeouts(struct server_link *link, struct text *lines);
/* Keeps the server from closing the connection while it is idle outside a transaction. */
void server_settings_allow_idling(struct server_link *link);
/* For ccsim's own connections: also removes the time limits of statements and transactions. */
void server_settings_lift_timeouts(struct server_link *link);
/* Adds the default collation of the connection's database, if the server tells it. */
void server_settings_read_collation(struct server_link *link, struct text *out);

#endif

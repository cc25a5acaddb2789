/* server_innodb.h - finds out whether InnoDB's list of transactions and lock waits is up to date.
 *
 * InnoDB refreshes the list only if no connection has read it for 100 ms, so a monitor can freeze it at any time. The
 * list shows the running query of each transaction. A *probe* is a query with a new number in its text, and it finds
 * itself only in a fresh list. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_INNODB_H
#define CCSIM_SERVERS_DRIVER_SERVER_INNODB_H

#include "sim/servers/driver/server_link.h"

#define SERVER_STALE_WAITS "another program reads innodb_trx so often that the server never refreshes it"
#define SERVER_FRESH_MARK  "-1"

enum { SERVER_STALE_PROBES = 8 }; /* after this many failed probes in a row, the list counts as frozen */

/* Begins the transaction that probes need. At READ UNCOMMITTED it has no snapshot, so the purge goes on. */
bool server_innodb_begin(struct server_link *link);
/* Adds a query that returns SERVER_FRESH_MARK if the list is fresh, and otherwise no row. */
void server_innodb_add_probe(struct text *sql);
/* Waits until the server has refreshed the list. Returns false if the list is frozen. Errors are left to the next query. */
bool server_innodb_refresh(struct server_link *link);

#endif

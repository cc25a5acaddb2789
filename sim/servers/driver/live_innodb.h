/* live_innodb.h - finds out whether InnoDB's list of transactions and lock waits is up to date.
 *
 * InnoDB refreshes the list only if no connection has read it for 100 ms, so a monitor can freeze it at any time. The
 * list shows the running query of each transaction. A *probe* is a query with a new number in its text, and it finds
 * itself only in a fresh list. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_INNODB_H
#define CCSIM_SERVERS_DRIVER_LIVE_INNODB_H

#include "sim/servers/driver/live_link.h"

#define LIVE_STALE_WAITS "another program reads innodb_trx so often that the server never refreshes it"
#define LIVE_FRESH_MARK  "-1"

enum { LIVE_STALE_PROBES = 8 }; /* after this many failed probes in a row, the list counts as frozen */

/* Begins the transaction that probes need. It has no snapshot, so it does not hold the purge back. */
bool live_innodb_begin(struct live_link *link);
/* Adds a query that returns LIVE_FRESH_MARK if the list is fresh, and otherwise no row. */
void live_innodb_add_probe(struct text *sql);
/* Waits until the server has refreshed the list. Returns false if the list is frozen. Errors are left to the next query. */
bool live_innodb_refresh(struct live_link *link);

#endif

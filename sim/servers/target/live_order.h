/* live_order.h - what the value of --on names. Call these functions after live_order_check. */
#ifndef CCSIM_SERVERS_TARGET_LIVE_ORDER_H
#define CCSIM_SERVERS_TARGET_LIVE_ORDER_H

#include "sim/servers/target/live_target.h"

const struct live_driver *live_order_driver(const struct live_order *order);
/* Adds the URL of an existing server. Returns false for a temporary target. */
bool live_order_url(const struct live_order *order, struct text *url);

#endif

/* workers_in_order.h - runs jobs in parallel, and delivers their results in the order of the jobs' numbers. */
#ifndef CCSIM_SYSTEM_WORKERS_IN_ORDER_H
#define CCSIM_SYSTEM_WORKERS_IN_ORDER_H

#include "sim/system/workers.h"

/* Like workers_run. After an interruption, the results behind the first missing one are dropped. */
enum workers_end workers_run_in_order(const struct workers_order *order);

#endif

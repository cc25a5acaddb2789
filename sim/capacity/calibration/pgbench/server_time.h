/* server_time.h - reads the CPU time of a PostgreSQL server on this machine from Linux's /proc. */
#ifndef CCSIM_CAPACITY_CALIBRATION_PGBENCH_SERVER_TIME_H
#define CCSIM_CAPACITY_CALIBRATION_PGBENCH_SERVER_TIME_H

#include <stdint.h>

/* Returns the first process of the server to which `member` belongs, or 0 if `member` is no process of PostgreSQL.
 * Without /proc, it always returns 0. */
int64_t server_time_find(int64_t member);
/* The CPU time of the server's first process and of its children, including those that have ended. */
double server_time_seconds(int64_t server);

#endif

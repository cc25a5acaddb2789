/* server_info.h - reads the line in which MySQL and MariaDB sum up a statement (mysql_info). */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_INFO_H
#define CCSIM_SERVERS_DRIVER_SERVER_INFO_H

#include <stdint.h>

#include "sim/sql/data/sql_dialect.h"

/* Returns the rows that an UPDATE has found, or 0 for another statement. `info` may be NULL. */
int64_t server_info_matched_rows(const char *info, const char *sql, enum sql_dialect dialect);

#endif

/* server_headers.h - finds the headers of the client libraries. A build leaves out the driver whose header is missing.
 * The Makefile reads these macros too, and compiles the drivers again when a header appears. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_HEADERS_H
#define CCSIM_SERVERS_DRIVER_SERVER_HEADERS_H

#if __has_include(<libpq-fe.h>)
#define SERVER_HEADER_POSTGRES <libpq-fe.h>
#elif __has_include(<postgresql/libpq-fe.h>)
#define SERVER_HEADER_POSTGRES <postgresql/libpq-fe.h>
#endif

#if __has_include(<mariadb/mysql.h>)
#define SERVER_HEADER_MYSQL <mariadb/mysql.h>
#elif __has_include(<mysql/mariadb_stmt.h>)
#define SERVER_HEADER_MYSQL <mysql/mysql.h>
#endif

#if __has_include(<sqlite3.h>)
#define SERVER_HEADER_SQLITE <sqlite3.h>
#endif

#endif

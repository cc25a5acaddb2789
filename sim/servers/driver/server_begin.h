/* server_begin.h - recognises the statements to which the option sqlite.begin applies. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_BEGIN_H
#define CCSIM_SERVERS_DRIVER_SERVER_BEGIN_H

/* Whether the statement is a BEGIN of SQLite that names no kind of transaction, such as DEFERRED. */
bool server_begin_is_plain(const char *sql);

#endif

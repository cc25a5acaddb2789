/* server_names.h - a copy of one column of an answer. It stays valid while the link runs other statements. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_NAMES_H
#define CCSIM_SERVERS_DRIVER_SERVER_NAMES_H

#include "sim/servers/driver/server_link.h"

struct server_names {
    char **items;
    size_t count, capacity;
};

struct server_names server_names_of(const struct server_answer *answer, size_t column); /* the column has no NULL */
/* Calls server_ask, and returns the first column. After an error, the list is empty. */
struct server_names server_names_ask(struct server_link *link, const char *pattern, const char *word);
/* Calls server_ask, and runs each row of the answer as a statement. An error is in the link's answer. */
bool server_names_run_each(struct server_link *link, const char *pattern, const char *word);
bool server_names_has(const struct server_names *names, const char *name); /* in any letter case */
void server_names_free(struct server_names *names);

#endif

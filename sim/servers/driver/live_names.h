/* live_names.h - a copy of one column of an answer. It stays valid while the link runs other statements. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_NAMES_H
#define CCSIM_SERVERS_DRIVER_LIVE_NAMES_H

#include "sim/servers/driver/live_link.h"

struct live_names {
    char **items;
    size_t count, capacity;
};

struct live_names live_names_of(const struct live_answer *answer, size_t column); /* the column has no NULL */
/* Calls live_ask, and returns the first column. After an error, the list is empty. */
struct live_names live_names_ask(struct live_link *link, const char *pattern, const char *word);
bool live_names_has(const struct live_names *names, const char *name); /* in any letter case */
void live_names_free(struct live_names *names);

#endif

/* server_library.h - loads a client library when it is first needed, so ccsim starts without any of them.
 *
 * A driver lists its functions once, as `#define FUNCTIONS(F) F(PQexec) F(PQclear)`. FUNCTIONS(SERVER_POINTER) declares
 * the members of a struct, with the types of the library's header. FUNCTIONS(SERVER_NAME) is the list of their names. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_LIBRARY_H
#define CCSIM_SERVERS_DRIVER_SERVER_LIBRARY_H

#include "sim/core/base/text/text.h"
#include "sim/servers/driver/server_headers.h"

#define SERVER_POINTER(name) typeof(name) *(name);
#define SERVER_NAME(name)    #name,

struct server_library {
    const char *file, *package, *header_package;
    const char *const *names; /* of the functions, up to a NULL. No list: the header was missing at build time */
    void *pointers;
};

bool server_library_load(const struct server_library *library, struct text *error);

#endif

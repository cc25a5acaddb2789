/* server_process.h - a temporary PostgreSQL, MySQL or MariaDB from the installed programs. It listens only on a socket in
 * a private folder, keeps the product's durable defaults, and dies with ccsim. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_PROCESS_H
#define CCSIM_SERVERS_TARGET_SERVER_PROCESS_H

#include <sys/types.h>

#include "sim/servers/driver/server_link.h"
#include "sim/servers/target/server_folder.h"

/* The roles of a temporary PostgreSQL. Its URL has the first one. See server_owner.h. */
#define SERVER_SUPERUSER "ccsim"
#define SERVER_OWNER     "postgres"

struct server_process {
    const struct server_driver *driver;
    const char *folder;
    bool skips_sync; /* give up durability for speed */
    int64_t cpus;    /* confines the server to this many CPUs; 0: it gets all */
    pid_t process;   /* 0: there is no temporary server */
};

/* Returns when the server accepts connections at `url`. `driver` and `folder` must be set. */
bool server_process_start(struct server_process *server, size_t connections, struct text *url, struct text *error);
void server_process_stop(struct server_process *server);
/* Finds the command's program where the product's servers are found. */
bool server_process_find_client(const struct server_driver *driver, const char *command, struct text *path,
                                struct text *error);
/* Stops a server that has outlived its ccsim and still listens in this folder. */
void server_process_stop_orphan(const char *folder);

#endif

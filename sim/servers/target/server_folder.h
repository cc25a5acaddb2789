/* server_folder.h - the temporary folder of SQLite's file or of a server.
 *
 * The owner locks the folder with flock, and then puts a mark into it. So a folder that has the mark but no lock is
 * left over from a process that was killed. The files are in the subfolder `work`. Servers refuse to run as root. If
 * ccsim runs as root, it makes the system account `nobody` the owner of that subfolder. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_FOLDER_H
#define CCSIM_SERVERS_TARGET_SERVER_FOLDER_H

#include <stdio.h>

#include "sim/core/base/text/text.h"

enum { SERVER_NOBODY = 65534 };

struct server_folder {
    struct text path, work; /* empty: there is no folder */
    int lock;
};

/* For a server, the path has only characters that need no quoting, and is short enough for a socket. */
bool server_folder_create(struct server_folder *folder, bool for_server, struct text *error);
void server_folder_empty(const struct server_folder *folder);
void server_folder_remove(struct server_folder *folder);
/* Opens a file without a name where the folders are. Returns NULL after an error. */
FILE *server_folder_open_nameless(struct text *error);
/* Removes this user's leftover folders. It calls `stop_server` with each subfolder `work` first. */
void server_folder_sweep(void (*stop_server)(const char *work));

#endif

/* server_backup.h - restores the rows of the set-up between two plays.
 *
 * The set-up of a whole dump takes seconds, and a play changes few tables. So one connection keeps a temporary copy of
 * each table, and copies back the changed ones without firing triggers. Where that fails, the set-up must run again. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_BACKUP_H
#define CCSIM_SERVERS_EXPLORE_SERVER_BACKUP_H

#include "sim/servers/script/server_script.h"

struct server_backup {
    struct server_link *link;     /* NULL: there is no backup */
    struct server_answer objects; /* a row of statements for each table or sequence */
    uint64_t *digests;            /* a hash of each object's state after the set-up */
};

void server_backup_take(struct server_backup *backup, struct server_script *instance);
/* Restores the changed tables. After a failure, it frees the backup and returns false. */
bool server_backup_restore(struct server_backup *backup);
void server_backup_free(struct server_backup *backup);

#endif

/* server_source.h - the database that --existing-tables copies: its name and size, and what the scratch must share with it.
 *
 * ccsim only reads the source. copy/server_copy.h makes the copy. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_SOURCE_H
#define CCSIM_SERVERS_TARGET_SERVER_SOURCE_H

#include <stdio.h>

#include "sim/servers/target/server_checksum.h"

/* How long ccsim waits for a table of PostgreSQL that another session has locked exclusively. */
#define SERVER_SOURCE_LOCK_TIMEOUT "30s"

/* It is in shared memory, because each run has its own process. A run changes only `is_unused`. */
struct server_source {
    struct text name; /* for SQLite, the path of the file */
    int64_t size_mb;
    struct text creation; /* the clauses of CREATE DATABASE that give the scratch its encoding and collation */
    struct text settings; /* PostgreSQL: the SQL that gives a connection the settings of ALTER DATABASE */
    struct text sizes;    /* PostgreSQL: a JSON object with the bytes of each table */
    bool keeps_owners;    /* PostgreSQL: the user is a superuser, and so may give objects to other roles */
    bool has_wal;         /* SQLite: the file has the journal mode wal */
    bool hides_triggers;  /* MySQL: the user lacks the right TRIGGER, so a dump succeeds without them */

    /* The state of the copy. */
    bool is_copied;
    bool is_unused;                    /* no run has started from the copy yet */
    FILE *dump;                        /* NULL for SQLite */
    struct server_checksums checksums; /* of the scratch before its first run */
};

/* Sets target->source if the order asks for a copy. Returns false if the database cannot be copied. */
[[nodiscard]] bool server_source_open(struct server_target *target, struct text *error);
void server_source_close(struct server_target *target);

/* Refuses a large database, unless the order has --keep-copy. */
[[nodiscard]] bool server_source_admit_size(const struct server_source *source, const struct server_order *order,
                                            struct text *error);
/* Whether this line of MySQL's SHOW GRANTS gives the right TRIGGER on all tables of the database. */
bool server_source_grants_triggers(const char *line, const char *database);

#endif

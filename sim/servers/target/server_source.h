/* server_source.h - the database that --existing-tables copies. ccsim only reads it, with the product's dump program.
 *
 * The dump goes into files without a name, which end with ccsim. So the source is read once, however slow the loading
 * is, and all runs start from the same rows. server_copy.h loads the files. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_SOURCE_H
#define CCSIM_SERVERS_TARGET_SERVER_SOURCE_H

#include <stdio.h>

#include "sim/servers/target/server_target.h"

/* In the order of loading. Triggers belong to the last part, so loading the rows fires none. */
enum server_source_part { SERVER_SOURCE_TABLES, SERVER_SOURCE_ROWS, SERVER_SOURCE_REST, SERVER_SOURCE_PARTS };

/* It is in shared memory, because each run has its own process. A run changes only `is_unused`. */
struct server_source {
    struct text name;
    struct text creation; /* the clauses of CREATE DATABASE that give the scratch its encoding and collation */
    struct text settings; /* PostgreSQL: the SQL that gives the scratch its settings, such as search_path */
    struct text sizes;    /* PostgreSQL: a JSON object with the bytes of each table */
    long size_mb;
    FILE *parts[SERVER_SOURCE_PARTS]; /* NULL once the template has replaced them */
    bool is_copied;
    bool has_template; /* server_template.h keeps the first copy */
    bool is_unused;    /* no run has started from the present scratch */
};

/* Sets target->source if the order asks for a copy. It refuses a large database. */
bool server_source_open(struct server_target *target, struct text *error);
/* SQLite has no dump, and writes straight into the scratch. */
bool server_source_dump(const struct server_target *target, struct text *error);
void server_source_discard_dump(struct server_source *source);
void server_source_close(struct server_target *target);

#endif

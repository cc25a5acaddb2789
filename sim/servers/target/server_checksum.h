/* server_checksum.h - finds out what a run has changed in the scratch.
 *
 * Only the stored data decides that, and never the text of the SQL, because triggers and cascades write too. A checksum
 * that cannot be read counts as changed. */
#ifndef CCSIM_SERVERS_TARGET_SERVER_CHECKSUM_H
#define CCSIM_SERVERS_TARGET_SERVER_CHECKSUM_H

#include "sim/servers/target/server_target.h"

struct server_checksum {
    char *table;                 /* a table of MySQL in backquotes, which can be reloaded alone; otherwise NULL */
    struct server_names queries; /* their answers make the value */
    uint64_t value;
};

struct server_checksums {
    struct server_checksum *items;
    size_t count, capacity;
};

/* Both need a scratch without clients. After a failure, the list is empty. */
struct server_checksums server_checksums_take(const struct server_target *target);
/* Adds the changed tables to the list. Returns false if anything else may have changed. */
[[nodiscard]] bool server_checksums_compare(const struct server_checksums *checksums,
                                            const struct server_target *target, struct server_names *changed_tables);
void server_checksums_free(struct server_checksums *checksums);

#endif

/* server_fence.h - refuses the statements that plainly leave the scratch database, such as the head of a dump.
 *
 * No flag lifts these refusals. They are not complete: server_doubt.h finds all else that may leave the scratch. */
#ifndef CCSIM_SERVERS_GUARD_SERVER_FENCE_H
#define CCSIM_SERVERS_GUARD_SERVER_FENCE_H

#include "sim/servers/guard/server_words.h"
#include "sim/servers/target/server_target.h"
#include "sim/sql/read/sql_script.h"

/* What a statement of the set-up is. */
enum server_kind {
    SERVER_ORDINARY,
    SERVER_SETTING, /* it changes only its connection, and the clients inherit that */
    SERVER_BLANK    /* nothing is left to send */
};
enum server_kind server_fence_kind(const struct sql_statement *statement, enum sql_dialect dialect);

/* Whether this statement of the set-up is left out because of --existing-tables. */
bool server_fence_skips(const struct server_target *target, const struct sql_statement *statement);
/* The statements that may reach the server. The list lives in the script's arena. */
struct sql_statements server_fence_sent(const struct server_target *target, struct sql_script *script);
/* Refuses the first statement that would leave the scratch. Call server_dump_adapt first. */
void server_fence_check(const struct server_target *target, struct sql_script *script, struct sql_mistake *mistake);
void server_fence_check_statement(const struct server_target *target, const struct sql_statement *statement,
                                  struct sql_mistake *mistake);

/* Whether the word at this position is the name of another schema, or of another database of MySQL. */
bool server_fence_is_other(const struct server_target *target, const struct server_words *words, size_t at);
/* Whether `name.` at this position must be a schema or a database. Otherwise it may be a table or an alias. */
bool server_fence_is_qualifier(const struct server_words *words, size_t at);

#endif

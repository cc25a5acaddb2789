/* live_fence.h - refuses the statements that plainly leave the scratch database, such as the head of a dump.
 *
 * No flag lifts these refusals. They are not complete: live_doubt.h finds all else that may leave the scratch. */
#ifndef CCSIM_SERVERS_GUARD_LIVE_FENCE_H
#define CCSIM_SERVERS_GUARD_LIVE_FENCE_H

#include "sim/servers/guard/live_words.h"
#include "sim/servers/target/live_target.h"
#include "sim/sql/read/sql_script.h"

/* What a statement of the set-up is. */
enum live_kind {
    LIVE_ORDINARY,
    LIVE_SETTING, /* it changes only its connection, and the clients inherit that */
    LIVE_BLANK    /* nothing is left to send */
};
enum live_kind live_fence_kind(const struct sql_statement *statement, enum sql_dialect dialect);

/* Whether this statement of the set-up is left out because of --existing-tables. */
bool live_fence_skips(const struct live_target *target, const struct sql_statement *statement);
/* The statements that may reach the server. The list lives in the script's arena. */
struct sql_statements live_fence_sent(const struct live_target *target, struct sql_script *script);
/* Refuses the first statement that would leave the scratch. Call live_dump_adapt first. */
void live_fence_check(const struct live_target *target, struct sql_script *script, struct sql_mistake *mistake);

/* Whether the word at this position is the name of another schema, or of another database of MySQL. */
bool live_fence_is_other(const struct live_target *target, const struct live_words *words, size_t at);
/* Whether `name.` at this position must be a schema or a database. Otherwise it may be a table or an alias. */
bool live_fence_is_qualifier(const struct live_words *words, size_t at);

#endif

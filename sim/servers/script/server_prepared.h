/* server_prepared.h - turns the statements of a script into prepared statements of PostgreSQL.
 *
 * Each variable becomes a parameter with the type that its literal would have, so `:a * :b` means the same in both
 * protocols. A repeated variable has one number, which `GROUP BY x / :a` needs. A statement is sent as text if a
 * variable stands where no parameter can, as in 'key :x', or if the server has refused to prepare it. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_PREPARED_H
#define CCSIM_SERVERS_SCRIPT_SERVER_PREPARED_H

#include <stdatomic.h>

#include "sim/servers/script/server_client.h"

/* All drivers of a run share these facts about a statement. */
struct server_prepared_use {
    atomic_bool is_sent, needs_text;
};

struct server_prepared_statement {
    struct text sql;                              /* with $1, $2 and so on */
    VECTOR(const struct sql_splice *) parameters; /* the first use of each one's variable */
};

/* Both arrays have an item for each of the script's steps. */
struct server_prepared {
    const struct sql_script *script;
    struct server_prepared_statement *statements;
    struct server_prepared_use *uses;
};

void server_prepared_open(struct server_prepared *prepared, const struct sql_script *script);
void server_prepared_free(struct server_prepared *prepared);
/* Fills `call` with the step and the session's values. Returns false if server_client_start must handle the step. */
bool server_prepared_bind(const struct server_prepared *prepared, size_t step, const struct sql_session *session,
                          struct server_call *call);

#endif

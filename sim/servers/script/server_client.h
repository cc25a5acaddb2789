/* server_client.h - the client's side of a script. A session of the model without tables runs \set, \if and \sleep, so
 * they mean the same, and draw the same numbers, as in a simulation. */
#ifndef CCSIM_SERVERS_SCRIPT_SERVER_CLIENT_H
#define CCSIM_SERVERS_SCRIPT_SERVER_CLIENT_H

#include "sim/servers/driver/server_link.h"
#include "sim/sql/session/sql_session.h"

enum server_yield {
    SERVER_DONE,
    SERVER_SKIPPED,
    SERVER_SLEEPS, /* the caller waits for session->sleep_ns */
    SERVER_SENDS,  /* send `sql`, and pass the answer to server_client_store, also an error */
    /* \retry: send ROLLBACK if a transaction is open. Under load, call sql_bookmark_rewind, and then restart as after a
     * conflict, with REASON_VALIDATION. In a play, show session->result.warning; the further statements are skipped. */
    SERVER_RETRIES
};

/* Runs a command of the client, or puts the text for `link` into `sql`. A command that fails is a mistake in the
 * set-up and with server->is_timed. In a play, session->result has its error. A command and a skipped statement
 * need neither `link` nor `sql`. */
enum server_yield server_client_start(struct sql_session *session, const struct sql_statement *statement,
                                      const struct server_link *link, struct text *sql);
/* Sets ROW_COUNT and the variables of \gset from the answer. A wrong number of rows for \gset turns the answer into an error. */
void server_client_store(struct sql_session *session, const struct sql_statement *statement,
                         struct server_answer *answer);
/* Adds the text of a value that is not NULL, without quotes. */
void server_client_add_plain(const struct sql_values *values, int64_t value, struct text *out);
/* The value of a cell, which may be NULL. A number that the interpreter cannot hold, such as NaN, stays a text. */
int64_t server_client_value(struct sql_values *values, const char *cell, bool is_number);

#endif

/* server_error.h - what a server's error means for the transaction. */
#ifndef CCSIM_SERVERS_DRIVER_SERVER_ERROR_H
#define CCSIM_SERVERS_DRIVER_SERVER_ERROR_H

#include "sim/core/store/reason.h"

enum server_verdict {
    SERVER_CONFLICT, /* the transaction is repeated */
    SERVER_REFUSAL,  /* a constraint or a trigger has refused the change, so the transaction is not repeated */
    SERVER_MISTAKE   /* the run stops, because the error would hide in the count of rollbacks */
};
/* Sets *reason to that of a conflict, or else to REASON_NONE. `source` is that of struct server_answer, or NULL. */
enum server_verdict server_error_judge(const char *code, const char *message, const char *source, enum reason *reason);
/* Whether the server lacks disk space or memory, or cannot write. Such an error says nothing about the SQL, so it is
 * never an abort, a step's result or a finding. */
bool server_error_is_shortage(const char *code, const char *message);
/* libpq's message on a failed connection has an entry for each address that it has tried, such as ::1 and 127.0.0.1 for
 * localhost. Returns the first entry for an address at which a server listens, or else the whole message. */
const char *server_error_find_cause(const char *message);

#endif

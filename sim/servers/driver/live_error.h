/* live_error.h - what a server's error means for the transaction. */
#ifndef CCSIM_SERVERS_DRIVER_LIVE_ERROR_H
#define CCSIM_SERVERS_DRIVER_LIVE_ERROR_H

#include <stdbool.h>

#include "sim/core/store/reason.h"

enum live_verdict {
    LIVE_CONFLICT, /* the transaction is repeated */
    LIVE_REFUSAL,  /* a constraint or a trigger has refused the change, so the transaction is not repeated */
    LIVE_MISTAKE   /* the run stops, because the error would hide in the count of rollbacks */
};
/* Sets *reason to that of a conflict, or else to REASON_NONE. */
enum live_verdict live_error_judge(const char *code, const char *message, enum reason *reason);
/* Whether the server lacks disk space or memory, or cannot write. Such an error says nothing about the SQL, so it is
 * never an abort, a step's result or a finding. */
bool live_error_is_shortage(const char *code, const char *message);

#endif

/* run_on.h - `ccsim run --on`: opens the servers, calibrates, and measures. */
#ifndef CCSIM_CLI_COMMANDS_RUN_ON_H
#define CCSIM_CLI_COMMANDS_RUN_ON_H

#include "sim/servers/measure/server_experiment.h"

enum { RUN_ON_CALIBRATE_UNSET = -1 };

struct run_on_request {
    struct server_request measurement; /* without its targets */
    struct server_order order;
    const char *second; /* the server of --against, or NULL */
    int64_t calibrate_seconds;
};

/* Returns the exit code. */
enum exit_code run_on(const struct experiment *experiment, struct run_on_request request);

#endif

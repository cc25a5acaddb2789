/* play_on.h - `ccsim play --on`: plays files of SQL on a real server, and compares each with the prediction. */
#ifndef CCSIM_CLI_COMMANDS_PLAY_ON_H
#define CCSIM_CLI_COMMANDS_PLAY_ON_H

#include "sim/cli/play/play_request.h"

/* Plays all arguments on one target. Returns the exit code. */
int play_on(struct play_request *request);

#endif

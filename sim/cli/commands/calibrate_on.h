/* calibrate_on.h - ccsim calibrate FILE.sql --on TARGET. */
#ifndef CCSIM_CLI_COMMANDS_CALIBRATE_ON_H
#define CCSIM_CLI_COMMANDS_CALIBRATE_ON_H

#include "sim/capacity/calibration/pgbench/calibration.h"
#include "sim/servers/target/server_target.h"

/* Takes the files, variables and level from `calibration`, and sets its sentence, notes and margin. `config` receives
 * the text for the file `output`, which is NULL for standard output. */
enum exit_code calibrate_on(struct calibration *calibration, struct server_order order, int seconds, const char *output,
                            struct text *config);

#endif

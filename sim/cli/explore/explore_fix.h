/* explore_fix.h - `--fix`: searches each cure within the command's time limit. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_FIX_H
#define CCSIM_CLI_EXPLORE_EXPLORE_FIX_H

#include "sim/cli/explore/explore_arguments.h"
#include "sim/cli/explore/explore_runner.h"
#include "sim/explore/costs/explore_config.h"
#include "sim/explore/show/explore_show.h"

/* Loads the costs with which the cures of `input` are timed. Returns false after it has reported a mistake. */
bool explore_fix_load_costs(const struct explore_arguments *arguments, const struct explore_input *input,
                            struct explore_config *config);
/* Tries the cures of an unsafe result, and times the safe ones. Free `cures` afterwards. */
void explore_fix(const struct explore_arguments *arguments, struct explore_runner *runner,
                 const struct explore_result *result, const struct explore_config *config, struct explore_cures *cures);

#endif

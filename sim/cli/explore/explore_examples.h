/* explore_examples.h - explains the examples of findings with `play`, and saves them as files for `play`. */
#ifndef CCSIM_CLI_EXPLORE_EXPLORE_EXAMPLES_H
#define CCSIM_CLI_EXPLORE_EXPLORE_EXAMPLES_H

#include "sim/cli/explore/explore_arguments.h"
#include "sim/explore/cure/explore_cure.h"
#include "sim/explore/show/explore_show.h"

/* Both functions return an exit code. */

/* Prints the examples that --example selects. */
int explore_examples_print(const struct explore_arguments *arguments, const struct explore_result *result);
/* Writes the examples and the safe cures into the folder of --save. Adds a line for each file to `example_commands` or
 * `cure_commands`, with the command that runs it. If a file of another origin is in the way, nothing is written. */
int explore_examples_save(const struct explore_arguments *arguments, const struct explore_result *result,
                          const struct explore_cures *cures, struct text *example_commands, struct text *cure_commands);

#endif

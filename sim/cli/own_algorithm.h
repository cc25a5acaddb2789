/* own_algorithm.h - `-a mine.c` compiles the user's file, and registers its algorithm.
 *
 * The file is compiled at each start, against the headers of this release. So there is no binary interface to keep.
 *
 * Invariant: only the command line can name a file. Only cli_parse calls own_algorithm_take, so a config, a lesson or a
 * results folder never makes ccsim compile or load code. */
#ifndef CCSIM_CLI_OWN_ALGORITHM_H
#define CCSIM_CLI_OWN_ALGORITHM_H

#include "sim/cli/cli.h"

bool own_algorithm_is_file(const char *word);

/* If the flag lists algorithms, loads each file in the list, and returns the flag's value with names in their place.
 * Returns NULL if the flag names no file. Exits if a file has a mistake. */
char *own_algorithm_take(const char *command, const struct cli_flag *flag);

/* Returns a KEY=VALUE setting for a printed command: in a list of algorithms, files replace their algorithms' names. */
const char *own_algorithm_with_files(const char *setting);

/* Whether a new algorithm may have this name. Otherwise adds the reason to `error`. */
bool own_algorithm_check_name(const char *name, struct text *error);

#endif

/* unknown_flag.h - says what a flag may be if the command's table lacks it: a key, a misspelling, or a flag of another
 * command or program. */
#ifndef CCSIM_CLI_UNKNOWN_FLAG_H
#define CCSIM_CLI_UNKNOWN_FLAG_H

#include "sim/cli/cli.h"

/* Returns an option of any section, workload or algorithm that the short or full key can mean, or NULL. It is a yes/no
 * option only if all such options are. */
const struct option *unknown_flag_option(const char *key);

/* Returns the end of the message about a flag such as `--quite` or `-t`, or NULL if there is no advice. */
const char *unknown_flag_hint(const struct argp *argp, const char *flag);

/* Ends the program with a usage error. */
[[noreturn]] void unknown_flag_refuse(const struct argp *argp, const char *command, const char *flag);

#endif

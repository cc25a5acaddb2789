/* help_entry.h - what `ccsim help WORD` prints: the manual's entries, the flags and the shipped experiment of that
 * name. */
#ifndef CCSIM_CLI_COMMANDS_HELP_ENTRY_H
#define CCSIM_CLI_COMMANDS_HELP_ENTRY_H

#include "sim/core/base/text/text.h"

/* Fills the empty `out`. The word may be written as a flag: --clients, --pool=8 or -c. Returns false if nothing has
 * that name. */
bool help_entry_add(const char *word, struct text *out);

#endif

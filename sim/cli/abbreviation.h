/* abbreviation.h - the abbreviations of long flags that the versions 0.1.0 to 0.4.0 accepted, such as `run --dry`.
 *
 * Scripts may use them, so each keeps its meaning. Later flags and keys match only in full, and only if the word is no
 * such abbreviation. So a new flag cannot change what a working command line means. `command` is "ccsim COMMAND". */
#ifndef CCSIM_CLI_ABBREVIATION_H
#define CCSIM_CLI_ABBREVIATION_H

#include "sim/core/base/text/text.h"

/* Returns the name of the flag that the word abbreviates, or else the word. */
const char *abbreviation_expand(const char *command, const char *word);

/* Fills the empty `out` with the flags that an ambiguous abbreviation could mean: "--seed or --set". */
void abbreviation_add_choices(const char *command, const char *word, struct text *out);

#endif

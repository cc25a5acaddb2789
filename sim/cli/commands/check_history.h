/* check_history.h - `ccsim check` for a recorded history: runs the certifier on the file. */
#ifndef CCSIM_CLI_COMMANDS_CHECK_HISTORY_H
#define CCSIM_CLI_COMMANDS_CHECK_HISTORY_H

#include "sim/core/base/text/text.h"

/* Whether the text begins with the header of a history file. */
bool check_is_history(const struct text *text);

/* Judges the history and prints the verdict. `required` is an enum certifier_level, or -1 for the level that the
 * algorithm promised. Returns the exit code: 1 if the history breaks that level, or if a required level was not
 * judged. */
int check_history(const char *source, const struct text *text, int required, bool as_json);

#endif

/* skeleton.h - the starting points for a user's algorithm, which `ccsim copy` writes. They are in tests/skeletons. */
#ifndef CCSIM_CLI_SKELETON_H
#define CCSIM_CLI_SKELETON_H

#include "sim/core/base/text/text.h"

#define SKELETON_NAMES "locking, optimistic, snapshots or timestamps"

/* Returns the family that a word such as `locking` or `locking.c` names, or NULL. */
const char *skeleton_find(const char *word);

/* Adds the skeleton's source, with an algorithm that is named after the file `target`. Exits if the name is not valid
 * or the skeleton is missing. */
void skeleton_add(const char *command, const char *family, const char *target, struct text *out);

#endif

/* explore_level.h - the same input at another isolation level. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_LEVEL_H
#define CCSIM_EXPLORE_CURE_EXPLORE_LEVEL_H

#include "sim/explore/search/explore_subject.h"

/* The bit set of the product's levels that are compared with the level of `input`. It is empty if the algorithm is no
 * product, or if the subject was refused or sets a level itself. */
unsigned explore_level_others(const struct explore_input *input, const struct explore_subject *subject);
/* A copy of the input's options in which the option `level` has this value. NULL keeps the level. Free the copy with
 * mem_free. */
void *explore_level_options(const struct explore_input *input, const char *level);

#endif

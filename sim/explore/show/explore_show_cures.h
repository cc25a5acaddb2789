/* explore_show_cures.h - the cures of `explore --fix`, as text and as JSON. */
#ifndef CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_CURES_H
#define CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_CURES_H

#include <jansson.h>

#include "sim/explore/cure/explore_cure.h"

/* Adds the best cure with its change, and then a line for each other safe cure. `costs` is a sentence on the
 * costs behind the speeds. */
void explore_show_cures(const struct explore_cures *cures, const char *costs, size_t width, struct text *out);
/* Sets the fields `cures`, and if they were timed, also `speed` and `costs` (docs/lookup/json.md). */
void explore_show_cures_add_json(const struct explore_cures *cures, const char *costs, json_t *object);

#endif

/* explore_show_cures.h - the cures of `explore --fix`, as text and as JSON. */
#ifndef CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_CURES_H
#define CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_CURES_H

#include <jansson.h>

#include "sim/explore/cure/explore_cure.h"

/* Adds the safe cures with their changes and speeds, and then a line for each other cure. `costs` is a sentence on the
 * costs behind the speeds. */
void explore_show_cures(const struct explore_cures *cures, const char *costs, size_t width, struct text *out);
/* The figures, or the reason why they are missing. */
json_t *explore_show_speed_json(const struct explore_speed *speed);
/* An array with an object for each cure (docs/reference/json.md). */
json_t *explore_show_cures_json(const struct explore_cures *cures);

#endif

/* explore_show_change.h - the lines that a cure changes, for a terminal. */
#ifndef CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_CHANGE_H
#define CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_CHANGE_H

#include "sim/explore/cure/explore_cure.h"

/* Adds " (lines 5 and 8)", or nothing if no line changes. */
void explore_show_change_places(const struct explore_cure_lines *lines, struct text *out);
/* Adds the removed and the added lines, once for sessions with equal code. A long line is cut around its change. */
void explore_show_change(const struct explore_cure_lines *lines, size_t width, struct text *out);

#endif

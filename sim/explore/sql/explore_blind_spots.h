/* explore_blind_spots.h - names the faults that a file may have although the search finds none. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_BLIND_SPOTS_H
#define CCSIM_EXPLORE_SQL_EXPLORE_BLIND_SPOTS_H

#include "sim/sql/play/sql_play.h"

/* Adds clauses to a note. In `play`, the sessions have run one after the other. */
void explore_blind_spots_add(const struct sql_play *play, struct text *out);

#endif

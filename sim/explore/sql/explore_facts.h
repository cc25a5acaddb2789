/* explore_facts.h - the facts of a play of SQL that has ended. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_FACTS_H
#define CCSIM_EXPLORE_SQL_EXPLORE_FACTS_H

#include "sim/explore/search/explore_subject.h"
#include "sim/play/sql/sql_play.h"

/* Reports all facts but EXPLORE_UNSERIAL and EXPLORE_DAMAGE. It sorts the final rows. */
void explore_facts_note(struct explore_walk *walk, struct sql_play *play);
/* Whether the sessions have run one after the other. */
bool explore_facts_is_serial(const struct sql_play *play);

#endif

/* explore_dry_run.h - plays the sessions one after the other before a search. That shows the mistakes of the file, what
 * it may lack, and the ranges of its random variables. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_DRY_RUN_H
#define CCSIM_EXPLORE_SQL_EXPLORE_DRY_RUN_H

#include "sim/explore/search/explore_subject.h"
#include "sim/explore/sql/explore_participants.h"

/* Fills participants->ranges, and the heading and the notes of the subject. */
void explore_dry_run_play(struct explore_participants *participants, const struct sql_play_request *request,
                          struct explore_subject *subject, struct sql_mistake *mistake);

#endif

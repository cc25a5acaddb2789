/* explore_facts.h - the facts of a play of SQL that has ended. */
#ifndef CCSIM_EXPLORE_SQL_EXPLORE_FACTS_H
#define CCSIM_EXPLORE_SQL_EXPLORE_FACTS_H

#include "sim/explore/search/explore_subject.h"
#include "sim/sql/play/sql_play.h"

/* Reports all facts but EXPLORE_UNSERIAL and those that accompany it. It sorts the final rows. */
void explore_facts_note(struct explore_playout *playout, struct sql_play *play);
/* Whether the session answers the failure with ROLLBACK TO in an \if, as the get-or-create of an ORM does. */
bool explore_facts_is_handled(const struct sql_play *play, const struct sql_play_statement *failed);
/* Returns EXPLORE_RETRY_RUN or EXPLORE_RETRY_PASSED, and adds the fact's name. Returns EXPLORE_KINDS for neither. */
enum explore_kind explore_facts_of_retry(const struct sql_play *play, const struct sql_play_statement *record,
                                         struct text *name);
/* Reports these two facts for each \retry of the play. */
void explore_facts_note_retries(struct explore_playout *playout, const struct sql_play *play);
/* Whether the sessions have run one after the other. */
bool explore_facts_is_serial(const struct sql_play *play);

#endif

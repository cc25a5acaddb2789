/* live_facts.h - what the play of a server shows, in the terms of a search. */
#ifndef CCSIM_SERVERS_EXPLORE_LIVE_FACTS_H
#define CCSIM_SERVERS_EXPLORE_LIVE_FACTS_H

#include "sim/explore/search/explore.h"
#include "sim/servers/play/live_play.h"

struct live_fact {
    enum explore_kind kind;
    const char *name;
    const struct sql_play_statement *step; /* the first step that shows the fact */
};
struct live_facts {
    SQL_LIST(struct live_fact);
};

/* Returns each fact of the play once. The list is allocated in the play's arena. */
struct live_facts live_facts_of(struct sql_play *play);
bool live_facts_have(const struct live_facts *facts, enum explore_kind kind, const char *name);
bool live_facts_have_fault(const struct live_facts *facts);
/* Whether the fact is a syntax error. With `counts_names`, an unknown table, column or function counts too. */
bool live_facts_is_typo(const struct live_fact *fact, bool counts_names);
/* Adds a file with which `play --on` repeats the play. */
void live_facts_add_example(const struct sql_play *play, struct text *out);
/* Whether the model gives the play's results and final rows for its example. It removes the dropped steps of the play. */
bool live_facts_are_predicted(struct sql_play *play, const struct explore_input *input, const struct text *example);

#endif

/* server_facts.h - what the play of a server shows, in the terms of a search. */
#ifndef CCSIM_SERVERS_EXPLORE_SERVER_FACTS_H
#define CCSIM_SERVERS_EXPLORE_SERVER_FACTS_H

#include "sim/explore/search/explore.h"
#include "sim/servers/play/server_play.h"

struct server_fact {
    enum explore_kind kind;
    const char *name;
    const struct sql_play_statement *step; /* the first step that shows the fact */
};
struct server_facts {
    SQL_LIST(struct server_fact);
};

/* Returns each fact of the play once. The list is allocated in the play's arena. */
struct server_facts server_facts_of(struct sql_play *play);
bool server_facts_have(const struct server_facts *facts, enum explore_kind kind, const char *name);
bool server_facts_have_fault(const struct server_facts *facts);
/* Whether the fact is a syntax error. With `counts_names`, an unknown table, column or function counts too. */
bool server_facts_is_typo(const struct server_fact *fact, bool counts_names);
/* Adds a file with which `play --on` repeats the play. */
void server_facts_add_example(const struct sql_play *play, struct text *out);
/* Whether the model gives the play's results and final rows for its example. It removes the dropped steps of the play. */
bool server_facts_are_predicted(struct sql_play *play, const struct explore_input *input, const struct text *example);

#endif

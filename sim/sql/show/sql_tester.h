/* sql_tester.h - plays the permutations of a spec, and prints them as PostgreSQL's isolation tester does. */
#ifndef CCSIM_SQL_SHOW_SQL_TESTER_H
#define CCSIM_SQL_SHOW_SQL_TESTER_H

#include "sim/sql/play/sql_play.h"

enum { SQL_TESTER_PERMUTATIONS_MAX = 20000 };

/* One permutation. The steps of its play are the sessions' set-ups, the permutation, and the sessions' teardowns. */
struct sql_tester_run {
    const struct sql_permutation *permutation;
    struct sql_play play;
    size_t first; /* the step of the play that is the first of the permutation */
};

/* If the spec has no permutation, gives it all orders of its steps. Returns false after a mistake. */
bool sql_tester_complete(struct sql_script *script, struct sql_mistake *mistake);
/* `request` has no steps. Returns false after a mistake. Free run->play in either case. */
bool sql_tester_play(struct sql_tester_run *run, struct sql_play_request request, struct sql_mistake *mistake);

/* Adds the names of the permutation's steps, each after a blank. */
void sql_tester_add_names(const struct sql_tester_run *run, struct text *out);
/* Adds one line with the waits, the errors and the verdict. */
void sql_tester_add_summary(const struct sql_tester_run *run, struct text *out);

/* The tester's own output. These functions return false after a mistake: what the tester would print depends on its
 * timing, or it would hang. */
bool sql_tester_add_start(const struct sql_script *script, struct text *out, struct sql_mistake *mistake);
bool sql_tester_add_run(const struct sql_tester_run *run, struct text *out, struct sql_mistake *mistake);
/* Adds a line with the notes that hold for all orders of the spec, if there are any. */
void sql_tester_add_note(const struct sql_tester_run *run, struct text *out);

#endif

/* play_sessions.h - `ccsim play` for a file of SQL sessions, or a spec of PostgreSQL's isolation tester. */
#ifndef CCSIM_CLI_PLAY_PLAY_SESSIONS_H
#define CCSIM_CLI_PLAY_PLAY_SESSIONS_H

#include "sim/cli/play/play_request.h"
#include "sim/sql/show/sql_show.h"

/* Plays the request's current source, whose text is `input`. Returns the exit code. */
int play_sessions(struct play_request *request, const struct text *input);
/* Prints `before` and `words` as one wrapped line that is safe for a terminal, and frees `words`. */
void play_sessions_flush_line(FILE *stream, struct text *words, const char *before);
/* Names the current source, if there are several. */
void play_sessions_print_title(const struct play_request *request);
/* Prints a play in the form that the flags select. `permutation` has the names of a spec's steps. It and `remarks` may
 * be NULL. */
void play_sessions_print(struct play_request *request, const struct sql_play *play, const char *permutation,
                         const struct sql_remarks *remarks);
/* Adds "FILE:LINE:COLUMN: message" for the current source. */
void play_sessions_add_mistake(const struct play_request *request, const struct sql_mistake *mistake, struct text *out);
/* Prints the mistake on stderr, and with --json also as the source's line. */
void play_sessions_report(const struct play_request *request, const struct cc_ops *algorithm,
                          const struct sql_mistake *mistake);
/* As sql_refusals_add, for the request's text `input`. */
void play_sessions_add_refusals(const struct play_request *request, const struct cc_ops *algorithm, const void *options,
                                const struct text *input, const struct sql_mistake *first, struct text *lines,
                                struct text *last);
/* Prints both texts to stderr, and frees `last`. */
void play_sessions_print_refusals(const struct text *lines, struct text *last);

#endif

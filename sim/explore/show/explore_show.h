/* explore_show.h - the answers of searches as text and as JSON (docs/reference/explore.md).
 *
 * Findings are numbered from 1, the worst first. Nothing here depends on how the playouts were shared among processes. */
#ifndef CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_H
#define CCSIM_EXPLORE_SHOW_EXPLORE_SHOW_H

#include <jansson.h>

#include "sim/explore/show/explore_story.h"

/* A search under one algorithm at one level. */
struct explore_result {
    const char *label; /* the name of the result's line in a table: its level or its algorithm */
    struct explore_input input;
    struct explore_request request;
    struct explore_subject *subject;
    struct explore_answer answer;
};

static inline bool explore_show_is_refused(const struct explore_result *result) {
    return result->subject->mistake.length > 0;
}
/* The number of findings that are shown. The warnings count too, and come last. Each has an example. */
size_t explore_show_count(const struct explore_answer *answer);
const struct explore_finding *explore_show_at(const struct explore_answer *answer, size_t index);
/* One word for each listed kind, such as "deadlock". */
const char *explore_show_kind(enum explore_kind kind);
/* The product's name for the level of a transaction that asks for none, or NULL if the algorithm takes no level. */
const char *explore_show_level(const struct explore_input *input);

/* Adds an error code with its meaning: "a duplicate key (23505)". */
void explore_show_error(const char *code, struct text *out);
/* Adds a phrase such as `18 of 20 orders break "a doctor is on call"`. */
void explore_show_finding(const struct explore_answer *answer, const struct explore_finding *finding, struct text *out);
/* Adds the whole answer as one phrase, such as "safe in all 20 orders". */
void explore_show_verdict(const struct explore_result *result, struct text *out);
/* Adds the assumptions behind the answer, and what a file without findings may lack. `out` must be empty. */
void explore_show_note(const struct explore_result *result, struct text *out);
/* Adds the cure for a queue behind DDL, if the answer has such a queue. */
void explore_show_advice(const struct explore_result *result, struct text *out);
/* Adds a line with the label and the verdict of each result. */
void explore_show_table(const struct explore_result *const *results, size_t count, size_t width, struct text *out);
/* Adds the sessions, values and variants that were searched. `out` must be empty. */
void explore_show_bounds(const struct explore_result *result, struct text *out);
/* The first unsafe finding, or else the first warning or queue, or else the first retry. It may be NULL. */
const struct explore_finding *explore_show_worst(const struct explore_answer *answer);
/* Adds the reason of the story, and what else the reader must know to repeat the finding. */
void explore_show_why(const struct explore_finding *finding, const struct explore_story *story, struct text *out);
/* If the finding harms only the results of queries, returns the sentences that say so. Otherwise returns NULL. */
const char *explore_show_harm(const struct explore_result *result, const struct explore_finding *finding);
/* Continues "safe in all orders" with the calls of the random load, if there were any. */
void explore_show_load(const struct explore_answer *answer, struct text *out);
/* Adds the verdict and a line for each further finding. If `tells` is set, it also shows the example of the worst
 * finding. */
void explore_show_lead(const struct explore_result *result, bool tells, size_t width, struct text *out);
/* Adds a line each for the advice, the bounds and the note, if they are not empty. */
void explore_show_limits(const struct explore_result *result, size_t width, struct text *out);

json_t *explore_show_json(const struct explore_result *result);

#endif

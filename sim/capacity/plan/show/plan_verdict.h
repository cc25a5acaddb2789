/* plan_verdict.h - the answer of a real server, in words. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_VERDICT_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_VERDICT_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/capacity/plan/show/plan_phrase.h"

/* "met", "missed", "overload" or "too short", for the run on the server with this index. */
const char *plan_verdict_of(const struct plan *plan, size_t number);
/* Whether the metric is a time of an overloaded run, which reflects only the run's length. */
bool plan_verdict_hides_metric(const struct plan *plan, size_t number, size_t metric);

void plan_word_verdict(const struct plan *plan, struct plan_words *words);

#endif

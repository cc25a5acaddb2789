/* plan_notes.h - the notes of a plan (note.h). Its text, JSON, page and slide all show this list. */
#ifndef CCSIM_CAPACITY_PLAN_SHOW_PLAN_NOTES_H
#define CCSIM_CAPACITY_PLAN_SHOW_PLAN_NOTES_H

#include "sim/capacity/plan/answer/plan.h"
#include "sim/experiments/results/note.h"

/* Appends a warning about the whole plan, and returns its empty sentence. */
struct text *plan_notes_warn(struct notes *notes, const char *kind);

/* Adds the notes of a simulated plan. */
void plan_notes_add_simulated(const struct plan *plan, struct notes *notes);
/* A plan on a server shares these: broken invariants, undone work, grown tables, and what the totals of a run hide. */
void plan_notes_add_faults(const struct plan *plan, struct notes *notes);
/* Names the types that miss an objective of the whole load. The plan must have a result. */
void plan_notes_add_slow_types(const struct plan *plan, struct notes *notes);
void plan_notes_add_rollbacks(const struct probe_outcome *check, struct notes *notes);
void plan_notes_word_untested(const char *type, struct text *out);
/* Writes the warning that a type hardly ran. plan_rare_type must name one. */
void plan_notes_word_rare_type(const struct plan *plan, size_t point_number, struct text *out);

/* Whether the answer lies outside the range in which the costs were measured. */
bool plan_is_unmeasured(const struct plan *plan, const struct answer *answer);

#endif

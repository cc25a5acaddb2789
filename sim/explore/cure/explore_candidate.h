/* explore_candidate.h - the changes that may become cures. Each function proposes the *candidates* of one kind that fit the file,
 * the smallest first. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_CANDIDATE_H
#define CCSIM_EXPLORE_CURE_EXPLORE_CANDIDATE_H

#include "sim/explore/cure/explore_edit.h"
#include "sim/explore/cure/explore_level.h"
#include "sim/explore/cure/explore_outline.h"

struct explore_candidate {
    unsigned kinds; /* bit set of enum explore_cure_kind */
    const char *title;
    const char *advice; /* a sentence, or NULL */
    struct explore_edits edits;
    struct explore_level_flags flags; /* for a new default level */
    bool is_speculative;              /* it is reported only if it is safe, and it is not combined with others */
};
struct explore_candidates {
    SQL_LIST(struct explore_candidate);
};

/* Adds the candidate unless it changes nothing, or an earlier one makes the same change. */
void explore_candidates_add(struct explore_draft *draft, struct explore_candidates *candidates,
                            struct explore_candidate candidate);

void explore_candidate_immediate(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_claims(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_writes(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_upserts(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_reads(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_indexes(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_order(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_moves(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_prelock(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_parents(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_wider_indexes(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_advisory_groups(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_advisory_tables(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_primary(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_tables(struct explore_draft *draft, struct explore_candidates *out);
/* These two take the draft of a schedule, which has only `input`, `bytes` and the arena. */
void explore_candidate_schedule(struct explore_draft *draft, struct explore_candidates *out);
void explore_candidate_levels(struct explore_draft *draft, struct explore_candidates *out);

/* The weakest locking clause that covers what the session does to the table from this block on. */
const char *explore_candidate_lock_clause(struct explore_draft *draft, const struct explore_block *block,
                                          const struct sql_relation *relation);
/* A SELECT that locks rows of the table in that way. */
const char *explore_candidate_lock_select(struct explore_draft *draft, const struct explore_block *block,
                                          const struct sql_relation *relation, const char *columns, const char *where);
/* A short name that needs no quotes. */
const char *explore_candidate_plain_name(struct explore_draft *draft, const char *words, size_t bytes_max);
/* Adds the sentence to the advice, unless it is there. */
void explore_candidate_advise(struct explore_draft *draft, struct explore_candidate *candidate, const char *sentence);
/* Like explore_tokens_on_row, for the value of an assignment of `write`. */
const char *explore_candidate_value_on_row(struct explore_draft *draft, const struct explore_statement *read,
                                           const struct explore_statement *write, const struct explore_term *set,
                                           const char *prefix);
/* Removes the statement unless the edited session uses one of its variables. */
void explore_candidate_drop_unused(struct explore_draft *draft, const struct explore_statement *statement,
                                   struct explore_edits *edits);
/* Removes the reads and assignments whose variables lose their last use by the edits. */
void explore_candidate_drop_reads(struct explore_draft *draft, struct explore_edits *edits);

#endif

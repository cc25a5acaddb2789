/* explore_remedy.h - the candidates for cures. Each function proposes the *remedies* of one kind that fit the file,
 * the smallest first. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_REMEDY_H
#define CCSIM_EXPLORE_CURE_EXPLORE_REMEDY_H

#include "sim/core/store/level.h"
#include "sim/explore/cure/explore_edit.h"
#include "sim/explore/cure/explore_outline.h"

struct explore_remedy {
    unsigned kinds; /* bit set of enum explore_cure_kind */
    const char *title;
    const char *advice; /* a sentence, or NULL */
    struct explore_edits edits;
    const char *option; /* the new value of the option `level`, or NULL */
    bool is_long_shot;  /* it is reported only if it is safe, and it is not combined with others */
};
struct explore_remedies {
    SQL_LIST(struct explore_remedy);
};

/* Adds the remedy unless it changes nothing, or an earlier one makes the same change. */
void explore_remedies_add(struct explore_draft *draft, struct explore_remedies *remedies, struct explore_remedy remedy);

void explore_remedy_immediate(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_claims(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_writes(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_upserts(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_reads(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_indexes(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_order(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_moves(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_prelock(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_parents(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_wider_indexes(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_advisory_groups(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_advisory_tables(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_primary(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_tables(struct explore_draft *draft, struct explore_remedies *out);
/* These two take the draft of a schedule, which has only `input`, `bytes` and the arena. */
void explore_remedy_schedule(struct explore_draft *draft, struct explore_remedies *out);
void explore_remedy_levels(struct explore_draft *draft, struct explore_remedies *out);

/* The weakest locking clause that covers what the session does to the table from this block on. */
const char *explore_remedy_lock_clause(struct explore_draft *draft, const struct explore_block *block,
                                       const struct sql_relation *relation);
/* A SELECT that locks rows of the table in that way. */
const char *explore_remedy_lock_select(struct explore_draft *draft, const struct explore_block *block,
                                       const struct sql_relation *relation, const char *columns, const char *where);
/* A short name that needs no quotes. */
const char *explore_remedy_plain_name(struct explore_draft *draft, const char *words, size_t bytes_max);
/* Adds the sentence to the advice, unless it is there. */
void explore_remedy_advise(struct explore_draft *draft, struct explore_remedy *remedy, const char *sentence);
/* Like explore_tokens_on_row, for the value of an assignment of `write`. */
const char *explore_remedy_value_on_row(struct explore_draft *draft, const struct explore_passage *read,
                                        const struct explore_passage *write, const struct explore_term *set,
                                        const char *prefix);
/* Removes the statement unless the edited session uses one of its variables. */
void explore_remedy_drop_unused(struct explore_draft *draft, const struct explore_passage *passage,
                                struct explore_edits *edits);
/* Removes the reads and assignments whose variables lose their last use by the edits. */
void explore_remedy_drop_reads(struct explore_draft *draft, struct explore_edits *edits);

#endif

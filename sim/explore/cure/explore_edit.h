/* explore_edit.h - changes to the user's file. They keep its layout, its comments and its marks of sessions. */
#ifndef CCSIM_EXPLORE_CURE_EXPLORE_EDIT_H
#define CCSIM_EXPLORE_CURE_EXPLORE_EDIT_H

#include "sim/explore/cure/explore_cure.h"
#include "sim/explore/cure/explore_draft.h"

/* Where an edit goes. New statements at the same statement stand in this order. */
enum explore_spot {
    EXPLORE_SPOT_SETTING,
    EXPLORE_SPOT_BEGIN,
    EXPLORE_SPOT_LOCK,
    EXPLORE_SPOT_BEFORE,
    EXPLORE_SPOT_INSIDE, /* it replaces tokens of the statement */
    EXPLORE_SPOT_REMOVE,
    EXPLORE_SPOT_LEAVE, /* it removes a statement that another edit inserts elsewhere */
    EXPLORE_SPOT_COMMIT,
    EXPLORE_SPOT_BEHIND
};

struct explore_edit {
    const struct explore_statement *statement; /* the statement to edit. NULL for a schedule in the short notation */
    enum explore_spot spot;
    size_t from, to; /* EXPLORE_SPOT_INSIDE: the replaced bytes of the file */
    const char *text;
    const struct explore_statement *moved; /* not NULL: the new statement is this one, with the edits inside it */
};
struct explore_edits {
    SQL_LIST(struct explore_edit);
};

/* These functions add no edit twice. */
void explore_edits_add(struct explore_draft *draft, struct explore_edits *edits, struct explore_edit edit);
void explore_edits_add_all(struct explore_draft *draft, struct explore_edits *edits, const struct explore_edits *more);
void explore_edits_remove(struct explore_draft *draft, struct explore_edits *edits,
                          const struct explore_statement *statement);
void explore_edits_move(struct explore_draft *draft, struct explore_edits *edits,
                        const struct explore_statement *statement, const struct explore_statement *before);
/* Adds a new statement. `text` has no semicolon. */
void explore_edits_insert(struct explore_draft *draft, struct explore_edits *edits,
                          const struct explore_statement *statement, enum explore_spot spot, const char *text);
/* Replaces the tokens from `from` up to, but without, `to`. If there are none, `text` follows the token before. */
void explore_edits_replace(struct explore_draft *draft, struct explore_edits *edits,
                           const struct explore_statement *statement, const struct sql_token *from,
                           const struct sql_token *to, const char *text);
/* If each statement of the block commits by itself, puts them all into one transaction. Otherwise it does nothing. */
void explore_edits_wrap(struct explore_draft *draft, struct explore_edits *edits, const struct explore_block *block);

bool explore_edits_contain(const struct explore_edits *edits, const struct explore_edits *some);
/* Sets cure->source and cure->change. Returns false, and sets nothing, if two edits overlap. */
bool explore_edits_apply(struct explore_draft *draft, const struct explore_edits *edits, struct explore_cure *cure);

#endif

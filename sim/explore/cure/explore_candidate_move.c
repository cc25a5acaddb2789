/* explore_candidate_move.c - changes the order of independent statements in a transaction. */
#include <string.h>

#include "sim/explore/cure/explore_candidate.h"
#include "sim/sql/read/sql_mention.h"

enum { MOVES_MAX = 16 }; /* each single move costs a search */

/* The position of the first table that the statement locks, or -1. */
static int table_rank_of(struct explore_draft *draft, const struct explore_statement *statement) {
    for (int i = 0; draft->relations[i] != NULL; i++) {
        if (explore_statement_use(draft, statement, draft->relations[i]) > EXPLORE_USE_READ) {
            return i;
        }
    }
    return -1;
}

/* Whether the next statement asks for this one's row count or generated key. */
static bool is_asked_about(const struct explore_draft *draft, const struct explore_statement *statement) {
    if (statement + 1 == explore_session_of(draft, statement)->end) {
        return false;
    }
    const struct sql_statement *next = statement[1].parsed;
    return next->contains.row_count || sql_mentions(next->text, draft->dialect, "row_count (|changes (") ||
           sql_mentions_generated_key(next->text, draft->dialect);
}

static bool may_share_rows(struct explore_draft *draft, const struct explore_statement *a,
                           const struct explore_statement *b, const struct sql_relation *relation) {
    bool a_uses = explore_statement_use(draft, a, relation) != EXPLORE_USE_NONE;
    bool b_uses = explore_statement_use(draft, b, relation) != EXPLORE_USE_NONE;
    if (a_uses && b_uses) {
        return a->uses.count + b->uses.count != 2 || explore_outline_compare_keys(draft, a->outline, b->outline) == 0;
    }
    if (a_uses) {
        return explore_statement_cascades(draft, b, relation);
    }
    return b_uses && explore_statement_cascades(draft, a, relation);
}

/* Whether `statement` may run before the earlier statement `other`. */
static bool may_run_before(struct explore_draft *draft, const struct explore_statement *statement,
                           const struct explore_statement *other) {
    enum sql_command command = other->parsed->command;
    bool is_passable = explore_statement_is_work(other) || command == SQL_ASSIGN || command == SQL_SLEEP;
    if (!is_passable || table_rank_of(draft, statement) < 0 || statement->parsed->stores.count > 0) {
        return false;
    }
    if (is_asked_about(draft, statement) || is_asked_about(draft, other) ||
        explore_tokens_depend(draft, statement, statement->tokens, statement->stop, other)) {
        return false;
    }

    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        if (may_share_rows(draft, statement, other, *relation)) {
            return false;
        }
    }
    return true;
}

/* Sorts the block's statements by table and key, with an insertion sort. No statement moves in front of one that it
 * depends on. order[k] is the original position of the statement that now comes k-th. */
static void sort_block(struct explore_draft *draft, const struct explore_block *block, struct explore_edits *edits) {
    size_t count = (size_t)(block->last - block->first) + 1;
    size_t *order = sql_arena_new(&draft->arena, count, sizeof *order);
    bool *is_moved = sql_arena_new(&draft->arena, count, sizeof *is_moved);
    for (size_t i = 0; i < count; i++) {
        const struct explore_statement *statement = block->first + i;
        size_t place = i;
        for (size_t k = i; k-- > 0;) {
            const struct explore_statement *other = block->first + order[k];
            if (!may_run_before(draft, statement, other)) {
                break;
            }
            if (table_rank_of(draft, statement) < table_rank_of(draft, other) ||
                explore_outline_compare_keys(draft, statement->outline, other->outline) < 0) {
                place = k;
            }
        }

        memmove(order + place + 1, order + place, (i - place) * sizeof *order);
        order[place] = i;
        is_moved[i] = place < i;
    }

    /* A moved statement goes before the next one that stays. There always is one, because statements move only
     * towards the front. */
    for (size_t i = 0; i < count; i++) {
        size_t next = i;
        while (is_moved[order[next]]) {
            next++;
        }
        if (next > i) {
            explore_edits_move(draft, edits, block->first + order[i], block->first + order[next]);
        }
    }
}

/* Makes the same move in all sessions with equal code. */
static void propose_move(struct explore_draft *draft, const struct explore_statement *statement,
                         const struct explore_statement *before, struct explore_candidates *out) {
    struct explore_candidate candidate = {.kinds = EXPLORE_CURE_ORDER, .is_speculative = true};
    candidate.title = explore_draft_format(draft, "run the statement on %s earlier",
                                           draft->relations[table_rank_of(draft, statement)]->name);
    const struct explore_session *own = explore_session_of(draft, statement);
    for (size_t i = 0; i < draft->script.sessions.count; i++) {
        const struct explore_statement *first = draft->sessions[i].first;
        if (draft->sessions[i].model == own->model) {
            explore_edits_move(draft, &candidate.edits, first + (statement - own->first),
                               first + (before - own->first));
        }
    }
    explore_candidates_add(draft, out, candidate);
}

/* Moves each statement before each earlier one on another table, until `out` has `count_max` entries. */
static void propose_single_moves(struct explore_draft *draft, const struct explore_block *block, size_t count_max,
                                 struct explore_candidates *out) {
    for (const struct explore_statement *statement = block->first; statement <= block->last; statement++) {
        const struct sql_relation *relation = statement->outline->relation;
        for (const struct explore_statement *at = statement; at > block->first; at--) {
            const struct explore_statement *earlier = at - 1;
            if (out->count >= count_max || !may_run_before(draft, statement, earlier)) {
                break;
            }
            if (relation == NULL || earlier->outline->relation != relation) {
                propose_move(draft, statement, earlier, out);
            }
        }
    }
}

void explore_candidate_moves(struct explore_draft *draft, struct explore_candidates *out) {
    struct explore_candidate sorted = {.kinds = EXPLORE_CURE_ORDER,
                                       .title = "reorder the statements, so that all sessions lock in one order"};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        if (!draft->blocks.items[i].is_autocommit) {
            sort_block(draft, &draft->blocks.items[i], &sorted.edits);
        }
    }
    explore_candidates_add(draft, out, sorted);

    size_t count_max = out->count + MOVES_MAX;
    for (size_t i = draft->blocks.count; i-- > 0;) {
        if (!draft->blocks.items[i].is_autocommit) {
            propose_single_moves(draft, &draft->blocks.items[i], count_max, out);
        }
    }
}

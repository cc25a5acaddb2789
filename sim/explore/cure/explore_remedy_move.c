/* explore_remedy_move.c - changes the order of independent statements in a transaction. */
#include <string.h>

#include "sim/explore/cure/explore_remedy.h"

enum { MOVES_MAX = 16 }; /* each single move costs a search */

/* The position of the first table that the statement locks, or -1. */
static int rank_of(struct explore_draft *draft, const struct explore_passage *passage) {
    for (int i = 0; draft->relations[i] != NULL; i++) {
        if (explore_passage_use(draft, passage, draft->relations[i]) > EXPLORE_USE_READ) {
            return i;
        }
    }
    return -1;
}

/* Whether the next statement asks for this one's row count or generated key. */
static bool is_asked_about(const struct explore_draft *draft, const struct explore_passage *passage) {
    const char *next = passage + 1 < explore_session_of(draft, passage)->end ? passage[1].statement->text : "";
    return strcasestr(next, "row_count") != NULL || strcasestr(next, "last_insert") != NULL;
}

static bool may_share_rows(struct explore_draft *draft, const struct explore_passage *a,
                           const struct explore_passage *b, const struct sql_relation *relation) {
    bool a_uses = explore_passage_use(draft, a, relation) != EXPLORE_USE_NONE;
    bool b_uses = explore_passage_use(draft, b, relation) != EXPLORE_USE_NONE;
    if (a_uses && b_uses) {
        return a->uses.count + b->uses.count != 2 || explore_outline_compare_keys(draft, a->outline, b->outline) == 0;
    }
    if (a_uses) {
        return explore_passage_cascades(draft, b, relation);
    }
    return b_uses && explore_passage_cascades(draft, a, relation);
}

/* Whether `passage` may run before the earlier statement `other`. */
static bool may_pass(struct explore_draft *draft, const struct explore_passage *passage,
                     const struct explore_passage *other) {
    enum sql_command command = other->statement->command;
    bool is_passable = explore_passage_is_work(other) || command == SQL_ASSIGN || command == SQL_SLEEP;
    if (!is_passable || rank_of(draft, passage) < 0 || passage->statement->stores.count > 0) {
        return false;
    }
    if (is_asked_about(draft, passage) || is_asked_about(draft, other) ||
        explore_tokens_depend(draft, passage, passage->tokens, passage->stop, other)) {
        return false;
    }

    for (const struct sql_relation **relation = draft->relations; *relation != NULL; relation++) {
        if (may_share_rows(draft, passage, other, *relation)) {
            return false;
        }
    }
    return true;
}

/* An insertion sort by table and key. A statement stops at the first one that it depends on. */
static void sort_block(struct explore_draft *draft, const struct explore_block *block, struct explore_edits *edits) {
    size_t count = (size_t)(block->last - block->first) + 1;
    size_t *order = sql_arena_new(&draft->arena, count, sizeof *order);
    bool *is_moved = sql_arena_new(&draft->arena, count, sizeof *is_moved);
    for (size_t i = 0; i < count; i++) {
        const struct explore_passage *passage = block->first + i;
        size_t place = i;
        for (size_t k = i; k-- > 0;) {
            const struct explore_passage *other = block->first + order[k];
            if (!may_pass(draft, passage, other)) {
                break;
            }
            if (rank_of(draft, passage) < rank_of(draft, other) ||
                explore_outline_compare_keys(draft, passage->outline, other->outline) < 0) {
                place = k;
            }
        }

        memmove(order + place + 1, order + place, (i - place) * sizeof *order);
        order[place] = i;
        is_moved[i] = place < i;
    }

    /* A moved statement goes before the next one that stays. */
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
static void propose_move(struct explore_draft *draft, const struct explore_passage *passage,
                         const struct explore_passage *before, struct explore_remedies *out) {
    struct explore_remedy remedy = {.kinds = EXPLORE_CURE_ORDER, .is_long_shot = true};
    remedy.title =
        explore_draft_format(draft, "run the statement on %s earlier", draft->relations[rank_of(draft, passage)]->name);
    const struct explore_session *own = explore_session_of(draft, passage);
    for (size_t i = 0; i < draft->script.sessions.count; i++) {
        const struct explore_passage *first = draft->sessions[i].first;
        if (draft->sessions[i].model == own->model) {
            explore_edits_move(draft, &remedy.edits, first + (passage - own->first), first + (before - own->first));
        }
    }
    explore_remedies_add(draft, out, remedy);
}

/* Moves each statement before each earlier one on another table, until `out` has `count_max` entries. */
static void propose_single_moves(struct explore_draft *draft, const struct explore_block *block, size_t count_max,
                                 struct explore_remedies *out) {
    for (const struct explore_passage *passage = block->first; passage <= block->last; passage++) {
        const struct sql_relation *relation = passage->outline->relation;
        for (const struct explore_passage *at = passage; at > block->first; at--) {
            const struct explore_passage *earlier = at - 1;
            if (out->count >= count_max || !may_pass(draft, passage, earlier)) {
                break;
            }
            if (relation == NULL || earlier->outline->relation != relation) {
                propose_move(draft, passage, earlier, out);
            }
        }
    }
}

void explore_remedy_moves(struct explore_draft *draft, struct explore_remedies *out) {
    struct explore_remedy sorted = {.kinds = EXPLORE_CURE_ORDER,
                                    .title = "reorder the statements, so that all sessions lock in one order"};
    for (size_t i = 0; i < draft->blocks.count; i++) {
        if (!draft->blocks.items[i].is_loose) {
            sort_block(draft, &draft->blocks.items[i], &sorted.edits);
        }
    }
    explore_remedies_add(draft, out, sorted);

    size_t count_max = out->count + MOVES_MAX;
    for (size_t i = draft->blocks.count; i-- > 0;) {
        if (!draft->blocks.items[i].is_loose) {
            propose_single_moves(draft, &draft->blocks.items[i], count_max, out);
        }
    }
}

#include "sim/explore/cure/explore_candidate.h"

#include <ctype.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"

void explore_candidates_add(struct explore_draft *draft, struct explore_candidates *candidates,
                            struct explore_candidate candidate) {
    for (size_t i = 0; i < candidates->count; i++) {
        struct explore_candidate *other = &candidates->items[i];
        bool has_same_flags =
            other->flags.algorithm == candidate.flags.algorithm && other->flags.level == candidate.flags.level;
        if (has_same_flags && other->edits.count == candidate.edits.count &&
            explore_edits_contain(&other->edits, &candidate.edits)) {
            if (other->is_speculative && !candidate.is_speculative) {
                *other = candidate;
            }
            return;
        }
    }
    if (candidate.edits.count > 0 || explore_level_changes(candidate.flags)) {
        sql_push(&draft->arena, candidates, candidate);
    }
}

static bool changes_key(const struct explore_outline *outline) {
    if (outline->verb != SQL_UPDATE) {
        return outline->verb == SQL_DELETE;
    }

    for (size_t i = 0; i < outline->relation->indexes.count; i++) {
        const struct sql_index *index = outline->relation->indexes.items[i];
        if (!explore_index_is_key(index)) {
            continue;
        }
        for (size_t k = 0; k < index->declared; k++) {
            if (explore_terms_find(&outline->sets, index->columns.items[k]) != NULL) {
                return true;
            }
        }
    }
    return false;
}

/* PostgreSQL's FOR NO KEY UPDATE does not block the checks of foreign keys. */
const char *explore_candidate_lock_clause(struct explore_draft *draft, const struct explore_block *block,
                                          const struct sql_relation *relation) {
    const struct explore_statement *end = draft->sessions[block->session].end;
    for (const struct explore_statement *statement = block->first; statement < end; statement++) {
        if (statement->outline->relation == relation && changes_key(statement->outline)) {
            return "FOR UPDATE";
        }
    }
    return draft->dialect == SQL_POSTGRES ? "FOR NO KEY UPDATE" : "FOR UPDATE";
}

const char *explore_candidate_lock_select(struct explore_draft *draft, const struct explore_block *block,
                                          const struct sql_relation *relation, const char *columns, const char *where) {
    const char *table = explore_draft_table(draft, relation);
    if (draft->dialect == SQL_SQLSERVER) {
        return explore_draft_format(draft, "SELECT %s FROM %s WITH (UPDLOCK) WHERE %s", columns, table, where);
    }
    return explore_draft_format(draft, "SELECT %s FROM %s WHERE %s %s", columns, table, where,
                                explore_candidate_lock_clause(draft, block, relation));
}

const char *explore_candidate_plain_name(struct explore_draft *draft, const char *words, size_t bytes_max) {
    char *name = sql_arena_string(&draft->arena, words, encoding_prefix_length(words, strlen(words), bytes_max));
    for (char *at = name; *at != '\0';) {
        size_t letter = encoding_letter_length(at, strlen(at));
        if (letter > 0) {
            at += letter;
            continue;
        }

        bool is_inner_digit = at > name && isdigit((unsigned char)*at);
        if (!isalpha((unsigned char)*at) && !is_inner_digit) {
            *at = '_';
        }
        at++;
    }
    return name;
}

void explore_candidate_advise(struct explore_draft *draft, struct explore_candidate *candidate, const char *sentence) {
    if (candidate->advice == NULL || strstr(candidate->advice, sentence) == NULL) {
        candidate->advice = explore_draft_join(draft, candidate->advice, " ", sentence);
    }
}

/* MySQL assigns from left to right, so a later value sees the new value of an earlier column. */
static bool sees_earlier_set(struct explore_draft *draft, const struct explore_outline *write,
                             const struct explore_term *set, const char *value) {
    const struct sql_token *token = sql_tokens_read(&draft->arena, value, (struct sql_place){0}, draft->dialect).items;
    for (; token->kind != SQL_TOKEN_END; token++) {
        if (token->kind != SQL_TOKEN_WORD && token->kind != SQL_TOKEN_NAME) {
            continue;
        }
        int column = sql_column_find(write->relation, sql_token_text(&draft->arena, token, draft->dialect));
        const struct explore_term *other = explore_terms_find(&write->sets, column);
        if (other != NULL && other < set) {
            return true;
        }
    }
    return false;
}

const char *explore_candidate_value_on_row(struct explore_draft *draft, const struct explore_statement *read,
                                           const struct explore_statement *write, const struct explore_term *set,
                                           const char *prefix) {
    const char *value = explore_tokens_on_row(draft, write, set->value, set->to, read, prefix);
    bool is_rewritten = value != NULL && explore_tokens_depend(draft, write, set->value, set->to, read);
    if (is_rewritten && sql_is_innodb(draft->dialect) && sees_earlier_set(draft, write->outline, set, value)) {
        return NULL;
    }
    return value;
}

/* Whether the edits remove the variable from its place, and put it nowhere else in the session. */
static bool is_gone(struct explore_draft *draft, const struct explore_edits *edits,
                    const struct explore_statement *statement, const struct sql_token *token) {
    size_t at = statement->start + (size_t)(token->start - statement->parsed->text);
    const char *name = explore_draft_words(draft, token, token + 1);
    bool is_removed = false;
    for (size_t i = 0; i < edits->count; i++) {
        const struct explore_edit *edit = &edits->items[i];
        bool is_same_session = edit->statement->parsed->session == statement->parsed->session;
        if (is_same_session && strstr(edit->text, name) != NULL) {
            return false;
        }

        if (edit->statement == statement) {
            bool is_replaced = edit->from <= at && at < edit->to;
            is_removed |= is_replaced || edit->spot == EXPLORE_SPOT_REMOVE;
        }
    }
    return is_removed;
}

static bool is_used(struct explore_draft *draft, const struct explore_statement *read,
                    const struct explore_edits *edits) {
    for (const struct explore_statement *statement = read + 1; statement < explore_session_of(draft, read)->end;
         statement++) {
        for (const struct sql_token *token = statement->tokens; token < statement->stop; token++) {
            if (explore_token_origin(draft, statement, token) == read && !is_gone(draft, edits, statement, token)) {
                return true;
            }
        }
    }
    return false;
}

void explore_candidate_drop_unused(struct explore_draft *draft, const struct explore_statement *statement,
                                   struct explore_edits *edits) {
    if (!is_used(draft, statement, edits)) {
        explore_edits_remove(draft, edits, statement);
    }
}

void explore_candidate_drop_reads(struct explore_draft *draft, struct explore_edits *edits) {
    if (edits->count == 0) {
        return;
    }
    for (size_t i = draft->statements.count; i-- > 0;) {
        const struct explore_statement *statement = &draft->statements.items[i];
        if (statement->parsed->stores.count > 0 && !sql_query_changes(statement->parsed->query) &&
            is_used(draft, statement, &(struct explore_edits){0})) {
            explore_candidate_drop_unused(draft, statement, edits);
        }
    }
}

#include "sim/explore/cure/explore_remedy.h"

#include <ctype.h>
#include <string.h>

#include "sim/core/base/text/encoding.h"

void explore_remedies_add(struct explore_draft *draft, struct explore_remedies *remedies,
                          struct explore_remedy remedy) {
    for (size_t i = 0; i < remedies->count; i++) {
        struct explore_remedy *other = &remedies->items[i];
        if (other->option == remedy.option && other->edits.count == remedy.edits.count &&
            explore_edits_contain(&other->edits, &remedy.edits)) {
            if (other->is_long_shot && !remedy.is_long_shot) {
                *other = remedy;
            }
            return;
        }
    }
    if (remedy.edits.count > 0 || remedy.option != NULL) {
        sql_push(&draft->arena, remedies, remedy);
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
const char *explore_remedy_lock_clause(struct explore_draft *draft, const struct explore_block *block,
                                       const struct sql_relation *relation) {
    const struct explore_passage *end = draft->sessions[block->session].end;
    for (const struct explore_passage *passage = block->first; passage < end; passage++) {
        if (passage->outline->relation == relation && changes_key(passage->outline)) {
            return "FOR UPDATE";
        }
    }
    return draft->dialect == SQL_POSTGRES ? "FOR NO KEY UPDATE" : "FOR UPDATE";
}

const char *explore_remedy_lock_select(struct explore_draft *draft, const struct explore_block *block,
                                       const struct sql_relation *relation, const char *columns, const char *where) {
    const char *table = explore_draft_table(draft, relation);
    if (draft->dialect == SQL_SQLSERVER) {
        return explore_draft_format(draft, "SELECT %s FROM %s WITH (UPDLOCK) WHERE %s", columns, table, where);
    }
    return explore_draft_format(draft, "SELECT %s FROM %s WHERE %s %s", columns, table, where,
                                explore_remedy_lock_clause(draft, block, relation));
}

const char *explore_remedy_plain_name(struct explore_draft *draft, const char *words, size_t bytes_max) {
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

void explore_remedy_advise(struct explore_draft *draft, struct explore_remedy *remedy, const char *sentence) {
    if (remedy->advice == NULL || strstr(remedy->advice, sentence) == NULL) {
        remedy->advice = explore_draft_join(draft, remedy->advice, " ", sentence);
    }
}

/* MySQL assigns from left to right, so a later value sees the new value of an earlier column. */
static bool sees_earlier_set(struct explore_draft *draft, const struct explore_outline *write,
                             const struct explore_term *set, const char *value) {
    struct sql_lexer lexer = {.at = value, .end = value + strlen(value), .place = {1, 1}, .dialect = draft->dialect};
    for (struct sql_token token = sql_token_next(&lexer); token.kind != SQL_TOKEN_END; token = sql_token_next(&lexer)) {
        if (token.kind != SQL_TOKEN_WORD && token.kind != SQL_TOKEN_NAME) {
            continue;
        }
        int column = sql_column_find(write->relation, sql_token_text(&draft->arena, &token, draft->dialect));
        const struct explore_term *other = explore_terms_find(&write->sets, column);
        if (other != NULL && other < set) {
            return true;
        }
    }
    return false;
}

const char *explore_remedy_value_on_row(struct explore_draft *draft, const struct explore_passage *read,
                                        const struct explore_passage *write, const struct explore_term *set,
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
                    const struct explore_passage *passage, const struct sql_token *token) {
    size_t at = passage->start + (size_t)(token->start - passage->statement->text);
    const char *name = explore_draft_words(draft, token, token + 1);
    bool is_removed = false;
    for (size_t i = 0; i < edits->count; i++) {
        const struct explore_edit *edit = &edits->items[i];
        bool is_same_session = edit->passage->statement->session == passage->statement->session;
        if (is_same_session && strstr(edit->text, name) != NULL) {
            return false;
        }

        if (edit->passage == passage) {
            bool is_replaced = edit->from <= at && at < edit->to;
            is_removed |= is_replaced || edit->spot == EXPLORE_SPOT_REMOVE;
        }
    }
    return is_removed;
}

static bool is_used(struct explore_draft *draft, const struct explore_passage *read,
                    const struct explore_edits *edits) {
    for (const struct explore_passage *passage = read + 1; passage < explore_session_of(draft, read)->end; passage++) {
        for (const struct sql_token *token = passage->tokens; token < passage->stop; token++) {
            if (explore_token_origin(draft, passage, token) == read && !is_gone(draft, edits, passage, token)) {
                return true;
            }
        }
    }
    return false;
}

void explore_remedy_drop_unused(struct explore_draft *draft, const struct explore_passage *passage,
                                struct explore_edits *edits) {
    if (!is_used(draft, passage, edits)) {
        explore_edits_remove(draft, edits, passage);
    }
}

void explore_remedy_drop_reads(struct explore_draft *draft, struct explore_edits *edits) {
    if (edits->count == 0) {
        return;
    }
    for (size_t i = draft->passages.count; i-- > 0;) {
        const struct explore_passage *passage = &draft->passages.items[i];
        if (passage->statement->stores.count > 0 && !sql_query_changes(passage->statement->query) &&
            is_used(draft, passage, &(struct explore_edits){0})) {
            explore_remedy_drop_unused(draft, passage, edits);
        }
    }
}

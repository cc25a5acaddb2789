#include "sim/explore/cure/explore_outline.h"

#include <string.h>

#include "sim/sql/read/sql_grammar.h"

enum { DEFINITION_BYTES_MAX = 1000 }; /* a chain of variables can double the length at each link */

/* ---- Terms ---- */

static const struct sql_token *skip_qualifiers(const struct sql_token *token) {
    while (token->kind != SQL_TOKEN_END && sql_token_is(token + 1, ".")) {
        token += 2;
    }
    return token;
}

int explore_token_column(struct explore_draft *draft, const struct sql_relation *relation,
                         const struct sql_token *token) {
    bool is_name =
        (token->kind == SQL_TOKEN_WORD || token->kind == SQL_TOKEN_NAME) && sql_phrase_at(token + 1, "(|.") == 0;
    return is_name ? sql_column_find(relation, sql_token_text(&draft->arena, token, draft->dialect)) : -1;
}

struct explore_terms explore_terms_split(struct explore_draft *draft, const struct sql_token *from,
                                         const struct sql_token *to) {
    struct explore_terms terms = {0};
    while (from < to) {
        const struct sql_token *end = explore_token_find(from, ",");
        sql_push(&draft->arena, &terms, ((struct explore_term){from, end < to ? end : to, -1, from, false}));
        from = end + 1;
    }
    return terms;
}

const struct explore_term *explore_terms_find(const struct explore_terms *terms, int column) {
    for (size_t i = 0; i < terms->count && column >= 0; i++) {
        if (terms->items[i].column == column) {
            return &terms->items[i];
        }
    }
    return NULL;
}

bool explore_terms_have(struct explore_draft *draft, const struct explore_terms *terms,
                        const struct explore_term *term) {
    for (size_t i = 0; i < terms->count && term != NULL; i++) {
        const struct explore_term *own = &terms->items[i];
        if (own->column == term->column && strcmp(explore_draft_words(draft, own->value, own->to),
                                                  explore_draft_words(draft, term->value, term->to)) == 0) {
            return true;
        }
    }
    return false;
}

static void add_tests(struct explore_draft *draft, struct explore_outline *outline, const struct sql_token *from,
                      const struct sql_token *to) {
    if (sql_token_is(from, "(") && sql_behind_brackets(from) == to && !sql_token_is(from + 1, "select")) {
        add_tests(draft, outline, from + 1, to - 1);
        return;
    }
    bool is_plain = explore_token_find(from, "or|case") >= to;
    const struct sql_token *next = explore_token_find(from, "and");
    if (next < to && explore_token_find(from, "between") < next) {
        next = explore_token_find(next + 1, "and");
    }
    if (is_plain && next < to) {
        add_tests(draft, outline, from, next);
        add_tests(draft, outline, next + 1, to);
        return;
    }
    const struct sql_token *name = skip_qualifiers(from);
    int column = explore_token_column(draft, outline->relation, name);
    is_plain = is_plain && column >= 0 && sql_phrase_at(name + 1, "=|in (") > 0;
    for (const struct sql_token *token = name + 1; is_plain && token < to; token++) {
        is_plain = sql_phrase_at(token, "select|any") == 0 && explore_token_column(draft, outline->relation, token) < 0;
    }
    struct explore_term term = {from, to, is_plain ? column : -1, is_plain ? name + 2 : name,
                                is_plain && sql_token_is(name + 1, "in")};
    sql_push(&draft->arena, &outline->tests, term);
}

/* ---- Statements ---- */

static void find_key(struct explore_outline *outline) {
    for (size_t i = 0; i < outline->relation->indexes.count && !outline->is_one_row; i++) {
        const struct sql_index *index = outline->relation->indexes.items[i];
        bool is_given = explore_index_is_key(index), has_list = false;
        for (size_t k = 0; is_given && k < index->declared; k++) {
            const struct explore_term *test = explore_terms_find(&outline->tests, index->columns.items[k]);
            is_given = test != NULL;
            has_list |= is_given && test->is_list;
        }
        if (is_given) {
            outline->key = index;
            outline->is_one_row = !has_list;
        }
    }
}

struct explore_outline explore_outline_of_read(struct explore_draft *draft, const struct explore_passage *passage,
                                               const struct sql_source *source) {
    const struct sql_token *start = explore_passage_token(passage, source->place);
    struct explore_outline outline = {.source = source,
                                      .relation = explore_draft_relation(draft, source),
                                      .where = explore_token_find(start, "where"),
                                      .end = explore_clause_end(start)};
    if (outline.where >= outline.end) {
        outline.where = outline.end;
    } else if (outline.relation != NULL) {
        add_tests(draft, &outline, outline.where + 1, outline.end);
        find_key(&outline);
    }
    return outline;
}

static void add_inserted(struct explore_draft *draft, const struct explore_passage *passage,
                         struct explore_outline *outline) {
    const struct sql_query *insert = passage->statement->query, *input = insert->input;
    const struct sql_token *start = explore_token_find(passage->tokens, "values (|select");
    if (input->rows.count == 1 && sql_token_is(start, "values")) {
        outline->sets = explore_terms_split(draft, start + 2, sql_behind_brackets(start + 1) - 1);
    } else if (input->verb == SQL_SELECT && input->sources.count == 0 && start < passage->stop) {
        outline->sets = explore_terms_split(draft, start + 1, explore_token_find(start, "from|where|on|returning"));
    }
    for (size_t i = 0; i < outline->sets.count && i < outline->relation->shown.count; i++) {
        outline->sets.items[i].column = i < insert->columns.count
                                            ? sql_column_find(outline->relation, insert->columns.items[i])
                                            : outline->relation->shown.items[i];
    }
}

const struct explore_outline *explore_outline_of(struct explore_draft *draft, const struct explore_passage *passage) {
    struct explore_outline *outline = sql_arena_new(&draft->arena, 1, sizeof *outline);
    const struct sql_query *query = passage->statement->query;
    if (query == NULL || (query->sources.count == 0 && passage->uses.count != 1)) {
        return outline;
    }
    *outline = explore_outline_of_read(
        draft, passage, query->sources.count > 0 ? query->sources.items[0] : passage->uses.items[0].source);
    outline->verb = query->verb;
    const struct sql_token *list = explore_token_find(passage->tokens, "set|values|select");
    if (outline->relation != NULL && query->verb == SQL_INSERT && !sql_token_is(list, "set")) {
        add_inserted(draft, passage, outline);
    } else if (outline->relation != NULL && sql_query_changes(query) && sql_token_is(list, "set")) {
        outline->sets = explore_terms_split(draft, list + 1, outline->where);
        for (size_t i = 0; i < outline->sets.count; i++) {
            struct explore_term *set = &outline->sets.items[i];
            set->column = explore_token_column(draft, outline->relation, skip_qualifiers(set->from));
            set->value = set->column >= 0 ? skip_qualifiers(set->from) + 2 : set->from;
        }
    }
    if (query->sources.count > 1) {
        *outline = (struct explore_outline){.verb = query->verb, .sets = outline->sets};
    }
    return outline;
}

bool explore_outline_sets(struct explore_draft *draft, const struct explore_outline *write,
                          const struct explore_term *term) {
    for (const struct sql_token *token = term->from; token < term->to; token++) {
        if (explore_terms_find(&write->sets, explore_token_column(draft, write->relation, token)) != NULL) {
            return true;
        }
    }
    return false;
}

int explore_outline_compare_keys(struct explore_draft *draft, const struct explore_outline *a,
                                 const struct explore_outline *b) {
    const struct explore_terms *left = a->verb == SQL_INSERT ? &a->sets : &a->tests;
    const struct explore_terms *right = b->verb == SQL_INSERT ? &b->sets : &b->tests;
    int order = 0;
    for (size_t i = 0; a->relation != NULL && a->relation == b->relation && i < a->relation->indexes.count; i++) {
        const struct sql_index *index = a->relation->indexes.items[i];
        for (size_t k = 0; index->unique && k < index->declared && order == 0; k++) {
            const struct explore_term *x = explore_terms_find(left, index->columns.items[k]);
            const struct explore_term *y = explore_terms_find(right, index->columns.items[k]);
            if (x == NULL || y == NULL || x->value + 1 != x->to || y->value + 1 != y->to ||
                x->value->kind != y->value->kind) {
                break;
            }
            if (x->value->kind == SQL_TOKEN_NUMBER && x->value->length != y->value->length) {
                order = x->value->length < y->value->length ? -1 : 1;
            } else if (x->value->kind != SQL_TOKEN_VARIABLE) {
                order =
                    strcmp(explore_draft_words(draft, x->value, x->to), explore_draft_words(draft, y->value, y->to));
            }
        }
    }
    return order;
}

/* ---- Variables ---- */

/* The position of the variable among those that the statement sets, or else their number. */
static size_t position_of(const struct explore_draft *draft, const struct sql_statement *statement, const char *name) {
    size_t i = 0;
    while (i < statement->stores.count &&
           !sql_same_name(draft->script.variables.items[statement->stores.items[i]], name)) {
        i++;
    }
    return i;
}

const struct explore_passage *explore_token_origin(struct explore_draft *draft, const struct explore_passage *passage,
                                                   const struct sql_token *token) {
    const char *name = token->kind == SQL_TOKEN_VARIABLE ? sql_token_text(&draft->arena, token, draft->dialect) : NULL;
    for (const struct explore_passage *first = explore_session_of(draft, passage)->first;
         name != NULL && passage > first;) {
        passage--;
        if (position_of(draft, passage->statement, name) < passage->statement->stores.count) {
            return passage;
        }
    }
    return NULL;
}

bool explore_term_is_known(struct explore_draft *draft, const struct explore_passage *passage,
                           const struct explore_term *term, const struct explore_passage *start) {
    for (const struct sql_token *token = term->value; token < term->to; token++) {
        const struct explore_passage *origin = explore_token_origin(draft, passage, token);
        if (origin != NULL && origin >= start) {
            return false;
        }
    }
    return true;
}

/* `is_seen` has an entry for each statement from `read` on. */
static bool reaches(struct explore_draft *draft, const struct explore_passage *passage, const struct sql_token *from,
                    const struct sql_token *to, const struct explore_passage *read, bool *is_seen) {
    for (; from < to; from++) {
        const struct explore_passage *origin = explore_token_origin(draft, passage, from);
        if (origin != NULL && origin >= read && !is_seen[origin - read]) {
            is_seen[origin - read] = true;
            if (origin == read || reaches(draft, origin, origin->tokens, origin->stop, read, is_seen)) {
                return true;
            }
        }
    }
    return false;
}

bool explore_tokens_depend(struct explore_draft *draft, const struct explore_passage *passage,
                           const struct sql_token *from, const struct sql_token *to,
                           const struct explore_passage *read) {
    bool *is_seen = mem_new(draft->passages.count, sizeof *is_seen);
    bool depends = reaches(draft, passage, from, to, read, is_seen);
    mem_free(is_seen);
    return depends;
}

/* The expression that gave a variable its value. It must call no function: that could be an aggregate, or exist only in
 * the client. */
static const char *definition_of(struct explore_draft *draft, const struct explore_passage *passage,
                                 const struct sql_token *variable, const struct explore_passage *read,
                                 const char *prefix) {
    const struct explore_passage *origin = explore_token_origin(draft, passage, variable);
    const char *name = sql_token_text(&draft->arena, variable, draft->dialect);
    const struct sql_token *from = origin->tokens + 2, *to = origin->stop;
    if (origin == read && read->statement->command == SQL_QUERY) {
        struct explore_terms items =
            explore_terms_split(draft, read->tokens + 1, explore_token_find(read->tokens, "into|from"));
        size_t position = position_of(draft, read->statement, name);
        if (items.count != read->statement->stores.count || position >= items.count) {
            return NULL;
        }
        from = items.items[position].from;
        to = items.items[position].to;
        to -= sql_token_is(to - 2, "as") ? 2 : 0;
    } else if (origin->statement->command == SQL_ASSIGN && origin->uses.count == 0 &&
               (origin->branch == read->branch || origin->branch == passage->branch)) {
        from += sql_token_is(origin->tokens, "set");
    } else {
        return NULL;
    }
    for (const struct sql_token *token = from; token < to; token++) {
        bool is_call = token->kind == SQL_TOKEN_WORD && sql_token_is(token + 1, "(");
        /* The client's division of integers drops the remainder, but MySQL's and Oracle's does not. */
        bool divides_otherwise = origin->statement->is_meta && sql_token_is(token, "/") &&
                                 (sql_is_innodb(draft->dialect) || draft->dialect == SQL_ORACLE);
        if (is_call || divides_otherwise) {
            return NULL;
        }
    }
    const char *words = explore_tokens_on_row(draft, origin, from, to, read, prefix);
    bool is_whole = sql_token_is(variable - 1, "=") &&
                    (variable + 1 == passage->stop || sql_phrase_at(variable + 1, ",|where") > 0);
    return words == NULL || is_whole || skip_qualifiers(from) + 1 == to ? words
                                                                        : explore_draft_format(draft, "(%s)", words);
}

const char *explore_tokens_on_row(struct explore_draft *draft, const struct explore_passage *passage,
                                  const struct sql_token *from, const struct sql_token *to,
                                  const struct explore_passage *read, const char *prefix) {
    const char *words = NULL;
    for (const struct sql_token *token = from; token < to; token++) {
        bool is_apart = token > from && token[-1].start + token[-1].length < token->start;
        bool is_column = explore_token_column(draft, read->outline->relation, skip_qualifiers(token)) >= 0;
        token = is_column ? skip_qualifiers(token) : token;
        const char *word =
            explore_tokens_depend(draft, passage, token, token + 1, read)
                ? definition_of(draft, passage, token, read, prefix)
                : explore_draft_format(draft, "%s%.*s", is_column ? prefix : "", (int)token->length, token->start);
        if (word == NULL || strlen(word) > DEFINITION_BYTES_MAX || sql_token_is(token, "select")) {
            return NULL;
        }
        words = explore_draft_join(draft, words, is_apart ? " " : "", word);
    }
    return words;
}

/* Whether both statements have the test, and its variables have not changed between them. */
static bool share_test(struct explore_draft *draft, const struct explore_passage *read,
                       const struct explore_passage *write, const struct explore_term *test) {
    bool is_shared = explore_terms_have(draft, &read->outline->tests, test) &&
                     explore_terms_have(draft, &write->outline->tests, test);
    for (const struct sql_token *token = test->from; is_shared && token < test->to; token++) {
        is_shared = explore_token_origin(draft, read, token) == explore_token_origin(draft, write, token);
    }
    return is_shared;
}

bool explore_outline_is_same_row(struct explore_draft *draft, const struct explore_passage *read,
                                 const struct explore_passage *write) {
    const struct explore_outline *own = write->outline;
    bool is_same = own->relation != NULL && own->relation == read->outline->relation;
    if (!own->is_one_row) { /* a read into variables fails if several rows match */
        for (size_t i = 0; is_same && i < read->outline->tests.count; i++) {
            is_same = share_test(draft, read, write, &read->outline->tests.items[i]);
        }
        return is_same && read->statement->stores.count > 0 && read->statement->query->limit == NULL;
    }
    for (size_t i = 0; is_same && i < own->key->declared; i++) {
        const struct explore_term *test = explore_terms_find(&own->tests, own->key->columns.items[i]);
        const char *value = explore_tokens_on_row(draft, write, test->value, test->to, read, "");
        is_same = share_test(draft, read, write, test) ||
                  (value != NULL && sql_same_name(value, explore_draft_words(draft, test->value - 2, test->value - 1)));
    }
    return is_same;
}

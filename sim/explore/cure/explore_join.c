#include "sim/explore/cure/explore_join.h"

#include "sim/sql/read/sql_grammar.h"

/* A column of one use of a table. */
struct explore_field {
    const struct sql_source *source; /* NULL: the tokens name no column of a table */
    int column;
};

/* `field` equals either `other`, or the value of `test`. Without both, it equals something unknown, such as a subquery. */
struct explore_equality {
    struct explore_field field, other;
    struct explore_term test;
    bool has_value;
};

struct explore_join {
    struct explore_draft *draft;
    SQL_LIST(const struct sql_source *);
    struct {
        SQL_LIST(struct explore_equality);
    } equalities;
};

/* ---- Names ---- */

static struct explore_field field_in(struct explore_draft *draft, const struct sql_source *source,
                                     const struct sql_token *first) {
    const struct sql_token *name = sql_tokens_skip_qualifiers(first);
    bool names_other_table =
        name > first && !sql_same_name(sql_token_text(&draft->arena, name - 2, draft->dialect), source->alias);
    int column = names_other_table ? -1 : explore_token_column(draft, explore_draft_relation(draft, source), name);
    return (struct explore_field){column >= 0 ? source : NULL, column};
}

/* `nearest` is the table beside which the name stands. */
static struct explore_field field_at(const struct explore_join *join, const struct sql_source *nearest,
                                     const struct sql_token *first) {
    struct explore_field field = field_in(join->draft, nearest, first);
    for (size_t i = 0; i < join->count && field.source == NULL; i++) {
        field = field_in(join->draft, join->items[i], first);
    }
    return field;
}

static bool is_same_field(struct explore_field a, struct explore_field b) {
    return a.source == b.source && a.column == b.column;
}

/* ---- The equalities ---- */

static bool is_plain_value(const struct explore_join *join, const struct sql_source *nearest,
                           const struct explore_term *test) {
    for (const struct sql_token *token = test->value; token < test->to; token++) {
        bool is_qualifier = sql_token_is(token + 1, ".");
        if (is_qualifier || sql_phrase_at(token, "select|any") > 0 || field_at(join, nearest, token).source != NULL) {
            return false;
        }
    }
    return true;
}

static void add_equality(struct explore_join *join, const struct sql_source *nearest, struct explore_term test) {
    const struct sql_token *comparison = sql_tokens_skip_qualifiers(test.from) + 1;
    struct explore_equality equality = {.field = field_at(join, nearest, test.from)};
    bool has_alternatives = sql_tokens_find(test.from, "or|case") < test.to;
    if (equality.field.source == NULL || has_alternatives || sql_phrase_at(comparison, "=|in (") == 0) {
        return;
    }

    test.value = comparison + 1;
    test.is_list = sql_token_is(comparison, "in");
    if (sql_tokens_skip_qualifiers(test.value) + 1 == test.to) {
        equality.other = field_at(join, nearest, test.value);
    }
    equality.test = test;
    equality.has_value = is_plain_value(join, nearest, &test);
    sql_push(&join->draft->arena, &join->equalities, equality);
}

static void add_condition(struct explore_join *join, const struct sql_source *nearest, const struct sql_token *from,
                          const struct sql_token *to) {
    struct explore_terms tests =
        explore_tests_split(join->draft, explore_draft_relation(join->draft, nearest), from, to);
    for (size_t i = 0; i < tests.count; i++) {
        add_equality(join, nearest, tests.items[i]);
    }
}

/* USING (a) links the column with that of each other table. */
static void add_shared_column(struct explore_join *join, const struct sql_source *source, const char *name) {
    struct explore_draft *draft = join->draft;
    struct explore_field own = {source, sql_column_find(explore_draft_relation(draft, source), name)};
    for (size_t i = 0; i < join->count && own.column >= 0; i++) {
        struct explore_field other = {join->items[i],
                                      sql_column_find(explore_draft_relation(draft, join->items[i]), name)};
        if (other.source != source && other.column >= 0) {
            sql_push(&draft->arena, &join->equalities, ((struct explore_equality){.field = own, .other = other}));
        }
    }
}

static void add_clauses(struct explore_join *join, const struct explore_statement *statement,
                        const struct sql_source *source) {
    struct explore_outline outline = explore_outline_of_read(join->draft, statement, source);
    if (outline.where < outline.end) {
        add_condition(join, source, outline.where + 1, outline.end);
    }

    const struct sql_token *on = sql_tokens_find(explore_statement_token(statement, source->place), "on");
    if (source->on != NULL && on < outline.where) {
        const struct sql_token *end = sql_tokens_find(on, "join|inner|left join|left outer|cross|straight_join|set|,");
        add_condition(join, source, on + 1, end < outline.where ? end : outline.where);
    }
    for (size_t i = 0; i < source->shared.count; i++) {
        add_shared_column(join, source, source->shared.items[i]);
    }
}

/* ---- The values ---- */

/* `is_used` has an entry for each equality, so that the search never returns along a link. */
static const struct explore_term *find_value(const struct explore_join *join, struct explore_field field,
                                             bool *is_used) {
    const struct explore_equality *equalities = join->equalities.items;
    for (size_t i = 0; i < join->equalities.count; i++) {
        if (equalities[i].has_value && is_same_field(equalities[i].field, field)) {
            return &equalities[i].test;
        }
    }

    for (size_t i = 0; i < join->equalities.count; i++) {
        bool is_left = is_same_field(equalities[i].field, field);
        bool is_right = is_same_field(equalities[i].other, field);
        if (is_used[i] || equalities[i].other.source == NULL || (!is_left && !is_right)) {
            continue;
        }
        is_used[i] = true;
        const struct explore_term *value =
            find_value(join, is_left ? equalities[i].other : equalities[i].field, is_used);
        if (value != NULL) {
            return value;
        }
    }
    return NULL;
}

static bool is_compared(const struct explore_join *join, struct explore_field field) {
    for (size_t i = 0; i < join->equalities.count; i++) {
        const struct explore_equality *equality = &join->equalities.items[i];
        if (is_same_field(equality->field, field) || is_same_field(equality->other, field)) {
            return true;
        }
    }
    return false;
}

bool explore_join_follow(struct explore_draft *draft, const struct explore_statement *statement,
                         struct explore_outline *outline) {
    struct explore_join join = {.draft = draft};
    for (size_t i = 0; i < statement->uses.count; i++) {
        const struct sql_table_use *use = &statement->uses.items[i];
        bool is_inserted_into = use->mode == TABLE_RX && statement->outline->verb == SQL_INSERT;
        if (!is_inserted_into && explore_draft_relation(draft, use->source) != NULL) {
            sql_push(&draft->arena, &join, use->source);
        }
    }
    if (join.count < 2) {
        return true;
    }
    for (size_t i = 0; i < join.count; i++) {
        add_clauses(&join, statement, join.items[i]);
    }

    bool knows_all = true;
    outline->tests = (struct explore_terms){0};
    for (size_t i = 0; i < outline->relation->shown.count; i++) {
        struct explore_field field = {outline->source, outline->relation->shown.items[i]};
        bool *is_used = sql_arena_new(&draft->arena, join.equalities.count + 1, sizeof *is_used);
        const struct explore_term *value = find_value(&join, field, is_used);
        if (value != NULL) {
            struct explore_term test = *value;
            test.column = field.column;
            sql_push(&draft->arena, &outline->tests, test);
        } else if (is_compared(&join, field)) {
            knows_all = false;
        }
    }
    explore_outline_find_key(outline);
    return knows_all;
}

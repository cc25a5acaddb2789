#include "workloads/sql/sql_states.h"

#include <math.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/param.h>

#include "sim/sql/read/sql_mention.h"

/* ---- One value of one column ---- */

enum match { MATCH_NO = -1, MATCH_UNKNOWN, MATCH_YES };

static enum match match_if(bool matches) { return matches ? MATCH_YES : MATCH_NO; }

static enum match opposite(enum match match) {
    return match == MATCH_UNKNOWN ? MATCH_UNKNOWN : match_if(match == MATCH_NO);
}

/* A test of another column does not weaken a yes. */
static enum match both(enum match a, enum match b) { return a == MATCH_NO || b == MATCH_NO ? MATCH_NO : MAX(a, b); }

static bool is_null(const struct sql_expr *value) { return value->op == SQL_VALUE && value->value == SQL_NULL; }

/* Returns the literal inside any casts, or NULL. */
static const struct sql_expr *literal_of(const struct sql_expr *expr) {
    expr = sql_expr_without_cast(expr);
    return expr->op == SQL_VALUE ? expr : NULL;
}

/* A value of one column. */
struct state {
    const struct sql_values *values;
    const struct sql_enums *enums;
    const char *column;
    const struct sql_expr *value;
};

/* Returns NaN unless the literal is a whole number. mysqldump writes the default of a number in quotes. */
static double number_of(const struct sql_values *values, const struct sql_expr *literal) {
    enum sql_kind kind = sql_kind_of(values, literal->value);
    if (kind != SQL_TEXT) {
        return kind == SQL_INTEGER ? (double)literal->value : (double)NAN;
    }
    const char *text = sql_text_of(values, literal->value);
    char *end;
    long long number = strtoll(text, &end, 10);
    return end > text && *end == '\0' ? (double)number : (double)NAN;
}

/* Returns a negative number if `a` comes first. Returns NaN unless both are whole numbers, or labels of one enum. */
static double difference_of(const struct state *state, const struct sql_expr *a, const struct sql_expr *b) {
    const struct sql_values *values = state->values;
    bool are_texts = sql_kind_of(values, a->value) == SQL_TEXT && sql_kind_of(values, b->value) == SQL_TEXT;
    for (size_t i = 0; are_texts && i < state->enums->count; i++) {
        const struct sql_names *labels = &state->enums->items[i].labels;
        size_t first = sql_names_find(labels, sql_text_of(values, a->value));
        size_t second = sql_names_find(labels, sql_text_of(values, b->value));
        if (first < labels->count && second < labels->count) {
            return (double)first - (double)second;
        }
    }
    return number_of(values, a) - number_of(values, b);
}

static enum match match_equal(const struct state *state, const struct sql_expr *other) {
    if (sql_expr_equal(state->value, other)) {
        return MATCH_YES;
    }
    const struct sql_expr *value = literal_of(state->value), *wanted = literal_of(other);
    if (value == NULL || wanted == NULL) {
        return is_null(state->value) ? MATCH_NO : MATCH_UNKNOWN;
    }
    return match_if(number_of(state->values, value) == number_of(state->values, wanted));
}

static enum match match_range(const struct state *state, const struct sql_expr *test, size_t side) {
    const struct sql_expr *value = literal_of(state->value), *bound = literal_of(test->args.items[1 - side]);
    if (is_null(state->value) || value == NULL || bound == NULL) {
        return match_if(!is_null(state->value)); /* as in finished_at < now() */
    }
    if (match_equal(state, bound) == MATCH_YES) {
        return match_if(test->op == SQL_LE || test->op == SQL_GE);
    }

    double difference = difference_of(state, value, bound);
    bool wants_less = (test->op == SQL_LT || test->op == SQL_LE) == (side == 0);
    return isnan(difference) ? MATCH_UNKNOWN : match_if((difference < 0) == wants_less);
}

/* `test` compares the column at `side` with its other arguments. */
static enum match match_comparison(const struct state *state, const struct sql_expr *test, size_t side) {
    if (sql_operator_is_range(test->op)) {
        return match_range(state, test, side);
    }

    enum match best = MATCH_NO;
    for (size_t i = 0; i < test->args.count; i++) {
        enum match own = i != side ? match_equal(state, test->args.items[i]) : MATCH_NO;
        best = MAX(best, own);
    }
    return test->op == SQL_NE ? opposite(best) : best;
}

static enum match match_test(const struct state *state, const struct sql_expr *test) {
    const struct sql_expr column = {.op = SQL_COLUMN, .name = state->column};
    if (sql_expr_equal(test, &column)) {
        const struct sql_expr *value = literal_of(state->value);
        return match_if(!is_null(state->value) && (value == NULL || number_of(state->values, value) != 0));
    }
    if (test->op == SQL_NOT) {
        return opposite(match_test(state, test->args.items[0]));
    }
    if (test->op == SQL_SAME && test->args.items[1]->type.kind == SQL_BOOLEAN) { /* IS TRUE and IS FALSE */
        enum match inner = match_test(state, test->args.items[0]);
        return test->args.items[1]->value != 0 ? inner : opposite(inner);
    }

    enum match match = test->op == SQL_OR ? MATCH_NO : MATCH_UNKNOWN;
    for (size_t i = 0; i < test->args.count; i++) {
        const struct sql_expr *arg = test->args.items[i];
        if (test->op == SQL_AND || test->op == SQL_OR) {
            enum match own = match_test(state, arg);
            match = test->op == SQL_AND ? both(match, own) : MAX(match, own);
        } else if (sql_expr_equal(arg, &column) && test->op == SQL_IS_NULL) {
            return match_if(is_null(state->value));
        } else if (sql_expr_equal(arg, &column) && (sql_operator_compares(test->op) || test->op == SQL_IN)) {
            return match_comparison(state, test, i);
        }
    }
    return match;
}

static enum match match_all(const struct sql_clauses *clauses, struct sql_exprs tests, const char *column,
                            const struct sql_expr *value) {
    struct state state = {&clauses->values, &clauses->script->enums, column, value};
    enum match match = MATCH_UNKNOWN;
    for (size_t i = 0; i < tests.count; i++) {
        match = both(match, match_test(&state, tests.items[i]));
    }
    return match;
}

/* ---- The values of new rows ---- */

struct state_column {
    struct sql_clauses *clauses;
    const char *table, *name;
};

static bool is_named(const struct state_column *column, const struct sql_token *token, const char *name) {
    return token->kind != SQL_TOKEN_END && sql_same_name(sql_clauses_name(column->clauses, token), name);
}

/* Returns the first token of the list's next item, or NULL. */
static const struct sql_token *next_item(const struct sql_token *item) {
    const struct sql_token *comma = sql_tokens_find(item, ",");
    return sql_token_is(comma, ",") ? comma + 1 : NULL;
}

/* Returns the first token of the default, or NULL. */
static const struct sql_token *find_default(const struct state_column *column, const struct sql_statement *statement) {
    if (!sql_mentions_first(statement->text, SQL_STANDARD, "create table")) {
        return NULL;
    }
    const struct sql_token *bracket = sql_tokens_search(sql_clauses_tokens(column->clauses, statement), "(");
    if (bracket->kind == SQL_TOKEN_END || !is_named(column, bracket - 1, column->table)) {
        return NULL;
    }

    for (const struct sql_token *item = bracket + 1; item != NULL; item = next_item(item)) {
        const struct sql_token *word = sql_tokens_find(item, ",|default");
        if (sql_token_is(word, "default") && is_named(column, item, column->name)) {
            return word + 1;
        }
    }
    return NULL;
}

/* Returns the first token of the inserted value, or NULL. */
static const struct sql_token *find_inserted(const struct state_column *column, const struct sql_statement *statement) {
    struct sql_clauses *clauses = column->clauses;
    const struct sql_token *first = sql_clauses_tokens(clauses, statement);
    struct sql_write write = sql_write_read(&clauses->parse, first, first, clauses->written);
    if (!write.inserts || strcasecmp(write.table, column->table) != 0) {
        return NULL;
    }

    const struct sql_token *bracket = sql_tokens_search(write.verb, "(");
    const struct sql_token *source = sql_tokens_find(write.verb, "values (|select");
    if (bracket > source || !sql_tokens_begin(source, "values (|select")) {
        return NULL;
    }
    const struct sql_token *value = source + sql_phrase_at(source, "values (|select");
    for (const struct sql_token *item = bracket + 1; item != NULL && value != NULL; item = next_item(item)) {
        if (is_named(column, item, column->name)) {
            return value;
        }
        value = next_item(value);
    }
    return NULL;
}

/* The best match among the new values counts. One token is enough for a literal, and omits its cast. */
static enum match match_new(const struct state_column *column, struct sql_exprs tests) {
    const struct sql_script *script = column->clauses->script;
    enum match best = MATCH_NO;
    bool has_value = false;
    for (size_t i = 0; i < script->setup.count + script->steps.count; i++) {
        const struct sql_token *token = i < script->setup.count
                                            ? find_default(column, script->setup.items[i])
                                            : find_inserted(column, script->steps.items[i - script->setup.count]);
        if (token != NULL && token->kind != SQL_TOKEN_END) {
            const struct sql_expr *value =
                sql_clauses_tree(column->clauses, (struct sql_token_range){token, token + 1});
            enum match own = match_all(column->clauses, tests, column->name, value);
            best = MAX(best, own);
            has_value = true;
        }
    }
    return has_value ? best
                     : match_all(column->clauses, tests, column->name,
                                 &(struct sql_expr){.op = SQL_VALUE, .value = SQL_NULL});
}

/* ---- The questions ---- */

static enum match match_written(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb) {
    struct sql_assignments set = sql_clauses_assignments(clauses, verb);
    enum match match = MATCH_UNKNOWN;
    for (size_t i = 0; i < set.count; i++) {
        match =
            both(match, match_all(clauses, tests, set.items[i].column, sql_clauses_tree(clauses, set.items[i].value)));
    }
    return match;
}

bool sql_states_ask_for_written(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb) {
    return match_written(clauses, tests, verb) == MATCH_YES;
}

bool sql_states_reject_written(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb) {
    return match_written(clauses, tests, verb) == MATCH_NO;
}

bool sql_states_ask_for_new(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb,
                            const char *table) {
    struct sql_assignments set = sql_clauses_assignments(clauses, verb);
    enum match match = MATCH_UNKNOWN;
    for (size_t i = 0; i < set.count; i++) {
        match = both(match, match_new(&(struct state_column){clauses, table, set.items[i].column}, tests));
    }
    return match == MATCH_YES;
}

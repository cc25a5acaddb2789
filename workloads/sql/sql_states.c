#include "workloads/sql/sql_states.h"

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

/* `test` compares the column at `side` with its other arguments. */
static enum match match_comparison(const struct sql_expr *test, size_t side, const struct sql_expr *value) {
    if (sql_operator_is_range(test->op)) {
        const struct sql_expr *bound = test->args.items[1 - side];
        if (is_null(value) || value->op != SQL_VALUE || bound->op != SQL_VALUE) {
            return match_if(!is_null(value)); /* as in finished_at < now() */
        }
        bool wants_less = (test->op == SQL_LT || test->op == SQL_LE) == (side == 0);
        bool may_equal = test->op == SQL_LE || test->op == SQL_GE;
        return match_if(value->value == bound->value ? may_equal : (value->value < bound->value) == wants_less);
    }

    bool is_equal = false;
    for (size_t i = 0; i < test->args.count; i++) {
        is_equal |= i != side && sql_expr_equal(test->args.items[i], value);
    }
    return match_if(is_equal != (test->op == SQL_NE));
}

static enum match match_test(const struct sql_expr *test, const char *name, const struct sql_expr *value) {
    const struct sql_expr column = {.op = SQL_COLUMN, .name = name};
    if (sql_expr_equal(test, &column)) {
        return match_if(!is_null(value) && (value->op != SQL_VALUE || value->value != 0));
    }
    if (test->op == SQL_NOT) {
        return opposite(match_test(test->args.items[0], name, value));
    }
    if (test->op == SQL_SAME && test->args.items[1]->type.kind == SQL_BOOLEAN) { /* IS TRUE and IS FALSE */
        enum match inner = match_test(test->args.items[0], name, value);
        return test->args.items[1]->value != 0 ? inner : opposite(inner);
    }

    enum match match = test->op == SQL_OR ? MATCH_NO : MATCH_UNKNOWN;
    for (size_t i = 0; i < test->args.count; i++) {
        const struct sql_expr *arg = test->args.items[i];
        if (test->op == SQL_AND || test->op == SQL_OR) {
            enum match own = match_test(arg, name, value);
            match = test->op == SQL_AND ? both(match, own) : MAX(match, own);
        } else if (sql_expr_equal(arg, &column) && test->op == SQL_IS_NULL) {
            return match_if(is_null(value));
        } else if (sql_expr_equal(arg, &column) && (sql_operator_compares(test->op) || test->op == SQL_IN)) {
            return match_comparison(test, i, value);
        }
    }
    return match;
}

static enum match match_all(struct sql_exprs tests, const char *name, const struct sql_expr *value) {
    enum match match = MATCH_UNKNOWN;
    for (size_t i = 0; i < tests.count; i++) {
        match = both(match, match_test(tests.items[i], name, value));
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
            enum match own = match_all(tests, column->name, value);
            best = MAX(best, own);
            has_value = true;
        }
    }
    return has_value ? best : match_all(tests, column->name, &(struct sql_expr){.op = SQL_VALUE, .value = SQL_NULL});
}

/* ---- The questions ---- */

bool sql_states_ask_for_written(struct sql_clauses *clauses, struct sql_exprs tests, const struct sql_token *verb) {
    struct sql_assignments set = sql_clauses_assignments(clauses, verb);
    enum match match = MATCH_UNKNOWN;
    for (size_t i = 0; i < set.count; i++) {
        match = both(match, match_all(tests, set.items[i].column, sql_clauses_tree(clauses, set.items[i].value)));
    }
    return match == MATCH_YES;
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

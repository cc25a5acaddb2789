#include "workloads/sql/sql_new_rows.h"

#include <strings.h>

#include "sim/sql/read/sql_mention.h"

struct question {
    struct sql_clauses *clauses;
    const char *table, *column;
    const struct sql_expr *value;
};

/* It reads one token, and so passes over a cast. */
static bool is_value(const struct question *question, const struct sql_token *token) {
    struct sql_token_range literal = {token, token + 1};
    return token->kind != SQL_TOKEN_END &&
           sql_expr_equal(sql_clauses_tree(question->clauses, literal), question->value);
}

static bool is_named(const struct question *question, const struct sql_token *token, const char *name) {
    return token->kind != SQL_TOKEN_END && sql_same_name(sql_clauses_name(question->clauses, token), name);
}

/* Returns the first token of the list's next item, or NULL. */
static const struct sql_token *next_item(const struct sql_token *item) {
    const struct sql_token *comma = sql_tokens_find(item, ",");
    return sql_token_is(comma, ",") ? comma + 1 : NULL;
}

static bool is_default(const struct question *question, const struct sql_statement *statement) {
    if (!sql_mentions_first(statement->text, SQL_STANDARD, "create table")) {
        return false;
    }
    const struct sql_token *bracket = sql_tokens_search(sql_clauses_tokens(question->clauses, statement), "(");
    if (bracket->kind == SQL_TOKEN_END || !is_named(question, bracket - 1, question->table)) {
        return false;
    }

    for (const struct sql_token *column = bracket + 1; column != NULL; column = next_item(column)) {
        const struct sql_token *word = sql_tokens_find(column, ",|default");
        if (sql_token_is(word, "default") && is_named(question, column, question->column)) {
            return is_value(question, word + 1);
        }
    }
    return false;
}

static bool is_inserted(const struct question *question, const struct sql_statement *statement) {
    struct sql_clauses *clauses = question->clauses;
    const struct sql_token *first = sql_clauses_tokens(clauses, statement);
    struct sql_write write = sql_write_read(&clauses->parse, first, first, clauses->written);
    if (!write.inserts || strcasecmp(write.table, question->table) != 0) {
        return false;
    }

    const struct sql_token *bracket = sql_tokens_search(write.verb, "(");
    const struct sql_token *source = sql_tokens_find(write.verb, "values (|select");
    if (bracket > source || !sql_tokens_begin(source, "values (|select")) {
        return false;
    }
    const struct sql_token *value = source + sql_phrase_at(source, "values (|select");
    for (const struct sql_token *column = bracket + 1; column != NULL && value != NULL; column = next_item(column)) {
        if (is_named(question, column, question->column)) {
            return is_value(question, value);
        }
        value = next_item(value);
    }
    return false;
}

bool sql_new_rows_have(struct sql_clauses *clauses, const char *table, const char *column,
                       const struct sql_expr *value) {
    struct question question = {clauses, table, column, value};
    if (value->op != SQL_VALUE) {
        return false;
    }

    const struct sql_script *script = clauses->script;
    bool is_found = false;
    for (size_t i = 0; i < script->setup.count && !is_found; i++) {
        is_found = is_default(&question, script->setup.items[i]);
    }
    for (size_t i = 0; i < script->steps.count && !is_found; i++) {
        is_found = is_inserted(&question, script->steps.items[i]);
    }
    return is_found;
}

/* sql_splice.c - finds the variables in a statement that goes to a real server.
 *
 * The client holds the variables of \set, \gset and the config, and puts their values into the text. A variable that
 * MySQL's SQL assigns, as in SET @x = 1, lives on the server, so the client can neither read nor replace it. */
#include <string.h>
#include <strings.h>

#include "sim/sql/read/sql_reader.h"

struct splice_search {
    struct sql_reader *reader;
    struct sql_statement *statement;
    const char *text;
};

static bool is_name_character(char c) {
    return c == '_' || (c >= '0' && c <= '9') || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z');
}

static size_t variable_of(const struct splice_search *search, const char *name) {
    struct sql_reader *reader = search->reader;
    if (reader->script->variables.count > SQL_VARIABLES_MAX) {
        sql_refuse(reader->mistake, search->statement->place, "the file has more than %d variables", SQL_VARIABLES_MAX);
    }
    return sql_parse_variable(&reader->parse, name);
}

static void add(const struct splice_search *search, const char *at, size_t length, const char *name,
                enum sql_splice_form form) {
    struct sql_splice splice = {(size_t)(at - search->text), length, variable_of(search, name), form};
    sql_push(search->reader->arena, &search->statement->splices, splice);
}

/* As in pgbench, only a known variable is replaced here. The server names the variables of \gset, so below a \gset
 * each new name may be one. */
static void add_if_known(const struct splice_search *search, const char *colon, enum sql_splice_form form) {
    const struct sql_reader *reader = search->reader;
    size_t length = 0;
    while (is_name_character(colon[1 + length])) {
        length++;
    }
    const char *name = sql_arena_string(reader->arena, colon + 1, length);
    bool is_new = reader->has_gset && name[0] > '9';
    for (size_t i = 0; i < reader->script->variables.count && is_new; i++) {
        is_new = !sql_same_name(reader->script->variables.items[i], name);
    }
    if (is_new || sql_parse_known_variable(&reader->parse, name) > 0) {
        add(search, colon, 1 + length, name, form);
    }
}

static void search_quotes(const struct splice_search *search, const struct sql_token *token) {
    bool escapes = (*token->start | 0x20) == 'e' || sql_is_innodb(search->reader->lexer.dialect);
    enum sql_splice_form form = token->kind == SQL_TOKEN_NAME || *token->start == '$' ? SQL_SPLICE_IN_CODE
                                : escapes                                             ? SQL_SPLICE_IN_ESCAPES
                                                                                      : SQL_SPLICE_IN_STRING;
    for (const char *at = token->start; at < token->start + token->length; at++) {
        if (*at == ':' && at[-1] != ':' && is_name_character(at[1])) {
            add_if_known(search, at, form);
        }
        at += escapes && *at == '\\';
    }
}

/* Whether the statement assigns the @x behind `before`. In a list behind INTO, each one is a target. */
static bool is_target(const struct sql_token *before, struct sql_lexer behind, bool is_in_list) {
    struct sql_token next = sql_token_next(&behind);
    bool has_comma = sql_token_is(before, ",");
    return sql_token_is(&next, ":=") || sql_token_is(before, "into") || (has_comma && is_in_list) ||
           ((has_comma || sql_token_is(before, "set")) && sql_token_is(&next, "="));
}

void sql_splice_find(struct sql_reader *reader, struct sql_lexer range, struct sql_statement *statement) {
    const struct splice_search search = {reader, statement, range.at};
    struct sql_token before = {0};
    bool is_in_list = false;
    int subscripts = 0; /* in a[1:n], the colon begins no variable */
    for (struct sql_token token;
         !reader->mistake->found && (token = sql_verbatim_token(reader, &range)).kind != SQL_TOKEN_END;) {
        bool is_host =
            before.kind != SQL_TOKEN_SYMBOL && before.length > 0 && before.start + before.length == token.start;
        const char *name =
            token.kind == SQL_TOKEN_VARIABLE ? sql_token_text(reader->arena, &token, range.dialect) : NULL;
        if (token.kind == SQL_TOKEN_UNCLOSED) {
            sql_refuse(reader->mistake, token.place, "this %s is never closed",
                       *token.start == '/' ? "comment" : "quote");
        } else if (name != NULL && *token.start == ':') {
            add(&search, token.start, token.length, name, token.start[1] == '\'' ? SQL_SPLICE_TEXT : SQL_SPLICE_VALUE);
        } else if (name != NULL && sql_is_innodb(range.dialect) && token.start[1] != '@' && !is_host) {
            if (is_target(&before, range, is_in_list)) {
                sql_push(reader->arena, &statement->stores, variable_of(&search, name));
            } else {
                add(&search, token.start, token.length, name, SQL_SPLICE_USER);
            }
        } else if (reader->parse.splices && (token.kind == SQL_TOKEN_STRING || token.kind == SQL_TOKEN_NAME)) {
            search_quotes(&search, &token);
        } else if (reader->parse.splices && sql_token_is(&token, ":") && subscripts == 0) {
            add_if_known(&search, token.start, SQL_SPLICE_IN_CODE);
        }
        subscripts += sql_token_is(&token, "[") - sql_token_is(&token, "]");
        is_in_list = sql_token_is(&token, "into") || (is_in_list && (name != NULL || sql_token_is(&token, ",")));
        before = token.kind == SQL_TOKEN_COMMENT ? before : token;
    }
}

/* ---- Variables of the server ---- */

static bool reads(const struct sql_expr *expr, size_t variable) {
    bool found = expr->op == SQL_VARIABLE && (size_t)expr->value == variable;
    for (size_t i = 0; i < expr->args.count; i++) {
        found |= reads(expr->args.items[i], variable);
    }
    return found;
}

static struct sql_statement *statement_at(const struct sql_script *script, size_t i) {
    size_t steps = script->setup.count, invariants = steps + script->steps.count;
    return i < steps                                   ? script->setup.items[i]
           : i < invariants                            ? script->steps.items[i - steps]
           : i < invariants + script->invariants.count ? script->invariants.items[i - invariants].statement
                                                       : NULL;
}

/* Removes the splices of @x, and refuses each use by the client. */
static void leave_to_server(struct sql_script *script, size_t variable, const struct sql_statement *assignment,
                            struct sql_mistake *mistake) {
    const char *name = script->variables.items[variable];
    bool is_lost = assignment->session < 0 && strncasecmp(assignment->text, "select", strlen("select")) == 0;
    struct sql_statement *statement;
    for (size_t i = 0; (statement = statement_at(script, i)) != NULL; i++) {
        bool is_used =
            statement->query != NULL && (reads(statement->query->items.items[0].expr, variable) ||
                                         (statement->stores.count > 0 && statement->stores.items[0] == variable));
        size_t kept = 0;
        for (size_t k = 0; k < statement->splices.count; k++) {
            struct sql_splice splice = statement->splices.items[k];
            if (splice.variable != variable) {
                statement->splices.items[kept++] = splice;
            }
            is_used |= splice.variable == variable && splice.form <= SQL_SPLICE_TEXT;
            if (splice.variable == variable && is_lost && statement->session >= 0) {
                sql_refuse(mistake, assignment->place,
                           "on a server, the sessions do not inherit @%s. Write SET @%s = (SELECT ...)", name, name);
            }
        }
        statement->splices.count = kept;
        if (is_used) {
            sql_refuse(
                mistake, statement->place.line > 0 ? statement->place : assignment->place,
                "SQL assigns @%s on the server, so the client cannot use it. Use \\set or \\gset with another name",
                name);
        }
    }
}

void sql_script_divide_variables(struct sql_script *script, struct sql_mistake *mistake) {
    bool *is_done = sql_arena_new(&script->arena, script->variables.count + 1, sizeof *is_done);
    const struct sql_statement *statement;
    for (size_t i = 0; (statement = statement_at(script, i)) != NULL; i++) {
        for (size_t k = 0; k < statement->stores.count && statement->command < SQL_ASSIGN; k++) {
            if (!is_done[statement->stores.items[k]]) {
                is_done[statement->stores.items[k]] = true;
                leave_to_server(script, statement->stores.items[k], statement, mistake);
            }
        }
    }
}

/* sql_parse_term.c - the operands of expressions: literals, columns, calls, CASE and brackets.
 *
 * Different spellings of one thing become one tree here. For example, ifnull() and nvl() become COALESCE, and
 * INTERVAL n DAY becomes n times one day. A quoted literal gets no type yet, because that depends on the value that
 * it meets. */
#include <string.h>

#include "sim/sql/data/sql_function.h"
#include "sim/sql/read/sql_grammar.h"

static const char units[] = "microsecond|second|minute|hour|day|week|month|quarter|year";

/* ---- Literals ---- */

/* The digits of a binary string, spelt as PostgreSQL prints them. */
static struct sql_expr *bytes_value(struct sql_parser *parser, struct sql_place place, const char *digits) {
    size_t length = strlen(digits);
    char *text = sql_arena_new(parser->arena, 1, length + 3);
    text[0] = '\\';
    text[1] = 'x';
    memcpy(text + 2, digits, length + 1);
    return sql_node_text(parser, place, sql_lower_case(text));
}

static struct sql_expr *read_number(struct sql_parser *parser) {
    struct sql_place place = parser->at->place;
    bool negative = sql_accept(parser, "-");
    const struct sql_token *token = sql_take(parser);
    const char *digits = token->start;
    if (token->length > 1 && (digits[1] == 'x' || digits[1] == 'X') && !negative) {
        struct sql_expr *bytes = bytes_value(parser, place, sql_token_text(parser->arena, token, parser->written) + 2);
        bytes->name = "0x";
        if (parser->written == SQL_POSTGRES || parser->written == SQL_SQLITE) {
            sql_hex_to_number(parser->file->values, bytes, parser->file->mistake);
        }
        return bytes;
    }
    if (parser->at->start == digits + token->length && parser->at->kind == SQL_TOKEN_WORD &&
        (*parser->at->start == '_' || (*digits == '0' && strchr("bBoO", *parser->at->start) != NULL))) {
        sql_stop_unmodelled(parser, place,
                            "ccsim does not model this spelling of a number; write only its decimal digits");
    }
    if (negative) {
        char *text = sql_arena_new(parser->arena, 1, token->length + 2);
        text[0] = '-';
        memcpy(text + 1, digits, token->length);
        digits = text;
    }
    struct sql_values *values = parser->file->values;
    int64_t value = sql_number(values, digits, token->length + negative);
    if (value == SQL_NULL) {
        values->failure = (struct sql_failure){0};
        sql_stop_unmodelled(parser, place, "this number is out of the range that ccsim models");
    }
    bool is_lowest = negative && token->length == 19 && strspn(digits + 1, "0123456789") == 19 &&
                     strcmp(digits, "-9223372036854775808") <= 0; /* a bigint, although it is stored as a decimal */
    return sql_node_value(parser, place, value, sql_is_integer(value) || is_lowest ? SQL_INTEGER : SQL_DECIMAL);
}

/* pgbench also replaces the variables inside a string, except behind two colons. */
static struct sql_expr *splice_variables(struct sql_parser *parser, struct sql_place place, const char *text) {
    struct sql_expr *joined = NULL;
    for (const char *at = text; (at = strchr(at, ':')) != NULL; at += strspn(at, ":")) {
        size_t length = sql_parse_known_variable(parser->file, at + 1);
        if (length > 0) {
            struct sql_expr *before =
                sql_node_text(parser, place, sql_arena_string(parser->arena, text, (size_t)(at - text)));
            struct sql_expr *variable = sql_expr_new(parser->arena, SQL_VARIABLE, place);
            variable->value =
                (int64_t)sql_parse_variable(parser->file, sql_arena_string(parser->arena, at + 1, length));
            joined = joined == NULL ? before : sql_expr_of(parser->arena, SQL_CONCAT, joined, before);
            joined = sql_expr_of(parser->arena, SQL_CONCAT, joined, variable);
            text = at + 1 + length;
        }
    }
    struct sql_expr *rest = sql_node_text(parser, place, text);
    return joined == NULL ? rest : sql_expr_of(parser->arena, SQL_CONCAT, joined, rest);
}

static struct sql_expr *read_string(struct sql_parser *parser) {
    const struct sql_token *token = sql_take(parser);
    const char *text = sql_token_text(parser->arena, token, parser->written);
    if (*token->start == 'x' || *token->start == 'X') {
        return bytes_value(parser, token->place, text);
    }
    if ((*token->start | 0x20) == 'e' && strchr(text, 0xff) != NULL) {
        sql_stop_unmodelled(
            parser, token->place,
            "ccsim does not model an escape for a zero byte, a surrogate or a byte above 127; write a code such as \\u00e9");
    }
    if (*token->start != 'b' && *token->start != 'B') {
        return (parser->file->splices ? splice_variables : sql_node_text)(parser, token->place, text);
    }
    size_t length = strspn(text, "01");
    int64_t bits = 0;
    if (text[length] != '\0' || length > 62) {
        sql_stop_unmodelled(parser, token->place, "a string of bits has at most 62 digits, and each is 0 or 1");
        length = 0;
    }
    for (size_t i = 0; i < length; i++) {
        bits = bits * 2 + (text[i] - '0');
    }
    return sql_node_value(parser, token->place, bits, SQL_INTEGER);
}

static struct sql_expr *times(struct sql_parser *parser, struct sql_expr *amount, const char *unit) {
    SCOPED_TEXT(text);
    if (strcmp(unit, "quarter") == 0) {
        text_add(&text, "3 months");
    } else {
        text_add(&text, "1 %s", unit);
    }
    struct sql_expr *one = sql_node_text(parser, amount->place, text_string(&text));
    return sql_expr_of(parser->arena, SQL_MULTIPLY, amount,
                       sql_node_cast(parser, one, (struct sql_type){.kind = SQL_INTERVAL}));
}

/* Starts at the unit. Only seconds keep a fraction. MySQL rounds a number, and a text is cut in all products. */
static struct sql_expr *count_of_units(struct sql_parser *parser, struct sql_expr *amount, bool is_quoted) {
    const char *text = is_quoted ? sql_text_in(parser, amount) : NULL;
    if (text != NULL && !sql_is_innodb(parser->written) && text[strspn(text, "0123456789.+- ")] != '\0') {
        sql_unmodelled(parser, "a unit behind this interval; write INTERVAL '90 minutes'");
    }
    if (text != NULL && parser->running == SQL_MYSQL && strchr(text, '.') != NULL && !sql_sees(parser, "second")) {
        sql_values_note(parser->file->values,
                        "in a change, MySQL rejects an INTERVAL with a fraction in quotes (error 1292)");
    }
    if (parser->written == SQL_POSTGRES && (!is_quoted || sql_sees(parser, "microsecond|week|quarter"))) {
        sql_values_note(parser->file->values,
                        "ccsim reads an INTERVAL as MySQL does. For PostgreSQL, write INTERVAL '2 weeks'");
    }

    if (is_quoted) {
        amount = sql_node_cast(parser, amount, (struct sql_type){.kind = SQL_DECIMAL});
    }
    if (sql_sees(parser, "second") || (amount->op == SQL_VALUE && sql_is_integer(amount->value))) {
        return amount;
    }
    if (!is_quoted) {
        return sql_node_cast(parser, amount, (struct sql_type){.kind = SQL_INTEGER});
    }
    struct sql_expr *whole = sql_node_call(parser, amount->place, "trunc");
    sql_expr_add(parser->arena, whole, amount);
    return whole;
}

/* INTERVAL '3 days', INTERVAL '3' DAY or INTERVAL n DAY. */
static struct sql_expr *read_interval(struct sql_parser *parser) {
    if (parser->running == SQL_SQLITE) {
        parser->statement->foreign_form = "INTERVAL";
    }

    struct sql_type interval = {.kind = SQL_INTERVAL};
    bool quoted = parser->at->kind == SQL_TOKEN_STRING;
    struct sql_expr *amount = quoted ? read_string(parser) : sql_read_operand(parser);
    if (!sql_sees(parser, units)) {
        if (!quoted) {
            sql_expected(parser, "a unit such as SECOND or DAY");
        }
        if (sql_is_innodb(parser->running)) {
            parser->statement->foreign_form = "an INTERVAL with its unit in quotes";
        }
        return sql_node_cast(parser, amount, interval);
    }
    amount = count_of_units(parser, amount, quoted);
    return times(parser, amount, sql_read_word(parser));
}

/* ---- Calls ---- */

static struct sql_expr *choice(struct sql_parser *parser, struct sql_expr *test, struct sql_expr *then,
                               struct sql_expr *otherwise) {
    struct sql_expr *expr = sql_expr_of(parser->arena, SQL_CASE, test, then);
    sql_expr_add(parser->arena, expr,
                 otherwise != NULL ? otherwise : sql_node_value(parser, test->place, SQL_NULL, SQL_UNKNOWN));
    return expr;
}

/* A source stands for generate_series among the items of a SELECT. */
static struct sql_expr *series_column(struct sql_parser *parser, const struct sql_expr *call) {
    struct sql_expr *column = sql_expr_new(parser->arena, SQL_COLUMN, call->place);
    column->table = column->name = call->name;
    if (parser->series == NULL || parser->series->count > 0) {
        sql_stop_unmodelled(parser, call->place,
                            "ccsim models generate_series only in FROM, or once among the items of a SELECT");
    } else {
        struct sql_source *source = sql_series_source(parser, call);
        sql_push(parser->arena, &source->columns, call->name);
        sql_push(parser->arena, parser->series, source);
    }
    return column;
}

/* Turns the functions that are other spellings of operators into these operators. */
static struct sql_expr *rewrite_call(struct sql_parser *parser, struct sql_expr *call) {
    static const struct {
        const char *name;
        size_t count; /* 0: one or more */
        enum sql_operator op;
    } operators[] = {{"coalesce", 0, SQL_COALESCE}, {"ifnull", 2, SQL_COALESCE}, {"nvl", 2, SQL_COALESCE},
                     {"isnull", 2, SQL_COALESCE},   {"isnull", 1, SQL_IS_NULL},  {"if", 3, SQL_CASE},
                     {"iif", 3, SQL_CASE},          {"mod", 2, SQL_REMAINDER}};
    struct sql_expr **args = call->args.items;
    size_t count = call->args.count;
    for (size_t i = 0; count > 0 && i < sizeof operators / sizeof *operators; i++) {
        if (sql_is_call(call, operators[i].name) && (operators[i].count == 0 || operators[i].count == count)) {
            call->op = operators[i].op;
            call->name = NULL;
        }
    }
    if (count == 1 && (sql_is_call(call, "values") || sql_is_call(call, "value")) && args[0]->op == SQL_COLUMN) {
        args[0]->table = "excluded";
        return args[0];
    }
    return sql_is_call(call, "generate_series") ? series_column(parser, call) : call;
}

static void read_arguments(struct sql_parser *parser, struct sql_expr *call) {
    if (sql_is_call(call, "extract") || sql_is_call(call, "timestampdiff") || sql_is_call(call, "timestampadd") ||
        sql_is_call(call, "dateadd")) {
        struct sql_expr *unit = sql_node_text(parser, call->place, sql_read_label(parser));
        sql_expr_add(parser->arena, call, unit);
        sql_expect(parser, "from|,");
    }
    if (sql_is_call(call, "make_interval")) {
        struct sql_expr *sum = NULL;
        do {
            const char *unit = sql_sees_name(parser) ? sql_read_word(parser) : "";
            if (!sql_accept(parser, "= >")) {
                sql_unmodelled(parser, "make_interval without names; write days => 2");
            }
            struct sql_expr *amount = sql_read_expression(parser);
            if (amount->type.kind == SQL_DECIMAL && strcmp(unit, "secs") != 0) {
                sql_stop(parser, amount->place, "make_interval takes a fraction only for secs (error 42883)");
            }
            struct sql_expr *term = times(parser, amount, unit);
            sum = sum == NULL ? term : sql_expr_of(parser->arena, SQL_ADD, sum, term);
        } while (sql_accept(parser, ","));
        sql_expr_add(parser->arena, call, sum);
    }
    if (sql_is_call(call, "trim")) {
        sql_accept(parser, "both from");
        sql_forbid(parser, "both|leading|trailing", "TRIM with BOTH, LEADING or TRAILING");
    }
    call->distinct = sql_accept(parser, "distinct");
    sql_accept(parser, "all");
    if (sql_sees(parser, ")") || (sql_is_call(call, "count") && sql_accept(parser, "*"))) {
        return;
    }
    const char *commas = sql_is_call(call, "json_object") ? ",|:|value" : ",";
    do {
        if (sql_phrase_at(sql_peek(parser, 1), "= >") > 0) {
            sql_unmodelled(parser, "named arguments");
        }
        struct sql_expr *argument = sql_read_expression(parser);
        sql_expr_add(parser->arena, call, argument);
    } while (sql_accept(parser, sql_is_call(call, "substring") ? ",|from|for" : commas));
    if (sql_is_call(call, "substring") && parser->running == SQL_POSTGRES && call->args.count == 2 &&
        call->args.items[1]->op == SQL_VALUE && sql_text_in(parser, call->args.items[1]) != NULL) {
        sql_stop_unmodelled(parser, call->place, "ccsim does not model substring with a pattern");
    }
    sql_forbid(parser, "order by|separator", "ORDER BY or SEPARATOR inside an aggregate");
}

/* Starts at the bracket behind the name. */
static struct sql_expr *read_call(struct sql_parser *parser, struct sql_place place, const char *name) {
    struct sql_expr *call =
        sql_node_call(parser, place, sql_lower_case(sql_arena_string(parser->arena, name, strlen(name))));
    sql_expect(parser, "(");
    read_arguments(parser, call);
    sql_expect(parser, ")");
    if (sql_accept(parser, "filter ( where")) {
        /* Aggregates skip NULL. */
        struct sql_expr *test = sql_read_expression(parser);
        if (call->args.count == 0) {
            sql_expr_add(parser->arena, call, sql_node_value(parser, place, 1, SQL_INTEGER));
        }
        call->args.items[0] = choice(parser, test, call->args.items[0], NULL);
        sql_expect(parser, ")");
    }
    if (sql_sees(parser, "over|within group")) {
        sql_stop_unmodelled(parser, place, "ccsim does not model window functions, such as %.40s() OVER", call->name);
    }
    return rewrite_call(parser, call);
}

static struct sql_expr *next_value(struct sql_parser *parser, struct sql_place place, const char *sequence) {
    struct sql_expr *call = sql_node_call(parser, place, "nextval");
    sql_expr_add(parser->arena, call, sql_node_text(parser, place, sequence));
    return call;
}

/* CAST(x AS t), MySQL's CONVERT(x, t) and CONVERT(x USING charset), and SQL Server's CONVERT(t, x). */
static struct sql_expr *read_cast(struct sql_parser *parser) {
    bool type_first = sql_token_is(sql_take(parser), "convert") && parser->written == SQL_SQLSERVER;
    struct sql_column_definition cast = {.type.kind = SQL_TEXT};
    sql_expect(parser, "(");
    if (type_first) {
        sql_read_type(parser, &cast);
        sql_expect(parser, ",");
    }
    struct sql_expr *value = sql_read_expression(parser);
    if (sql_accept(parser, "using")) {
        sql_read_word(parser);
    } else if (!type_first) {
        sql_expect(parser, "as|,");
        sql_reject_note_cast(parser);
        if (!sql_accept(parser, "char )")) {
            sql_read_type(parser, &cast);
        } else {
            parser->at--; /* without a length, MySQL does not cut the text */
        }
    }
    sql_expect(parser, ")");
    return sql_node_cast(parser, value, cast.type);
}

static struct sql_expr *read_case(struct sql_parser *parser, struct sql_place place) {
    struct sql_expr *expr = sql_expr_new(parser->arena, SQL_CASE, place);
    struct sql_expr *subject = sql_sees(parser, "when") ? NULL : sql_read_expression(parser);
    sql_expect(parser, "when");
    do {
        struct sql_expr *test = sql_read_expression(parser);
        sql_expr_add(parser->arena, expr, subject == NULL ? test : sql_expr_of(parser->arena, SQL_EQ, subject, test));
        sql_expect(parser, "then");
        sql_expr_add(parser->arena, expr, sql_read_expression(parser));
    } while (sql_accept(parser, "when"));
    sql_expr_add(parser->arena, expr,
                 sql_accept(parser, "else") ? sql_read_expression(parser)
                                            : sql_node_value(parser, place, SQL_NULL, SQL_UNKNOWN));
    sql_expect(parser, "end");
    return expr;
}

/* ---- Names and brackets ---- */

/* A column, table.*, or a call. */
static struct sql_expr *read_named(struct sql_parser *parser) {
    struct sql_expr *expr = sql_expr_new(parser->arena, SQL_COLUMN, parser->at->place);
    expr->name = sql_read_label(parser);
    while (sql_accept(parser, ".")) {
        expr->table = expr->name;
        if (sql_accept(parser, "*")) {
            expr->op = SQL_STAR;
            expr->name = NULL;
            return expr;
        }
        expr->name = sql_read_label(parser);
    }
    if (sql_sees(parser, "( + )")) {
        sql_unmodelled(parser, "the outer join (+); write LEFT JOIN");
    }
    if (sql_sees(parser, "(")) {
        sql_reject_note_call(parser, parser->at - 1);
        return read_call(parser, expr->place, expr->name);
    }
    if (expr->table != NULL && sql_same_name(expr->name, "nextval")) {
        return next_value(parser, expr->place, expr->table);
    }
    if (sql_same_name(expr->table, parser->new_row)) {
        expr->table = "excluded";
    }
    return expr;
}

static struct sql_expr *read_subquery(struct sql_parser *parser, enum sql_operator op, struct sql_place place) {
    struct sql_expr *expr = sql_expr_new(parser->arena, op, place);
    expr->query = sql_read_subquery(parser);
    return expr;
}

static struct sql_expr *read_brackets(struct sql_parser *parser) {
    struct sql_place place = parser->at->place;
    if (sql_begins_query(parser->at + 1)) {
        return read_subquery(parser, SQL_SCALAR, place);
    }
    struct sql_expr *row = sql_node_call(parser, place, "row");
    sql_take(parser);
    sql_read_expressions(parser, &row->args);
    sql_expect(parser, ")");
    return row->args.count == 1 ? row->args.items[0] : row;
}

/* Returns NULL if the word is no keyword here. */
static struct sql_expr *read_keyword(struct sql_parser *parser) {
    struct sql_place place = parser->at->place;
    enum sql_token_kind next = parser->at[1].kind;
    if (sql_accept(parser, "null")) {
        return sql_node_value(parser, place, SQL_NULL, SQL_UNKNOWN);
    }
    if (sql_sees(parser, "true|false")) {
        return sql_node_value(parser, place, sql_token_is(sql_take(parser), "true"), SQL_BOOLEAN);
    }
    if (sql_accept(parser, "default")) {
        return sql_expr_new(parser->arena, SQL_DEFAULT, place);
    }
    if (sql_accept(parser, "case")) {
        return read_case(parser, place);
    }
    if (sql_sees(parser, "exists (") && sql_accept(parser, "exists")) {
        return read_subquery(parser, SQL_EXISTS, place);
    }
    if (sql_sees(parser, "cast (|convert (")) {
        return read_cast(parser);
    }
    if (sql_accept(parser, "array [")) {
        struct sql_expr *array = sql_node_call(parser, place, "array");
        if (!sql_sees(parser, "]")) {
            sql_read_expressions(parser, &array->args);
        }
        sql_expect(parser, "]");
        return array;
    }
    if (sql_accept(parser, "next value for")) {
        return next_value(parser, place, sql_read_path(parser, NULL));
    }
    if (sql_sees(parser, "current_timestamp|localtimestamp|localtime|sysdate|systimestamp|current_date|current_time")) {
        const char *name = sql_sees(parser, "current_date|current_time|sysdate") ? sql_read_word(parser) : NULL;
        parser->at += name == NULL;
        struct sql_expr *call = sql_node_call(parser, place, name != NULL ? name : "now");
        if (!sql_accept(parser, "( )") && sql_accept(parser, "(")) {
            sql_read_expressions(parser, &call->args);
            sql_expect(parser, ")");
        }
        return call;
    }
    if (sql_sees(parser, "interval") && (next == SQL_TOKEN_STRING || next == SQL_TOKEN_NUMBER ||
                                         next == SQL_TOKEN_VARIABLE || sql_is_innodb(parser->written))) {
        sql_take(parser);
        return read_interval(parser);
    }
    if (next == SQL_TOKEN_STRING && *parser->at->start == '_') {
        sql_take(parser); /* a character set */
        return read_string(parser);
    }
    if ((next == SQL_TOKEN_STRING &&
         sql_sees(parser, "date|time|timestamp|timestamptz|uuid|json|jsonb|numeric|text")) ||
        sql_sees(parser, "timestamp with|timestamp without")) {
        struct sql_column_definition cast = {0};
        sql_read_type(parser, &cast);
        if (parser->at->kind != SQL_TOKEN_STRING) {
            sql_expected(parser, "a string");
        }
        return sql_node_cast(parser, read_string(parser), cast.type);
    }
    return sql_sees(parser, "values (") ? read_named(parser) : NULL;
}

struct sql_expr *sql_read_term(struct sql_parser *parser) {
    const struct sql_token *token = parser->at;
    struct sql_expr *expr = NULL;
    switch (token->kind) {
    case SQL_TOKEN_NUMBER: return read_number(parser);
    case SQL_TOKEN_STRING: return read_string(parser);
    case SQL_TOKEN_VARIABLE:
        expr = sql_expr_new(parser->arena, SQL_VARIABLE, token->place);
        expr->value = (int64_t)sql_read_variable(parser);
        return expr;
    case SQL_TOKEN_NAME:
        if (sql_is_innodb(parser->written) && *token->start != '`' && *token->start != '[' &&
            !sql_token_is(token + 1, ".")) {
            return read_string(parser);
        }
        return read_named(parser);
    case SQL_TOKEN_WORD:
        expr = read_keyword(parser);
        if (expr != NULL || sql_sees_name(parser)) {
            return expr != NULL ? expr : read_named(parser);
        }
        break;
    case SQL_TOKEN_PLACEHOLDER:
        sql_stop(parser, token->place, "%.*s is a placeholder; write the value in its place",
                 (int)(token->length < 40 ? token->length : 40), token->start);
        break;
    default:
        if (sql_sees(parser, "(")) {
            return read_brackets(parser);
        }
        if (sql_sees(parser, "-") && token[1].kind == SQL_TOKEN_NUMBER) {
            return read_number(parser);
        }
    }
    sql_expected(parser, "a value");
    return sql_node_value(parser, token->place, SQL_NULL, SQL_UNKNOWN);
}

/* sql_parse_expression.c - operators, by precedence climbing, and their rewriting to the few of sql_syntax.h.
 *
 * An operator that ccsim cannot compute becomes a call of a function with the operator's name. The compiler refuses it
 * only if a statement needs it, so a dump may use it on other tables. */
#include <string.h>

#include "sim/sql/read/sql_grammar.h"

/* ---- The operators of each product, and how tightly each binds ---- */

/* A higher level binds more tightly. These levels are the same in all products. */
enum { SQL_AT_OR = 1, SQL_AT_NOT = 4, SQL_AT_OPERAND = 9, SQL_AT_SIGN = 15 };

/* What follows the operator. */
enum sql_infix_form {
    SQL_INFIX_PLAIN,
    SQL_INFIX_COMPARISON,
    SQL_INFIX_IS,
    SQL_INFIX_NULL_TEST,
    SQL_INFIX_IN,
    SQL_INFIX_BETWEEN,
    SQL_INFIX_XOR
};

struct sql_infix {
    enum sql_infix_form form;
    enum sql_operator op;
    const char *function; /* for SQL_FUNCTION. NULL stands for the operator's own spelling */
    int level;            /* 0: there is no operator */
    size_t tokens;
    bool is_negated;
};

/* The first column serves the algorithms that model no product, so it accepts the operators of all products. */
static const int level_columns[SQL_DIALECTS] = {
    [SQL_STANDARD] = 0, [SQL_POSTGRES] = 1,  [SQL_MYSQL] = 2, [SQL_MARIADB] = 2,
    [SQL_SQLITE] = 3,   [SQL_SQLSERVER] = 4, [SQL_ORACLE] = 5};

/* The level 0 means that the product lacks the operator, or that it has another meaning in another row. */
static const struct precedence_row {
    const char *phrase;
    uint8_t levels[6];
    enum sql_infix_form form;
    enum sql_operator op;
    const char *function;
} operators[] = {
    /* clang-format off */
    /*                           any  PG  My  Lite MS  Ora */
    {"or",                       { 1,  1,  1,  1,  1,  1}, SQL_INFIX_PLAIN, SQL_OR, NULL},
    {"||",                       { 0,  0,  1,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_OR, NULL},
    {"xor",                      { 2,  0,  2,  0,  0,  0}, SQL_INFIX_XOR, SQL_NE, NULL},
    {"and",                      { 3,  3,  3,  3,  3,  3}, SQL_INFIX_PLAIN, SQL_AND, NULL},
    {"&&",                       { 0,  0,  3,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_AND, NULL},
    {"is",                       { 5,  5,  6,  6,  6,  6}, SQL_INFIX_IS, SQL_SAME, NULL},
    {"isnull|notnull",           { 5,  5,  0,  6,  0,  0}, SQL_INFIX_NULL_TEST, SQL_IS_NULL, NULL},
    {"=",                        { 6,  6,  6,  6,  6,  6}, SQL_INFIX_COMPARISON, SQL_EQ, NULL},
    {"==",                       { 6,  0,  0,  6,  0,  0}, SQL_INFIX_COMPARISON, SQL_EQ, NULL},
    {"<>|!=",                    { 6,  6,  6,  6,  6,  6}, SQL_INFIX_COMPARISON, SQL_NE, NULL},
    {"<=>",                      { 6,  0,  6,  0,  0,  0}, SQL_INFIX_COMPARISON, SQL_SAME, NULL},
    {"<",                        { 6,  6,  6,  8,  6,  6}, SQL_INFIX_COMPARISON, SQL_LT, NULL},
    {"<=",                       { 6,  6,  6,  8,  6,  6}, SQL_INFIX_COMPARISON, SQL_LE, NULL},
    {">",                        { 6,  6,  6,  8,  6,  6}, SQL_INFIX_COMPARISON, SQL_GT, NULL},
    {">=",                       { 6,  6,  6,  8,  6,  6}, SQL_INFIX_COMPARISON, SQL_GE, NULL},
    {"between|not between",      { 8,  8,  7,  6,  6,  6}, SQL_INFIX_BETWEEN, SQL_AND, NULL},
    {"in|not in",                { 8,  8,  8,  6,  6,  6}, SQL_INFIX_IN, SQL_IN, NULL},
    {"like|not like",            { 8,  8,  8,  6,  6,  6}, SQL_INFIX_COMPARISON, SQL_LIKE, NULL},
    {"ilike|not ilike",          { 8,  8,  0,  0,  0,  0}, SQL_INFIX_COMPARISON, SQL_ILIKE, NULL},
    {"regexp|not regexp",        { 8,  0,  8,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "regexp_like"},
    {"rlike|not rlike",          { 8,  0,  8,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "regexp_like"},
    {"similar to|not similar to",{ 8,  8,  0,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "SIMILAR TO"},
    {"glob|not glob",            { 0,  0,  0,  6,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "GLOB"},
    {"~~|!~~",                   { 9,  9,  0,  0,  0,  0}, SQL_INFIX_COMPARISON, SQL_LIKE, NULL},
    {"~~*|!~~*",                 { 9,  9,  0,  0,  0,  0}, SQL_INFIX_COMPARISON, SQL_ILIKE, NULL},
    {"~|!~",                     { 9,  9,  0,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "~"},
    {"~*|!~*",                   { 9,  9,  0,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "~*"},
    {"&&|#>|#>>|@>|<@",          { 9,  9,  0,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, NULL},
    {"->|->>",                   { 9,  9, 15, 14,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, NULL},
    {"||",                       { 9,  9,  0, 14, 12, 12}, SQL_INFIX_PLAIN, SQL_CONCAT, NULL},
    {"|",                        { 9,  9,  9,  9, 12,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "bitor"},
    {"&",                        { 9,  9, 10,  9, 12,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "bitand"},
    {"<<|>>",                    { 9,  9, 11,  9, 12,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, NULL},
    {"#",                        { 9,  9,  0,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "bitxor"},
    {"^",                        { 0,  0, 14,  0, 12,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "bitxor"},
    {"+",                        {12, 12, 12, 12, 12, 12}, SQL_INFIX_PLAIN, SQL_ADD, NULL},
    {"-",                        {12, 12, 12, 12, 12, 12}, SQL_INFIX_PLAIN, SQL_SUBTRACT, NULL},
    {"*",                        {13, 13, 13, 13, 13, 13}, SQL_INFIX_PLAIN, SQL_MULTIPLY, NULL},
    {"/",                        {13, 13, 13, 13, 13, 13}, SQL_INFIX_PLAIN, SQL_DIVIDE, NULL},
    {"%",                        {13, 13, 13, 13, 13, 13}, SQL_INFIX_PLAIN, SQL_REMAINDER, NULL},
    {"mod",                      {13,  0, 13,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_REMAINDER, NULL},
    {"div",                      {13,  0, 13,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, NULL},
    {"^",                        {14, 14,  0,  0,  0,  0}, SQL_INFIX_PLAIN, SQL_FUNCTION, "power"},
    /* clang-format on */
};

/* The dialect whose operators apply. The commands of a client have those of pgbench under every product. */
static enum sql_dialect operator_dialect(const struct sql_parser *parser) {
    return parser->is_client ? SQL_STANDARD : parser->written;
}

/* Refuses the `count` tokens at the cursor as an operator that the product lacks. */
static void refuse_operator(struct sql_parser *parser, size_t count) {
    const struct sql_token *last = sql_peek(parser, count - 1);
    sql_stop(parser, parser->at->place, "%s has no operator %.*s%s", dialect_table[operator_dialect(parser)].name,
             (int)last->length, last->start,
             *last->start == '#' ? "; begin a comment with --" : "; -a chooses another product");
}

/* In a phrase, the bar separates alternatives, so the operators that consist of bars need their own test. */
static size_t tokens_of(const struct sql_token *token, const struct precedence_row *row) {
    return *row->phrase == '|' ? sql_token_is(token, row->phrase) : sql_phrase_at(token, row->phrase);
}

/* The operator at the cursor. It refuses an operator that only other products have. */
static struct sql_infix find_operator(struct sql_parser *parser) {
    enum sql_dialect dialect = operator_dialect(parser);
    const struct sql_token *token = parser->at;
    if (dialect == SQL_SQLITE && sql_sees(parser, "not null")) {
        return (struct sql_infix){SQL_INFIX_NULL_TEST, SQL_IS_NULL, NULL, 6, 2, true};
    }
    if (parser->is_client && sql_is_innodb(parser->written) && sql_token_is(token, "||")) {
        sql_stop(parser, token->place, "pgbench has no operator ||; write OR or concat()");
    }
    size_t foreign = 0;
    for (size_t i = 0; i < sizeof operators / sizeof *operators && parser->at != parser->last; i++) {
        const struct precedence_row *row = &operators[i];
        size_t count = tokens_of(token, row);
        int level = row->levels[level_columns[dialect]];
        if (count > 0 && level > 0) {
            bool is_negated = sql_sees(parser, "not|notnull|!~|!~*|!~~|!~~*");
            return (struct sql_infix){row->form, row->op, row->function, level, count, is_negated};
        }
        foreign = count > 0 ? count : foreign;
    }
    if (foreign > 0 && !sql_phrase_at(token + 1, ",|from")) { /* otherwise the word is an alias */
        refuse_operator(parser, foreign);
    }
    if (token->kind == SQL_TOKEN_PLACEHOLDER && *token->start == '?' && sql_has_postgres_values(dialect)) {
        sql_unmodelled(parser, "the operator ? of JSON");
    }
    sql_forbid(parser, "overlaps (", "OVERLAPS");
    sql_forbid(parser, "member of", "the operator MEMBER OF");
    sql_forbid(parser, "@ @", "the operator @@");
    sql_forbid(parser, ":=", "an assignment inside an expression; write SELECT ... INTO @name");
    return (struct sql_infix){0};
}

static struct sql_expr *read_from(struct sql_parser *parser, int least);

/* ---- Nodes ---- */

struct sql_expr *sql_node_value(struct sql_parser *parser, struct sql_place place, int64_t value, enum sql_kind kind) {
    struct sql_expr *expr = sql_expr_new(parser->arena, SQL_VALUE, place);
    expr->value = value;
    expr->type.kind = kind;
    return expr;
}

struct sql_expr *sql_node_text(struct sql_parser *parser, struct sql_place place, const char *text) {
    return sql_node_value(parser, place, sql_text(parser->file->values, text, strlen(text)), SQL_UNKNOWN);
}

struct sql_expr *sql_node_call(struct sql_parser *parser, struct sql_place place, const char *name) {
    struct sql_expr *expr = sql_expr_new(parser->arena, SQL_FUNCTION, place);
    expr->name = name;
    return expr;
}

struct sql_expr *sql_node_cast(struct sql_parser *parser, struct sql_expr *value, struct sql_type type) {
    if (sql_is_call(value, "array")) {
        if (value->args.count > 0) {
            return value;
        }
        value = sql_node_text(parser, value->place, "{}");
    }
    struct sql_expr *cast = sql_expr_of(parser->arena, SQL_CAST, value, NULL);
    cast->type = type;
    cast->value = 1;
    return cast;
}

bool sql_is_call(const struct sql_expr *expr, const char *name) {
    return expr->op == SQL_FUNCTION && strcmp(expr->name, name) == 0;
}

const char *sql_text_in(const struct sql_parser *parser, const struct sql_expr *expr) {
    while (expr->op == SQL_CAST) {
        expr = expr->args.items[0];
    }
    bool is_text = expr->op == SQL_VALUE && sql_kind_of(parser->file->values, expr->value) == SQL_TEXT;
    return is_text ? sql_text_of(parser->file->values, expr->value) : NULL;
}

static struct sql_expr *negate_if(struct sql_parser *parser, bool negated, struct sql_expr *expr) {
    return negated ? sql_expr_of(parser->arena, SQL_NOT, expr, NULL) : expr;
}

/* Joins with AND or OR, and keeps a chain in one node. `chain` may be NULL. */
static struct sql_expr *join(struct sql_parser *parser, enum sql_operator op, struct sql_expr *chain,
                             struct sql_expr *next) {
    if (chain == NULL) {
        return next;
    }
    if (chain->op != op) {
        chain = sql_expr_of(parser->arena, op, chain, NULL);
    }
    for (size_t i = 0; i < (next->op == op ? next->args.count : 1); i++) {
        sql_expr_add(parser->arena, chain, next->op == op ? next->args.items[i] : next);
    }
    return chain;
}

/* Whether the test compares `column` with constants. */
static bool lists_choices(const struct sql_expr *test, const struct sql_expr *column) {
    if (test->op != SQL_EQ && test->op != SQL_IN) {
        return false;
    }
    const struct sql_expr *left = test->args.items[0];
    bool lists = left->op == SQL_COLUMN && sql_same_name(left->name, column->name) &&
                 (left->table == column->table || sql_same_name(left->table, column->table));
    for (size_t i = 1; lists && i < test->args.count; i++) {
        const struct sql_expr *choice = test->args.items[i];
        choice = choice->op == SQL_CAST ? choice->args.items[0] : choice;
        lists = choice->op == SQL_VALUE || choice->op == SQL_VARIABLE;
    }
    return lists;
}

/* a = 1 OR a = 2 becomes a IN (1, 2), for which a plan can use an index. */
static struct sql_expr *merge_choices(struct sql_parser *parser, struct sql_expr *expr) {
    if (expr->op != SQL_OR || expr->args.items[0]->args.count == 0) {
        return expr;
    }
    struct sql_expr *column = expr->args.items[0]->args.items[0];
    for (size_t i = 0; i < expr->args.count; i++) {
        if (!lists_choices(expr->args.items[i], column)) {
            return expr;
        }
    }
    struct sql_expr *in = sql_expr_of(parser->arena, SQL_IN, column, NULL);
    for (size_t i = 0; i < expr->args.count; i++) {
        for (size_t j = 1; j < expr->args.items[i]->args.count; j++) {
            sql_expr_add(parser->arena, in, expr->args.items[i]->args.items[j]);
        }
    }
    return in;
}

/* ---- Comparisons ---- */

/* Compares two values or two rows. */
static struct sql_expr *compare(struct sql_parser *parser, enum sql_operator op, struct sql_expr *a,
                                struct sql_expr *b) {
    if (!sql_is_call(a, "row") || !sql_is_call(b, "row") || !sql_operator_compares(op)) {
        return sql_expr_of(parser->arena, op, a, b);
    }
    size_t count = a->args.count;
    if (count != b->args.count || count == 0) {
        sql_stop(parser, b->place, "a row of %zu values is compared with a row of %zu", count, b->args.count);
        return a;
    }
    struct sql_expr **left = a->args.items, **right = b->args.items, *result = NULL;
    if (op == SQL_EQ || op == SQL_NE || op == SQL_SAME) {
        for (size_t i = 0; i < count; i++) {
            result = join(parser, op == SQL_NE ? SQL_OR : SQL_AND, result,
                          sql_expr_of(parser->arena, op, left[i], right[i]));
        }
        return result;
    }
    /* (a, b) < (x, y) is a <= x AND (a < x OR b < y). The first part bounds the scan of an index.
     * MySQL and MariaDB use no index for it, so there it is a < x OR (a <= x AND b < y). */
    bool less = op == SQL_LT || op == SQL_LE;
    result = sql_expr_of(parser->arena, op, left[count - 1], right[count - 1]);
    for (size_t i = count - 1; i-- > 0;) {
        struct sql_expr *strict = sql_expr_of(parser->arena, less ? SQL_LT : SQL_GT, left[i], right[i]);
        struct sql_expr *weak = sql_expr_of(parser->arena, less ? SQL_LE : SQL_GE, left[i], right[i]);
        result = sql_is_innodb(parser->running)
                     ? sql_expr_of(parser->arena, SQL_OR, strict, sql_expr_of(parser->arena, SQL_AND, weak, result))
                     : sql_expr_of(parser->arena, SQL_AND, weak, sql_expr_of(parser->arena, SQL_OR, strict, result));
    }
    return result;
}

static struct sql_expr *in_query(struct sql_parser *parser, struct sql_expr *value, struct sql_query *query) {
    if (sql_is_call(value, "row")) {
        return sql_rewrite_row_in(parser, value, query);
    }
    struct sql_expr *in = sql_expr_of(parser->arena, SQL_IN_QUERY, value, NULL);
    in->query = query;
    return in;
}

/* Compares with each choice, and joins the results with AND or OR. */
static struct sql_expr *compare_each(struct sql_parser *parser, enum sql_operator op, enum sql_operator joint,
                                     struct sql_expr *value, const struct sql_exprs *choices) {
    if (choices->count == 0) {
        return sql_node_value(parser, value->place, joint == SQL_AND, SQL_BOOLEAN);
    }
    bool is_in = op == SQL_EQ && joint == SQL_OR && !sql_is_call(value, "row");
    if (sql_is_call(value, "row") && value->args.count > SQL_KEY_COLUMNS_MAX) {
        sql_stop_unmodelled(parser, value->place, "the row has more than %d values", SQL_KEY_COLUMNS_MAX);
        return value;
    }
    struct sql_expr *result = is_in ? sql_expr_of(parser->arena, SQL_IN, value, NULL) : NULL;
    for (size_t i = 0; i < choices->count; i++) {
        if (is_in) {
            sql_expr_add(parser->arena, result, choices->items[i]);
        } else {
            result = join(parser, joint, result, compare(parser, op, value, choices->items[i]));
        }
    }
    return result;
}

static struct sql_expr *read_in(struct sql_parser *parser, struct sql_expr *value) {
    if (sql_sees(parser, "(") && sql_begins_query(parser->at + 1)) {
        struct sql_query *query = sql_read_subquery(parser);
        return in_query(parser, value, query);
    }
    struct sql_exprs choices = {0};
    sql_expect(parser, "(");
    if (!sql_sees(parser, ")")) {
        sql_read_expressions(parser, &choices);
    }
    sql_expect(parser, ")");
    if (choices.count == 1 && choices.items[0]->op == SQL_SCALAR) {
        return in_query(parser, value, choices.items[0]->query);
    }
    return compare_each(parser, SQL_EQ, SQL_OR, value, &choices);
}

/* The elements of ARRAY[1, 2] or '{1,2}'. */
static struct sql_exprs elements_of(struct sql_parser *parser, const struct sql_expr *array) {
    if (sql_is_call(array, "array")) {
        return array->args;
    }
    struct sql_exprs elements = {0};
    const char *text = sql_text_in(parser, array);
    if (text == NULL || text[0] != '{' || text[strlen(text) - 1] != '}' || strpbrk(text + 1, "\"\\{") != NULL) {
        sql_stop_unmodelled(parser, array->place, "ccsim does not model this array; write ARRAY[a, b] or IN (a, b)");
        return elements;
    }
    for (text++; *text != '\0' && *text != '}';) {
        size_t length = strcspn(text, ",}");
        const char *word = text_trim(sql_arena_string(parser->arena, text, length));
        struct sql_expr *element = sql_node_text(parser, array->place, word);
        element->value = sql_same_name(word, "null") ? SQL_NULL : element->value;
        sql_push(parser->arena, &elements, element);
        text += length + 1;
    }
    return elements;
}

static struct sql_expr *read_quantified(struct sql_parser *parser, enum sql_operator op, struct sql_expr *value) {
    bool all = sql_token_is(sql_take(parser), "all");
    bool negated = all && op == SQL_NE;
    if (sql_begins_query(sql_peek(parser, 1))) {
        if (!negated && (all || op != SQL_EQ)) {
            sql_unmodelled(parser, "ANY or ALL of a subquery, except = ANY and <> ALL");
        }
        struct sql_query *query = sql_read_subquery(parser);
        return negate_if(parser, negated, in_query(parser, value, query));
    }
    struct sql_exprs choices = elements_of(parser, sql_read_term(parser));
    if (negated) {
        return negate_if(parser, true, compare_each(parser, SQL_EQ, SQL_OR, value, &choices));
    }
    return compare_each(parser, op, all ? SQL_AND : SQL_OR, value, &choices);
}

/* Starts behind ESCAPE. Returns the pattern with the backslash as its escape. */
static struct sql_expr *read_escape(struct sql_parser *parser, struct sql_expr *written) {
    struct sql_place place = parser->at->place;
    const char *escape = sql_text_in(parser, sql_read_operand(parser)), *pattern = sql_text_in(parser, written);
    bool has_escapes = sql_has_postgres_values(parser->running) || sql_is_innodb(parser->running);
    bool is_known = escape != NULL && pattern != NULL && strlen(escape) <= 1;
    if (has_escapes ? sql_same_name(escape, "\\") : is_known && strpbrk(pattern, escape) == NULL) {
        return written;
    }
    if (!is_known || !has_escapes) {
        sql_stop_unmodelled(parser, place, "ccsim does not model ESCAPE with this pattern");
        return written;
    }
    char *plain = sql_arena_new(parser->arena, 2, strlen(pattern) + 1), *out = plain;
    for (const char *at = pattern; *at != '\0'; at++) {
        if (*at == *escape || *at == '\\') {
            *out++ = '\\';
        }
        at += *at == *escape && at[1] != '\0';
        *out++ = *at;
    }
    return sql_node_text(parser, written->place, plain);
}

/* Reads the last operand of a comparison. PostgreSQL rejects a chain such as a < b < c. */
static struct sql_expr *read_right(struct sql_parser *parser, int level) {
    struct sql_expr *right = read_from(parser, level + 1);
    if (operator_dialect(parser) == SQL_POSTGRES && level < SQL_AT_OPERAND && !sql_sees(parser, ",|)") &&
        find_operator(parser).level == level) {
        sql_stop(parser, parser->at->place, "PostgreSQL needs brackets in a chain of comparisons (error 42601)");
    }
    return right;
}

static struct sql_expr *read_compared(struct sql_parser *parser, struct sql_infix infix, struct sql_expr *left) {
    if (sql_sees(parser, "any (|some (|all (")) {
        return read_quantified(parser, infix.op, left);
    }
    struct sql_expr *right = read_right(parser, infix.level);
    if ((infix.op == SQL_LIKE || infix.op == SQL_ILIKE) && sql_accept(parser, "escape")) {
        right = read_escape(parser, right);
    }
    return compare(parser, infix.op, left, right);
}

/* In SQLite, any operand may follow IS, so x IS NULL + 1 compares x with a sum. */
static struct sql_expr *read_is(struct sql_parser *parser, int level, struct sql_expr *left) {
    bool negated = sql_accept(parser, "not"), is_sqlite = operator_dialect(parser) == SQL_SQLITE;
    if (sql_accept(parser, "unknown")) {
        return negate_if(parser, negated, sql_expr_of(parser->arena, SQL_IS_NULL, left, NULL));
    }
    if (sql_sees(parser, "distinct from") && sql_is_innodb(operator_dialect(parser))) {
        sql_stop(parser, parser->at->place, "MySQL and MariaDB have no IS DISTINCT FROM (error 1064); write <=>");
    }
    bool is_distinct = sql_accept(parser, "distinct from");
    if (!is_distinct && !is_sqlite && !sql_sees(parser, "null|true|false")) {
        sql_expected(parser, "NULL, TRUE, FALSE or DISTINCT FROM");
    }
    struct sql_expr *right = is_distinct || is_sqlite ? read_right(parser, level) : sql_read_term(parser), *test;
    if (right->op == SQL_VALUE && right->value == SQL_NULL) {
        test = sql_expr_of(parser->arena, SQL_IS_NULL, left, NULL);
    } else if (right->op == SQL_VALUE && right->type.kind == SQL_BOOLEAN && (is_sqlite || !is_distinct)) {
        right->value = !right->value; /* NOT turns MySQL's numbers into truth values */
        test = sql_expr_of(parser->arena, SQL_SAME, negate_if(parser, true, left), right);
    } else {
        test = compare(parser, SQL_SAME, left, right);
    }
    return negate_if(parser, negated != is_distinct, test);
}

/* In MySQL, a second BETWEEN belongs to the upper bound. */
static struct sql_expr *read_between(struct sql_parser *parser, int level, struct sql_expr *value) {
    sql_forbid(parser, "symmetric", "BETWEEN SYMMETRIC");
    struct sql_expr *low = compare(parser, SQL_GE, value, read_from(parser, SQL_AT_NOT));
    sql_expect(parser, "and");
    struct sql_expr *high = read_right(parser, level - sql_is_innodb(operator_dialect(parser)));
    return join(parser, SQL_AND, low, compare(parser, SQL_LE, value, high));
}

/* ---- Precedence ---- */

/* Starts behind the [ of array[first:last]. */
static struct sql_expr *read_slice(struct sql_parser *parser, struct sql_expr *array) {
    struct sql_expr *slice = sql_expr_of(parser->arena, SQL_FUNCTION, array, sql_read_operand(parser));
    slice->name = "[:]";
    if (!sql_accept(parser, ":")) {
        sql_stop_unmodelled(parser, array->place,
                            "ccsim does not model the elements of arrays, only slices such as a[1:2]");
    }
    sql_expr_add(parser->arena, slice, sql_read_operand(parser));
    sql_expect(parser, "]");
    return slice;
}

static struct sql_expr *read_postfix(struct sql_parser *parser) {
    struct sql_expr *expr = sql_read_term(parser);
    while (!sql_sees(parser, ",|)")) {
        struct sql_column_definition cast = {0};
        if (sql_accept(parser, ":: regclass")) {
            continue;
        }
        if (sql_accept(parser, "::")) {
            sql_read_type(parser, &cast);
            expr = sql_node_cast(parser, expr, cast.type);
        } else if (!parser->leaves_collation && sql_accept(parser, "collate")) {
            cast.type.kind = SQL_TEXT;
            sql_read_collation(parser, &cast.type);
            expr = sql_node_cast(parser, expr, cast.type);
        } else if (sql_accept(parser, "at time zone")) {
            struct sql_expr *zone = sql_read_term(parser);
            if (!sql_same_name(sql_text_in(parser, zone), "utc")) {
                sql_stop_unmodelled(parser, zone->place, "ccsim does not model time zones other than UTC");
            }
        } else if (sql_accept(parser, "[")) {
            expr = read_slice(parser, expr);
            sql_forbid(parser, "[", "arrays with several dimensions");
        } else {
            break;
        }
    }
    return expr;
}

static struct sql_expr *read_prefix(struct sql_parser *parser) {
    struct sql_place place = parser->at->place;
    enum sql_dialect dialect = operator_dialect(parser);
    if (parser->at->kind == SQL_TOKEN_NUMBER || parser->at->kind == SQL_TOKEN_STRING ||
        (sql_sees(parser, "-") && parser->at[1].kind == SQL_TOKEN_NUMBER)) {
        return read_postfix(parser);
    }
    if (sql_accept(parser, "not")) {
        return negate_if(parser, true, read_from(parser, SQL_AT_NOT));
    }
    if (sql_sees(parser, "!") && dialect != SQL_STANDARD && !sql_is_innodb(dialect)) {
        refuse_operator(parser, 1);
    }
    if (sql_accept(parser, "!")) {
        return negate_if(parser, true, read_from(parser, SQL_AT_SIGN));
    }
    if (sql_accept(parser, "~")) { /* in PostgreSQL and pgbench, ~1 + 2 is ~3 */
        struct sql_expr *call = sql_node_call(parser, place, "bitnot");
        int least = sql_has_postgres_values(dialect) ? SQL_AT_OPERAND + 1 : SQL_AT_SIGN;
        sql_expr_add(parser->arena, call, read_from(parser, least));
        return call;
    }
    if (sql_accept(parser, "-")) {
        struct sql_expr *zero = sql_node_value(parser, place, 0, SQL_INTEGER);
        struct sql_expr *negation = sql_expr_of(parser->arena, SQL_SUBTRACT, zero, read_from(parser, SQL_AT_SIGN));
        negation->value = 1;
        return negation;
    }
    if (sql_is_innodb(parser->written) && sql_accept(parser, "binary")) {
        struct sql_type binary = {
            .kind = SQL_TEXT, .keeps_case = true, .collation = parser->running == SQL_MARIADB ? SQL_OTHER_PADDING : 0};
        return sql_node_cast(parser, read_from(parser, SQL_AT_SIGN), binary);
    }
    return sql_accept(parser, "+") ? read_from(parser, SQL_AT_SIGN) : read_postfix(parser);
}

/* Starts behind the operator. */
static struct sql_expr *read_infix(struct sql_parser *parser, struct sql_infix infix, struct sql_expr *left) {
    switch (infix.form) {
    case SQL_INFIX_COMPARISON: return read_compared(parser, infix, left);
    case SQL_INFIX_IS: return read_is(parser, infix.level, left);
    case SQL_INFIX_NULL_TEST: return sql_expr_of(parser->arena, SQL_IS_NULL, left, NULL);
    case SQL_INFIX_IN: return read_in(parser, left);
    case SQL_INFIX_BETWEEN: return read_between(parser, infix.level, left);
    default: break;
    }
    const struct sql_token *symbol = parser->at - infix.tokens;
    struct sql_expr *right = read_from(parser, infix.level + 1);
    if (infix.form == SQL_INFIX_XOR) {
        struct sql_expr *first = negate_if(parser, true, left);
        return sql_expr_of(parser->arena, SQL_NE, first, negate_if(parser, true, right));
    }
    if (infix.op == SQL_AND || infix.op == SQL_OR) {
        return join(parser, infix.op, left, right);
    }
    struct sql_expr *expr = sql_expr_of(parser->arena, infix.op, left, right);
    if (infix.op == SQL_FUNCTION) {
        expr->name = infix.function != NULL ? infix.function
                                            : sql_lower_case(sql_token_text(parser->arena, symbol, parser->written));
        expr->place = symbol->place;
    }
    return expr;
}

/* Reads an operand, and the operators behind it that have at least this level. */
static struct sql_expr *read_from(struct sql_parser *parser, int least) {
    struct sql_expr *expr = sql_descend(parser, 1) ? read_prefix(parser) : sql_read_term(parser);
    for (struct sql_infix infix; !sql_sees(parser, ",|)") && (infix = find_operator(parser)).level >= least;) {
        parser->at += infix.tokens;
        expr = negate_if(parser, infix.is_negated, read_infix(parser, infix, expr));
    }
    parser->depth--;
    return merge_choices(parser, expr);
}

struct sql_expr *sql_read_expression(struct sql_parser *parser) {
    return read_from(parser, SQL_AT_OR);
}

struct sql_expr *sql_read_operand(struct sql_parser *parser) {
    return read_from(parser, SQL_AT_OPERAND);
}

void sql_read_expressions(struct sql_parser *parser, struct sql_exprs *list) {
    do {
        struct sql_expr *expr = sql_read_expression(parser);
        sql_push(parser->arena, list, expr);
    } while (sql_accept(parser, ","));
}

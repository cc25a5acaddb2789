/* sql_parse_expression.c - operators, by precedence climbing, and their rewriting to the few of sql_syntax.h.
 *
 * An operator that ccsim cannot compute becomes a call of a function with the operator's name. The compiler refuses it
 * only if a statement needs it, so a dump may use it on other tables. */
#include <string.h>

#include "sim/sql/read/sql_grammar.h"

enum precedence { AT_OR = 1, AT_AND, AT_NOT, AT_COMPARISON, AT_OTHER, AT_SUM, AT_PRODUCT, AT_SIGN };

/* ---- Nodes ---- */

/* `b` may be NULL. */
struct sql_expr *sql_node(struct sql_parser *parser, enum sql_operator op, struct sql_expr *a, struct sql_expr *b) {
    struct sql_expr *expr = sql_expr_new(parser->arena, op, a->place);
    sql_expr_add(parser->arena, expr, a);
    if (b != NULL) {
        sql_expr_add(parser->arena, expr, b);
    }
    return expr;
}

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
    struct sql_expr *cast = sql_node(parser, SQL_CAST, value, NULL);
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
    return negated ? sql_node(parser, SQL_NOT, expr, NULL) : expr;
}

/* Joins with AND or OR, and keeps a chain in one node. `chain` may be NULL. */
static struct sql_expr *join(struct sql_parser *parser, enum sql_operator op, struct sql_expr *chain,
                             struct sql_expr *next) {
    if (chain == NULL) {
        return next;
    }
    if (chain->op != op) {
        chain = sql_node(parser, op, chain, NULL);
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
    struct sql_expr *in = sql_node(parser, SQL_IN, column, NULL);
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
    if (!sql_is_call(a, "row") || !sql_is_call(b, "row") || op > SQL_SAME) {
        return sql_node(parser, op, a, b);
    }
    size_t count = a->args.count;
    if (count != b->args.count || count == 0) {
        sql_stop(parser, b->place, "a row of %zu values is compared with a row of %zu", count, b->args.count);
        return a;
    }
    struct sql_expr **left = a->args.items, **right = b->args.items, *result = NULL;
    if (op == SQL_EQ || op == SQL_NE || op == SQL_SAME) {
        for (size_t i = 0; i < count; i++) {
            result = join(parser, op == SQL_NE ? SQL_OR : SQL_AND, result, sql_node(parser, op, left[i], right[i]));
        }
        return result;
    }
    /* (a, b) < (x, y) is a <= x AND (a < x OR b < y). The first part bounds the scan of an index. */
    bool less = op == SQL_LT || op == SQL_LE;
    result = sql_node(parser, op, left[count - 1], right[count - 1]);
    for (size_t i = count - 1; i-- > 0;) {
        result = sql_node(parser, SQL_OR, sql_node(parser, less ? SQL_LT : SQL_GT, left[i], right[i]), result);
        result = sql_node(parser, SQL_AND, sql_node(parser, less ? SQL_LE : SQL_GE, left[i], right[i]), result);
    }
    return result;
}

static struct sql_expr *in_query(struct sql_parser *parser, struct sql_expr *value, struct sql_query *query) {
    if (sql_is_call(value, "row")) {
        return sql_rewrite_row_in(parser, value, query);
    }
    struct sql_expr *in = sql_node(parser, SQL_IN_QUERY, value, NULL);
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
        sql_stop(parser, value->place, "the row has more than %d values", SQL_KEY_COLUMNS_MAX);
        return value;
    }
    struct sql_expr *result = is_in ? sql_node(parser, SQL_IN, value, NULL) : NULL;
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
        sql_stop(parser, array->place, "ccsim does not model this array; write ARRAY[a, b] or IN (a, b)");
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

static struct sql_expr *read_compared(struct sql_parser *parser, enum sql_operator op, struct sql_expr *left) {
    if (sql_sees(parser, "any (|some (|all (")) {
        return read_quantified(parser, op, left);
    }
    struct sql_expr *right = sql_read_operand(parser);
    if ((op == SQL_LIKE || op == SQL_ILIKE) && sql_accept(parser, "escape")) {
        struct sql_place place = parser->at->place;
        const char *escape = sql_text_in(parser, sql_read_operand(parser)), *pattern = sql_text_in(parser, right);
        bool is_idle = escape != NULL && pattern != NULL && !strpbrk(pattern, escape) && !strchr(pattern, '\\');
        if (!is_idle && !sql_same_name(escape, "\\")) {
            sql_stop(parser, place, "ccsim does not model an ESCAPE other than the backslash");
        }
    }
    return compare(parser, op, left, right);
}

static struct sql_expr *read_is(struct sql_parser *parser, struct sql_expr *left) {
    bool negated = sql_accept(parser, "not");
    struct sql_expr *test = NULL;
    if (sql_accept(parser, "null|unknown")) {
        test = sql_node(parser, SQL_IS_NULL, left, NULL);
    } else if (sql_sees(parser, "true|false")) {
        /* NOT turns MySQL's numbers into truth values. */
        struct sql_expr *opposite =
            sql_node_value(parser, left->place, sql_token_is(sql_take(parser), "false"), SQL_BOOLEAN);
        test = sql_node(parser, SQL_SAME, negate_if(parser, true, left), opposite);
    } else {
        if (sql_accept(parser, "distinct from")) {
            negated = !negated;
        } else if (parser->written != SQL_SQLITE) {
            sql_expected(parser, "NULL, TRUE, FALSE or DISTINCT FROM");
        }
        test = compare(parser, SQL_SAME, left, sql_read_operand(parser));
    }
    return negate_if(parser, negated, test);
}

static struct sql_expr *read_between(struct sql_parser *parser, struct sql_expr *value) {
    sql_forbid(parser, "symmetric", "BETWEEN SYMMETRIC");
    struct sql_expr *low = compare(parser, SQL_GE, value, sql_read_operand(parser));
    sql_expect(parser, "and");
    return join(parser, SQL_AND, low, compare(parser, SQL_LE, value, sql_read_operand(parser)));
}

/* Returns NULL if no comparison follows. */
static struct sql_expr *read_comparison(struct sql_parser *parser, struct sql_expr *left) {
    static const struct {
        const char *phrase;
        enum sql_operator op;
        bool negated;
    } comparisons[] = {{"=|==", SQL_EQ, false},
                       {"<>|!=", SQL_NE, false},
                       {"<", SQL_LT, false},
                       {"<=", SQL_LE, false},
                       {">", SQL_GT, false},
                       {">=", SQL_GE, false},
                       {"<=>", SQL_SAME, false},
                       {"like|~~", SQL_LIKE, false},
                       {"not like|!~~", SQL_LIKE, true},
                       {"ilike|~~*", SQL_ILIKE, false},
                       {"not ilike|!~~*", SQL_ILIKE, true}};
    for (size_t i = 0; i < sizeof comparisons / sizeof *comparisons; i++) {
        if (sql_accept(parser, comparisons[i].phrase)) {
            return negate_if(parser, comparisons[i].negated, read_compared(parser, comparisons[i].op, left));
        }
    }
    bool negated = sql_sees(parser, "not|notnull");
    if (sql_accept(parser, "in|not in")) {
        return negate_if(parser, negated, read_in(parser, left));
    }
    if (sql_accept(parser, "between|not between")) {
        return negate_if(parser, negated, read_between(parser, left));
    }
    if (sql_accept(parser, "isnull|notnull")) {
        return negate_if(parser, negated, sql_node(parser, SQL_IS_NULL, left, NULL));
    }
    sql_forbid(parser, "not regexp|not rlike|similar to|not similar to", "regular expressions");
    sql_forbid(parser, "overlaps (", "OVERLAPS");
    sql_forbid(parser, ":=", "an assignment inside an expression; write SELECT ... INTO @name");
    return sql_accept(parser, "is") ? read_is(parser, left) : NULL;
}

/* ---- Precedence ---- */

static struct sql_expr *read_from(struct sql_parser *parser, enum precedence least);

/* Starts behind the [ of array[first:last]. */
static struct sql_expr *read_slice(struct sql_parser *parser, struct sql_expr *array) {
    struct sql_expr *slice = sql_node(parser, SQL_FUNCTION, array, sql_read_operand(parser));
    slice->name = "[:]";
    if (!sql_accept(parser, ":")) {
        sql_stop(parser, array->place, "ccsim does not model the elements of arrays, only slices such as a[1:2]");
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
                sql_stop(parser, zone->place, "ccsim does not model time zones other than UTC");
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
    if (parser->at->kind == SQL_TOKEN_NUMBER || parser->at->kind == SQL_TOKEN_STRING ||
        (sql_sees(parser, "-") && parser->at[1].kind == SQL_TOKEN_NUMBER)) {
        return read_postfix(parser);
    }
    if (sql_accept(parser, "not")) {
        return negate_if(parser, true, read_from(parser, AT_NOT));
    }
    if (sql_accept(parser, "!")) {
        return negate_if(parser, true, read_from(parser, AT_SIGN));
    }
    if (sql_accept(parser, "-")) {
        struct sql_expr *zero = sql_node_value(parser, place, 0, SQL_INTEGER);
        return sql_node(parser, SQL_SUBTRACT, zero, read_from(parser, AT_SIGN));
    }
    if (sql_is_innodb(parser->written) && sql_accept(parser, "binary")) {
        struct sql_type binary = {
            .kind = SQL_TEXT, .keeps_case = true, .collation = parser->running == SQL_MARIADB ? SQL_OTHER_PADDING : 0};
        return sql_node_cast(parser, read_from(parser, AT_SIGN), binary);
    }
    return sql_accept(parser, "+") ? read_from(parser, AT_SIGN) : read_postfix(parser);
}

/* Returns NULL if no operator follows that binds at least as tightly as `least`. */
static struct sql_expr *read_infix(struct sql_parser *parser, struct sql_expr *left, enum precedence least) {
    static const struct {
        const char *phrase;
        enum sql_operator op;
        enum precedence precedence;
    } operators[] = {{"and", SQL_AND, AT_AND},
                     {"or", SQL_OR, AT_OR},
                     {"+", SQL_ADD, AT_SUM},
                     {"-", SQL_SUBTRACT, AT_SUM},
                     {"*", SQL_MULTIPLY, AT_PRODUCT},
                     {"/", SQL_DIVIDE, AT_PRODUCT},
                     {"%|mod", SQL_REMAINDER, AT_PRODUCT},
                     {"div|^", SQL_FUNCTION, AT_PRODUCT},
                     {"xor", SQL_FUNCTION, AT_OR},
                     {"&|&&|<<|>>|->|->>|#>|#>>|@>|<@|~|~*|!~|!~*|regexp|rlike||", SQL_FUNCTION, AT_OTHER}};
    bool mysql = sql_is_innodb(parser->written);
    enum sql_operator op = SQL_VALUE;
    enum precedence precedence = AT_OR;
    if (sql_token_is(parser->at, "||")) {
        op = mysql ? SQL_OR : SQL_CONCAT;
        precedence = mysql ? AT_OR : AT_OTHER;
    } else if (mysql && sql_sees(parser, "&&")) {
        op = SQL_AND;
        precedence = AT_AND;
    }
    for (size_t i = 0; op == SQL_VALUE && i < sizeof operators / sizeof *operators; i++) {
        if (sql_sees(parser, operators[i].phrase)) {
            op = operators[i].op;
            precedence = operators[i].precedence;
        }
    }
    if (op == SQL_VALUE) {
        return least <= AT_COMPARISON ? read_comparison(parser, left) : NULL;
    }
    if (precedence < least) {
        return NULL;
    }
    const struct sql_token *symbol = sql_take(parser);
    struct sql_expr *right = read_from(parser, precedence + 1);
    if (op == SQL_AND || op == SQL_OR) {
        return join(parser, op, left, right);
    }
    struct sql_expr *expr = sql_node(parser, op, left, right);
    if (op == SQL_FUNCTION) {
        expr->name = sql_lower_case(sql_token_text(parser->arena, symbol, parser->written));
        expr->name = *expr->name == '|' ? "bitor" : sql_token_is(symbol, "&") ? "bitand" : expr->name;
        expr->place = symbol->place;
    }
    return expr;
}

static struct sql_expr *read_from(struct sql_parser *parser, enum precedence least) {
    struct sql_expr *expr = sql_descend(parser, 1) ? read_prefix(parser) : sql_read_term(parser);
    for (struct sql_expr *longer; !sql_sees(parser, ",|)") && (longer = read_infix(parser, expr, least)) != NULL;) {
        expr = longer;
    }
    parser->depth--;
    return merge_choices(parser, expr);
}

struct sql_expr *sql_read_expression(struct sql_parser *parser) {
    return read_from(parser, AT_OR);
}

struct sql_expr *sql_read_operand(struct sql_parser *parser) {
    return read_from(parser, AT_OTHER);
}

void sql_read_expressions(struct sql_parser *parser, struct sql_exprs *list) {
    do {
        struct sql_expr *expr = sql_read_expression(parser);
        sql_push(parser->arena, list, expr);
    } while (sql_accept(parser, ","));
}

#include "sim/capacity/calibration/pgbench/script_value.h"

#include <math.h>
#include <string.h>

struct script_value script_value_between(double low, double high) {
    return (struct script_value){.kind = SQL_INTEGER,
                                 .is_bounded = fabs(low) < 0x1p53 && fabs(high) < 0x1p53,
                                 .low = low,
                                 .high = high,
                                 .mean = (low + high) / 2};
}

void script_value_include(struct script_value *all, const struct script_value *more) {
    if (more->is_bounded && !all->is_bounded) {
        *all = *more;
    } else if (more->is_bounded) {
        all->scales = more->high > all->high ? more->scales : all->scales || (more->high == all->high && more->scales);
        all->low = fmin(all->low, more->low);
        all->high = fmax(all->high, more->high);
        all->mean = NAN;
        all->literal = all->variable = NULL;
    }
}

static struct script_value constant(struct sql_script *script, const struct sql_expr *expr) {
    enum sql_kind kind = expr->type.kind == SQL_BOOLEAN ? SQL_BOOLEAN : sql_kind_of(&script->values, expr->value);
    struct script_value value = {0};
    SCOPED_TEXT(literal);
    double number;
    sql_literal_add(&script->values, expr->value, kind, &literal);
    if ((kind == SQL_INTEGER || kind == SQL_DECIMAL) && text_parse_number(literal.bytes, &number)) {
        value = script_value_between(number, number);
    }
    value.kind = kind;
    value.literal = sql_arena_string(&script->arena, literal.bytes, literal.length);
    return value;
}

static double apply(enum sql_operator op, double a, double b) {
    return op == SQL_ADD ? a + b : op == SQL_SUBTRACT ? a - b : op == SQL_MULTIPLY ? a * b : a / b;
}

/* Computes the bounds of `a op b`. The smallest and the largest result occur where both operands are at a bound. */
static struct script_value compute(enum sql_operator op, const struct script_value *a, const struct script_value *b) {
    enum sql_kind kind = a->kind > b->kind ? a->kind : b->kind;
    if (!a->is_bounded || !b->is_bounded || (op == SQL_DIVIDE && b->low <= 0 && b->high >= 0)) {
        return (struct script_value){.kind = a->kind == SQL_TIMESTAMP ? SQL_TIMESTAMP : kind};
    }
    double low = INFINITY, high = -INFINITY;
    for (int i = 0; i < 4; i++) {
        double corner = apply(op, i < 2 ? a->low : a->high, i % 2 == 0 ? b->low : b->high);
        low = fmin(low, kind == SQL_INTEGER ? trunc(corner) : corner);
        high = fmax(high, kind == SQL_INTEGER ? trunc(corner) : corner);
    }
    struct script_value value = script_value_between(low, high);
    value.kind = kind;
    value.mean = op == SQL_DIVIDE && low < high ? NAN : op == SQL_DIVIDE ? low : apply(op, a->mean, b->mean);
    value.scales = op == SQL_MULTIPLY && a->scales != b->scales;
    return value;
}

static struct script_value below(const struct script_value *limit) {
    struct script_value value = script_value_between(0, limit->high - 1);
    value.is_bounded = limit->is_bounded && limit->low >= 1;
    value.mean = NAN;
    return value;
}

static struct script_value call(const char *name, size_t count, const struct script_value *a,
                                const struct script_value *b) {
    if (strncmp(name, "random", strlen("random")) == 0 && a->is_bounded && b->is_bounded) {
        struct script_value value = script_value_between(a->low, b->high);
        value.mean = count == 2 ? value.mean : NAN;
        value.scales = b->scales;
        return value;
    }
    if (strcmp(name, "/") == 0) {
        return compute(SQL_DIVIDE, a, b);
    }
    if (strcmp(name, "permute") == 0) {
        return below(b);
    }
    bool is_time = strcmp(name, "now") == 0 || strstr(name, "timestamp") != NULL || strcmp(name, "current_date") == 0;
    return (struct script_value){.kind = is_time                        ? SQL_TIMESTAMP
                                         : strstr(name, "uuid") != NULL ? SQL_UUID
                                         : strstr(name, "json") != NULL ? SQL_TEXT
                                         : strstr(" md5 repeat lower upper concat substr lpad rpad ", name) != NULL &&
                                                 name[0] != '\0'
                                             ? SQL_TEXT
                                             : SQL_UNKNOWN};
}

static struct script_value join(const struct script_value *a, const struct script_value *b) {
    struct script_value value = {0};
    if (b->literal != NULL && strcmp(b->literal, "''") == 0) {
        value = *a;
    } else if (a->literal != NULL && a->kind == SQL_TEXT) {
        value = *b;
        value.prefix = a->literal;
    }
    value.kind = SQL_TEXT;
    value.literal = value.variable = NULL;
    return value;
}

struct script_value script_value_of(struct sql_script *script, const struct script_value *variables,
                                    const struct sql_expr *expr) {
    struct script_value a = {0}, b = {0};
    if (expr->args.count > 0 && expr->op != SQL_CASE) {
        a = script_value_of(script, variables, expr->args.items[0]);
        b = expr->args.count > 1 ? script_value_of(script, variables, expr->args.items[1]) : b;
    }
    switch (expr->op) {
    case SQL_VALUE: return constant(script, expr);
    case SQL_VARIABLE:
        a = variables != NULL ? variables[expr->value] : a;
        a.variable = script->variables.items[expr->value];
        return a;
    case SQL_ADD:
    case SQL_SUBTRACT:
    case SQL_MULTIPLY:
    case SQL_DIVIDE: return compute(expr->op, &a, &b);
    case SQL_REMAINDER: return below(&b);
    case SQL_CONCAT: return join(&a, &b);
    case SQL_CAST: a.kind = expr->type.kind; return a;
    case SQL_FUNCTION: return call(expr->name, expr->args.count, &a, &b);
    case SQL_CASE:
        for (size_t i = 1; i < expr->args.count; i += i + 2 == expr->args.count ? 1 : 2) {
            b = script_value_of(script, variables, expr->args.items[i]);
            script_value_include(&a, &b);
        }
        return a;
    default: return (struct script_value){0};
    }
}

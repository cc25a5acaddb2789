#include "sim/capacity/calibration/pgbench/script_value.h"

#include <math.h>
#include <string.h>
#include <sys/param.h>

struct script_value script_value_between(double low, double high) {
    return (struct script_value){.kind = SQL_INTEGER,
                                 .is_bounded = fabs(low) < 0x1p53 && fabs(high) < 0x1p53,
                                 .low = low,
                                 .high = high,
                                 .mean = (low + high) / 2};
}

void script_value_include(struct script_value *all, const struct script_value *more) {
    if (!more->is_bounded) {
        return;
    }
    if (!all->is_bounded) {
        *all = *more;
        return;
    }

    /* `scales` says that the upper bound is a multiple of :scale, so it comes from the value that sets this bound. */
    if (more->high > all->high) {
        all->scales = more->scales;
    } else if (more->high == all->high && more->scales) {
        all->scales = true;
    }

    all->low = fmin(all->low, more->low);
    all->high = fmax(all->high, more->high);
    all->mean = NAN;
    all->literal = NULL;
    all->variable = NULL;
}

static struct script_value constant(struct sql_script *script, const struct sql_expr *expr) {
    enum sql_kind kind = expr->type.kind == SQL_BOOLEAN ? SQL_BOOLEAN : sql_kind_of(&script->values, expr->value);
    struct script_value value = {0};
    SCOPED_TEXT(literal);
    double number;
    sql_literal_add(&script->values, expr->value, kind, &literal);

    bool is_numeric = kind == SQL_INTEGER || kind == SQL_DECIMAL;
    if (is_numeric && text_parse_number(literal.bytes, &number)) {
        value = script_value_between(number, number);
    }
    value.kind = kind;
    value.literal = sql_arena_string(&script->arena, literal.bytes, literal.length);
    return value;
}

static double apply(enum sql_operator op, double left, double right) {
    switch (op) {
    case SQL_ADD: return left + right;
    case SQL_SUBTRACT: return left - right;
    case SQL_MULTIPLY: return left * right;
    default: return left / right;
    }
}

/* Computes the bounds of `left op right`. The extreme results occur where both operands are at a bound. */
static struct script_value compute(enum sql_operator op, const struct script_value *left,
                                   const struct script_value *right) {
    enum sql_kind kind = MAX(left->kind, right->kind); /* an integer and a decimal give a decimal */
    bool may_divide_by_zero = op == SQL_DIVIDE && right->low <= 0 && right->high >= 0;
    if (!left->is_bounded || !right->is_bounded || may_divide_by_zero) {
        return (struct script_value){.kind = left->kind == SQL_TIMESTAMP ? SQL_TIMESTAMP : kind};
    }

    const double corners[] = {apply(op, left->low, right->low), apply(op, left->low, right->high),
                              apply(op, left->high, right->low), apply(op, left->high, right->high)};
    double low = INFINITY, high = -INFINITY;
    for (size_t i = 0; i < sizeof corners / sizeof *corners; i++) {
        double corner = kind == SQL_INTEGER ? trunc(corners[i]) : corners[i];
        low = fmin(low, corner);
        high = fmax(high, corner);
    }

    struct script_value value = script_value_between(low, high);
    value.kind = kind;
    if (op == SQL_DIVIDE) {
        value.mean = low < high ? NAN : low; /* the mean of a quotient is known only if it is constant */
    } else {
        value.mean = apply(op, left->mean, right->mean);
    }
    /* A product is proportional to :scale if exactly one factor is. */
    bool exactly_one_scales = left->scales != right->scales;
    value.scales = op == SQL_MULTIPLY && exactly_one_scales;
    return value;
}

static struct script_value range_from_zero_below(const struct script_value *limit) {
    struct script_value value = script_value_between(0, limit->high - 1);
    value.is_bounded = limit->is_bounded && limit->low >= 1;
    value.mean = NAN;
    return value;
}

/* Guesses the type of a function's result from its name. */
static enum sql_kind result_kind(const char *name) {
    if (strcmp(name, "now") == 0 || strstr(name, "timestamp") != NULL || strcmp(name, "current_date") == 0) {
        return SQL_TIMESTAMP;
    }
    if (strstr(name, "uuid") != NULL) {
        return SQL_UUID;
    }
    if (strstr(name, "json") != NULL) {
        return SQL_TEXT;
    }

    static const char *const text_functions[] = {"md5", "repeat", "lower", "upper", "concat", "substr", "lpad", "rpad"};
    for (size_t i = 0; i < sizeof text_functions / sizeof *text_functions; i++) {
        if (strcmp(name, text_functions[i]) == 0) {
            return SQL_TEXT;
        }
    }
    return SQL_UNKNOWN;
}

static struct script_value value_of_call(const char *name, size_t arguments, const struct script_value *first,
                                         const struct script_value *second) {
    bool is_random = strncmp(name, "random", strlen("random")) == 0;
    if (is_random && first->is_bounded && second->is_bounded) {
        struct script_value value = script_value_between(first->low, second->high);
        bool is_uniform = arguments == 2; /* random_gaussian and its like have a third argument */
        if (!is_uniform) {
            value.mean = NAN;
        }
        value.scales = second->scales;
        return value;
    }

    /* pgbench's own division is stored as a call of the function "/". */
    if (strcmp(name, "/") == 0) {
        return compute(SQL_DIVIDE, first, second);
    }
    if (strcmp(name, "permute") == 0) {
        return range_from_zero_below(second);
    }
    return (struct script_value){.kind = result_kind(name)};
}

/* The bounds of a number survive in `number || ''` and in `'prefix' || number`. */
static struct script_value concatenate(const struct script_value *left, const struct script_value *right) {
    struct script_value value = {0};
    if (right->literal != NULL && strcmp(right->literal, "''") == 0) {
        value = *left;
    } else if (left->literal != NULL && left->kind == SQL_TEXT) {
        value = *right;
        value.prefix = left->literal;
    }

    value.kind = SQL_TEXT;
    value.literal = NULL;
    value.variable = NULL;
    return value;
}

/* The arguments of CASE are pairs of a condition and a result, and then the result of ELSE. */
static struct script_value any_result(struct sql_script *script, const struct script_value *variables,
                                      const struct sql_expr *expr) {
    struct script_value all = {0};
    for (size_t i = 1; i < expr->args.count; i++) {
        bool is_result = i % 2 == 1 || i + 1 == expr->args.count;
        if (is_result) {
            struct script_value result = script_value_of(script, variables, expr->args.items[i]);
            script_value_include(&all, &result);
        }
    }
    return all;
}

static struct script_value variable_value(const struct sql_script *script, const struct script_value *variables,
                                          const struct sql_expr *expr) {
    struct script_value value = {0};
    if (variables != NULL) {
        value = variables[expr->value];
    }
    value.variable = script->variables.items[expr->value];
    return value;
}

struct script_value script_value_of(struct sql_script *script, const struct script_value *variables,
                                    const struct sql_expr *expr) {
    if (expr->op == SQL_CASE) {
        return any_result(script, variables, expr);
    }

    struct script_value first = {0}, second = {0};
    if (expr->args.count > 0) {
        first = script_value_of(script, variables, expr->args.items[0]);
    }
    if (expr->args.count > 1) {
        second = script_value_of(script, variables, expr->args.items[1]);
    }

    switch (expr->op) {
    case SQL_VALUE: return constant(script, expr);
    case SQL_VARIABLE: return variable_value(script, variables, expr);
    case SQL_ADD:
    case SQL_SUBTRACT:
    case SQL_MULTIPLY:
    case SQL_DIVIDE: return compute(expr->op, &first, &second);
    case SQL_REMAINDER: return range_from_zero_below(&second);
    case SQL_CONCAT: return concatenate(&first, &second);
    case SQL_CAST: first.kind = expr->type.kind; return first;
    case SQL_FUNCTION: return value_of_call(expr->name, expr->args.count, &first, &second);
    default: return (struct script_value){0};
    }
}

/* sql_evaluate.c - computes operators on values, and finds the types of their results (sql_evaluate.h).
 *
 * Arithmetic tries 64-bit integers first, and falls back to decimals. The result is then tested against the type of
 * the expression, so the sum of two int columns overflows at 32 bits in PostgreSQL. An error does not unwind the
 * evaluation: it is recorded in values->failure, and the operator returns NULL. */
#include "sim/sql/data/sql_evaluate.h"

#include <stdckdint.h>
#include <sys/param.h>

#include "sim/core/base/assertion.h"
#include "sim/core/base/digest.h"
#include "sim/core/base/memory.h"
#include "sim/sql/data/sql_decimal.h"
#include "sim/sql/data/sql_function.h"
#include "sim/sql/data/sql_object.h"
#include "sim/sql/data/sql_time.h"
#include "sim/sql/data/sql_uncomputed.h"

/* ---- Operators on values ---- */

static bool is_temporal(enum sql_kind kind) { return sql_kind_is_moment(kind) || kind == SQL_INTERVAL; }
static bool divides_exactly(enum sql_dialect dialect) { return sql_is_innodb(dialect) || dialect == SQL_ORACLE; }

/* Returns false if the result needs a decimal. No operand is INT64_MIN, so a division cannot overflow. */
static bool compute_integer(enum sql_operator op, int64_t a, int64_t b, int64_t *result) {
    bool overflows = false;
    switch (op) {
    case SQL_ADD: overflows = ckd_add(result, a, b); break;
    case SQL_SUBTRACT: overflows = ckd_sub(result, a, b); break;
    case SQL_MULTIPLY: overflows = ckd_mul(result, a, b); break;
    case SQL_DIVIDE: *result = a / b; break;
    default: *result = a % b;
    }
    return !overflows && sql_is_integer(*result);
}

static bool has_bounded_integers(enum sql_dialect dialect) { return dialect != SQL_SQLITE && dialect != SQL_ORACLE; }

static int64_t divide_by_zero(struct sql_values *values, enum sql_operator op, int64_t dividend) {
    if (op == SQL_REMAINDER && values->dialect == SQL_ORACLE) {
        return dividend;
    }

    bool is_lax_mysql = sql_is_innodb(values->dialect) && values->strictness != SQL_STRICT;
    if (is_lax_mysql || values->dialect == SQL_SQLITE) {
        return SQL_NULL;
    }
    return sql_value_fail(values, SQL_FAILS_DIVISION, 0);
}

/* For two integers whose result is too large for compute_integer. */
static int64_t compute_large(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    int64_t result = sql_decimal_apply(values, op, a, b);
    if (values->dialect == SQL_SQLITE) {
        sql_values_guess(values, SQL_GUESSES_FLOATS);
    }

    struct sql_type bigint = {.kind = SQL_INTEGER};
    if (has_bounded_integers(values->dialect) && !sql_decimal_fits(values, result, bigint)) {
        return sql_value_fail(values, SQL_FAILS_OVERFLOW, result);
    }
    return result;
}

static int64_t compute(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    enum sql_dialect dialect = values->dialect;
    if (!sql_is_integer(a) || !sql_is_integer(b)) {
        if (is_temporal(sql_kind_of(values, a)) || is_temporal(sql_kind_of(values, b))) {
            return sql_time_apply(values, op, a, b);
        }
        a = sql_value_adapt(values, a, SQL_DECIMAL);
        b = sql_value_adapt(values, b, SQL_DECIMAL);
        if (!sql_kind_is_number(sql_kind_of(values, a)) || !sql_kind_is_number(sql_kind_of(values, b))) {
            return sql_value_limit(values, "ccsim does not model + - * / and % for JSON, arrays and similar types");
        }
    }

    bool are_integers = sql_is_integer(a) && sql_is_integer(b);
    if (op == SQL_REMAINDER && dialect == SQL_SQLITE && !are_integers) {
        sql_values_note(values, "SQLite's % drops the fractions of its operands, and ccsim keeps them");
    }
    bool divides = op == SQL_DIVIDE || op == SQL_REMAINDER;
    bool divides_by_zero = divides && !sql_value_holds(values, b); /* only zero counts as false */
    if (divides_by_zero) {
        return divide_by_zero(values, op, a);
    }

    bool keeps_fraction = op == SQL_DIVIDE && divides_exactly(dialect);
    if (!are_integers || keeps_fraction) {
        return sql_decimal_apply(values, op, a, b);
    }

    int64_t result;
    if (compute_integer(op, a, b, &result)) {
        return result;
    }
    return compute_large(values, op, a, b);
}

/* How far a LIKE has come, in bytes. */
struct like_position {
    size_t text, pattern;
};

/* If the next character of the text equals that of the pattern, moves `at` behind both and returns true. */
static inline bool match_literal(const struct sql_values *values, const struct sql_object *text,
                                 const struct sql_object *pattern, bool ignores_case, struct like_position *at) {
    if (at->pattern >= pattern->size) {
        return false;
    }

    const char *given = (const char *)text->bytes + at->text;
    const char *wanted = (const char *)pattern->bytes + at->pattern;
    bool has_escapes = sql_has_postgres_values(values->dialect) || sql_is_innodb(values->dialect);
    if (*wanted == '\\' && has_escapes && at->pattern + 1 < pattern->size) {
        wanted++;
    }

    bool matches;
    if (ignores_case && !sql_chars_are_ascii(*given, *wanted)) {
        int collation = text->detail | pattern->detail;
        matches = sql_collation_match(values, collation, &given, &wanted); /* advances both pointers */
    } else {
        matches = ignores_case ? sql_char_lower(*given) == sql_char_lower(*wanted) : *given == *wanted;
        given++;
        wanted++;
    }

    if (matches) {
        at->text = (size_t)(given - (const char *)text->bytes);
        at->pattern = (size_t)(wanted - (const char *)pattern->bytes);
    }
    return matches;
}

/* After a mismatch, only the latest % takes one more character. The time is at most the product of the lengths. */
static bool is_like(const struct sql_values *values, const struct sql_object *text, const struct sql_object *pattern,
                    bool ignores_case) {
    const char *symbols = pattern->bytes;
    struct like_position at = {0};
    struct like_position behind_percent = {0};
    while (at.text < text->size) {
        if (symbols[at.pattern] == '%') {
            at.pattern++;
            behind_percent = at;
        } else if (symbols[at.pattern] == '_') {
            at.text = sql_object_skip(text, at.text, 1);
            at.pattern++;
        } else if (!match_literal(values, text, pattern, ignores_case, &at)) {
            bool has_seen_percent = behind_percent.pattern > 0;
            if (!has_seen_percent) {
                return false;
            }
            behind_percent.text = sql_object_skip(text, behind_percent.text, 1);
            at = behind_percent;
        }
    }

    while (symbols[at.pattern] == '%') {
        at.pattern++;
    }
    return at.pattern == pattern->size;
}

static int64_t apply_to_texts(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    enum sql_dialect dialect = values->dialect;
    /* LIKE sees the blanks at the end of a char(n), which sql_value_spell would strip. */
    bool keeps_padding = op != SQL_CONCAT && sql_kind_of(values, a) == SQL_TEXT;
    if (!keeps_padding) {
        a = sql_value_spell(values, a);
    }
    const struct sql_object *x = sql_object_of(values, a);
    const struct sql_object *y = sql_object_of(values, sql_value_spell(values, b));
    int collation = x->detail | y->detail;

    if (op == SQL_CONCAT) {
        struct text out = {0};
        text_add_bytes(&out, x->bytes, x->size);
        text_add_bytes(&out, y->bytes, y->size);
        return sql_object_take(values, &out, collation);
    }

    bool ignores_case = op == SQL_ILIKE || dialect == SQL_SQLITE || sql_collation_folds(dialect, SQL_TEXT, collation);
    return is_like(values, x, y, ignores_case);
}

/* `op` is a comparison. No operand is NULL. */
static inline int64_t compare(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    /* The result of each operator for a < b, a = b and a > b. */
    static const bool truths[SQL_OPERATORS][3] = {[SQL_EQ] = {0, 1, 0},  [SQL_NE] = {1, 0, 1}, [SQL_LT] = {1, 0, 0},
                                                  [SQL_LE] = {1, 1, 0},  [SQL_GT] = {0, 0, 1}, [SQL_GE] = {0, 1, 1},
                                                  [SQL_SAME] = {0, 1, 0}};

    bool are_integers = sql_is_integer(a) && sql_is_integer(b);
    int sign;
    if (a == b || are_integers) {
        sign = sql_integer_order(a, b);
    } else {
        sign = sql_integer_order(sql_compare(values, a, b), 0);
    }
    return truths[op][sign + 1];
}

static inline bool either_is_uncomputed(const struct sql_values *values, int64_t a, int64_t b) {
    return sql_is_uncomputed(values, a) || sql_is_uncomputed(values, b);
}

static int64_t apply_uncomputed(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    bool accepts_null = op == SQL_SAME || (op == SQL_CONCAT && values->dialect == SQL_ORACLE);
    if (!accepts_null && (a == SQL_NULL || b == SQL_NULL)) {
        return SQL_NULL;
    }

    bool may_give_null = (op == SQL_DIVIDE || op == SQL_REMAINDER) && values->dialect != SQL_POSTGRES;
    return sql_derive(values, op, a, b, may_give_null || sql_may_be_null(values, a) || sql_may_be_null(values, b));
}

int64_t sql_apply(struct sql_values *values, enum sql_operator op, int64_t a, int64_t b) {
    if (either_is_uncomputed(values, a, b)) {
        return apply_uncomputed(values, op, a, b);
    }
    if (a == SQL_NULL || b == SQL_NULL) {
        if (op == SQL_CONCAT && values->dialect == SQL_ORACLE) {
            /* Oracle concatenates NULL as the empty text. */
            return sql_value_spell(values, a == SQL_NULL ? b : a);
        }
        /* SQL_SAME is IS NOT DISTINCT FROM, for which two NULLs are equal. */
        return op == SQL_SAME ? a == b : SQL_NULL;
    }

    if (sql_operator_compares(op)) {
        return compare(values, op, a, b);
    }
    if (op == SQL_LIKE || op == SQL_ILIKE || op == SQL_CONCAT) {
        return apply_to_texts(values, op, a, b);
    }

    bool plus_joins_texts = op == SQL_ADD && values->dialect == SQL_SQLSERVER;
    if (plus_joins_texts && sql_kind_of(values, a) == SQL_TEXT && sql_kind_of(values, b) == SQL_TEXT) {
        return apply_to_texts(values, SQL_CONCAT, a, b);
    }
    return compute(values, op, a, b);
}

/* ---- Expressions ---- */

bool sql_evaluate_truth(struct sql_values *values, int64_t value) {
    return value != SQL_NULL && sql_value_holds(values, value);
}

static inline int64_t truth_of(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t value = sql_evaluate(values, expr, registers);
    if (sql_is_integer(value)) {
        return value != 0;
    }
    if (value == SQL_NULL || sql_is_uncomputed(values, value)) {
        return value;
    }
    return sql_value_holds(values, value);
}

/* Joins two truth values that do not decide their AND or OR. `so_far` is an integer until one was NULL or uncomputed. */
static int64_t undecided(struct sql_values *values, enum sql_operator op, int64_t so_far, int64_t truth) {
    if (sql_is_integer(so_far) || !either_is_uncomputed(values, so_far, truth)) {
        return truth;
    }
    return sql_derive(values, op, so_far, truth, /*may_be_null=*/true);
}

/* A CASE or COALESCE whose choice depends on `test`, the uncomputed value of the argument `position`. Any later
 * argument may be the result. If one of them fails, only the test could tell whether the statement fails. */
static int64_t choose_uncomputed(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers,
                                 size_t position, int64_t test) {
    struct sql_derivation derivation = sql_derivation_of_operator(expr->op, 0);
    sql_derivation_add(values, &derivation, test);
    bool had_failed = values->failure.kind != SQL_NO_FAILURE;
    bool any_may_be_null = false, all_may_be_null = true;
    for (size_t i = position + 1; i < expr->args.count; i++) {
        int64_t value = sql_evaluate(values, expr->args.items[i], registers);
        sql_derivation_add(values, &derivation, value);
        bool is_result = i % 2 == 1 || i + 1 == expr->args.count; /* of a CASE */
        any_may_be_null |= is_result && sql_may_be_null(values, value);
        all_may_be_null &= sql_may_be_null(values, value);
    }

    if (!had_failed && values->failure.kind != SQL_NO_FAILURE) {
        sql_need_open(values, test);
    }
    return sql_derivation_end(values, &derivation, expr->op == SQL_CASE ? any_may_be_null : all_may_be_null);
}

static int64_t connect_all(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    /* One true argument decides an OR, and one false argument decides an AND. */
    int64_t decisive = expr->op == SQL_OR ? 1 : 0;
    int64_t result = !decisive;
    for (size_t i = 0; i < expr->args.count; i++) {
        int64_t truth = truth_of(values, expr->args.items[i], registers);
        if (truth == decisive) {
            return truth;
        }
        if (!sql_is_integer(truth)) {
            result = undecided(values, expr->op, result, truth);
        }
    }
    return result;
}

/* Computes IN. The first argument is the value. The choices are the further arguments, or the items of one tuple. */
static int64_t is_among(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t value = sql_evaluate(values, expr->args.items[0], registers);
    size_t count = expr->args.count - 1;
    const int64_t *choices = NULL;
    if (expr->op == SQL_IN_TUPLE) {
        int64_t tuple = sql_evaluate(values, expr->args.items[1], registers);
        if (tuple == SQL_NULL) {
            return SQL_NULL;
        }
        choices = sql_tuple_of(values, tuple, &count);
    }

    int64_t result = 0;
    for (size_t i = 0; i < count; i++) {
        int64_t choice;
        if (choices != NULL) {
            choice = choices[i];
        } else {
            choice = sql_evaluate(values, expr->args.items[i + 1], registers);
        }

        int64_t equal = sql_apply(values, SQL_EQ, value, choice);
        if (equal == 1) {
            return 1;
        }
        if (!sql_is_integer(equal)) {
            result = undecided(values, SQL_OR, result, equal);
        }
    }
    return result;
}

static int64_t choose_case(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    const struct sql_exprs *args = &expr->args;
    size_t i = 0;
    for (; i + 1 < args->count; i += 2) {
        int64_t truth = truth_of(values, args->items[i], registers);
        if (truth == 1) {
            return sql_evaluate(values, args->items[i + 1], registers);
        }
        if (sql_is_uncomputed(values, truth)) {
            return choose_uncomputed(values, expr, registers, i, truth);
        }
    }

    bool has_else = i < args->count;
    if (!has_else) {
        return SQL_NULL;
    }
    return sql_evaluate(values, args->items[i], registers);
}

static int64_t coalesce(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    const struct sql_exprs *args = &expr->args;
    for (size_t i = 0; i < args->count; i++) {
        int64_t value = sql_evaluate(values, args->items[i], registers);
        if (sql_is_uncomputed(values, value) && sql_may_be_null(values, value)) {
            return choose_uncomputed(values, expr, registers, i, value);
        }
        if (value != SQL_NULL) {
            return value;
        }
    }
    return SQL_NULL;
}

/* Only the static type tells a boolean from an integer, so this is the place that spells it. */
static int64_t text_operand(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t value = sql_evaluate(values, expr, registers);
    if (expr->type.kind != SQL_BOOLEAN || !sql_is_integer(value) || !sql_has_postgres_values(values->dialect)) {
        return value;
    }
    return value != 0 ? sql_text(values, "true", 4) : sql_text(values, "false", 5);
}

static uint64_t digest_of_type(struct sql_type type) {
    uint64_t shape = (uint64_t)type.kind << 24 | (uint64_t)type.form << 16 | (uint64_t)type.bits << 8 | type.scale;
    return digest_add(digest_add(shape, type.length), (uint64_t)type.has_scale << 1 | (uint64_t)type.is_fixed);
}

/* ccsim assumes that the value fits the type. An explicit cast can give NULL, as for JSON's null or a bad date. */
static int64_t cast_uncomputed(struct sql_values *values, const struct sql_expr *expr, int64_t given) {
    uint64_t type = digest_of_type(expr->type);
    if (type == digest_of_type(expr->args.items[0]->type)) {
        return given;
    }

    struct sql_derivation derivation = sql_derivation_of_operator(SQL_CAST, type);
    sql_derivation_add(values, &derivation, given);
    bool may_give_null = expr->value == 1 && expr->type.kind != SQL_TEXT && expr->type.kind != SQL_OPAQUE;
    return sql_derivation_end(values, &derivation, derivation.may_have_null || may_give_null);
}

static int64_t cast(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    const struct sql_expr *argument = expr->args.items[0];
    int64_t given;
    if (expr->type.kind == SQL_TEXT) {
        given = text_operand(values, argument, registers);
    } else {
        given = sql_evaluate(values, argument, registers);
    }
    if (sql_is_uncomputed(values, given)) {
        return cast_uncomputed(values, expr, given);
    }

    bool had_failed = values->failure.kind != SQL_NO_FAILURE;
    bool is_explicit = expr->value == 1;
    int64_t value;
    if (is_explicit) {
        value = sql_value_cast(values, given, expr->type);
    } else {
        value = sql_convert(values, given, expr->type);
    }
    if (expr->type.storage != SQL_STORES_ANY && value != SQL_NULL) {
        value = sql_storage_fit(values, given, value, expr->type);
    }

    bool fails_here = value == SQL_NULL && !had_failed && values->failure.kind != SQL_NO_FAILURE;
    if (fails_here && values->failure.name == NULL) {
        values->failure.name = expr->name; /* the column that stores the value */
    }
    return value;
}

/* Returns the result, or fails if it overflows the expression's integer type. The lowest integers are stored as
 * decimals (sql_value.h), so decimals are tested too. */
static int64_t fitted(struct sql_values *values, const struct sql_expr *expr, int64_t result) {
    if (expr->type.kind != SQL_INTEGER || sql_is_uncomputed(values, result)) {
        return result;
    }

    bool is_bounded = true;
    if (!sql_is_integer(result)) {
        is_bounded = sql_kind_of(values, result) == SQL_DECIMAL && has_bounded_integers(values->dialect);
    }
    if (is_bounded && !sql_decimal_fits(values, result, expr->type)) {
        return sql_value_fail(values, SQL_FAILS_OVERFLOW, result);
    }
    return result;
}

static int64_t call(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    enum { STACK_ARGS_MAX = 4 };
    size_t count = expr->args.count;
    int64_t on_stack[STACK_ARGS_MAX] = {0};
    int64_t *args = on_stack;
    if (count > STACK_ARGS_MAX) {
        args = mem_new(count, sizeof *args);
    }

    for (size_t i = 0; i < count; i++) {
        args[i] = sql_evaluate(values, expr->args.items[i], registers);
    }
    int64_t result = sql_function_call(values, expr, args);
    if (args != on_stack) {
        mem_free(args);
    }

    /* abs() of the lowest integer of a type does not fit that type. */
    if (sql_function_negates((int)expr->value) && !sql_is_innodb(values->dialect)) {
        return fitted(values, expr->args.items[0], result);
    }
    return result;
}

static int64_t concatenate(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t a = text_operand(values, expr->args.items[0], registers);
    return sql_apply(values, SQL_CONCAT, a, text_operand(values, expr->args.items[1], registers));
}

/* A decimal expression such as sum(n) may have an integer as its value. It must not divide or overflow like one. */
static bool needs_decimal(enum sql_operator op, int64_t a, int64_t b) {
    if (!sql_is_integer(a) || op == SQL_REMAINDER) {
        return false;
    }
    if (op == SQL_DIVIDE) {
        return true;
    }

    int64_t result;
    return sql_is_integer(b) && !compute_integer(op, a, b, &result);
}

static int64_t binary(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    CHECK((sql_operator_is_arithmetic(expr->op) || sql_operator_is_predicate(expr->op)) && expr->args.count == 2);
    int64_t a = sql_evaluate(values, expr->args.items[0], registers);
    int64_t b = sql_evaluate(values, expr->args.items[1], registers);
    if (expr->type.kind == SQL_DECIMAL && values->dialect != SQL_SQLITE && needs_decimal(expr->op, a, b)) {
        a = sql_convert(values, a, (struct sql_type){.kind = SQL_DECIMAL});
    }
    return fitted(values, expr, sql_apply(values, expr->op, a, b));
}

static int64_t comparison(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t a = sql_evaluate(values, expr->args.items[0], registers);
    int64_t b = sql_evaluate(values, expr->args.items[1], registers);
    if (a == SQL_NULL || b == SQL_NULL) {
        return SQL_NULL;
    }
    if (either_is_uncomputed(values, a, b)) {
        return apply_uncomputed(values, expr->op, a, b);
    }
    return compare(values, expr->op, a, b);
}

static int64_t negate(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t truth = truth_of(values, expr->args.items[0], registers);
    if (sql_is_uncomputed(values, truth)) {
        return sql_derive(values, SQL_NOT, truth, 0, sql_may_be_null(values, truth));
    }
    return truth == SQL_NULL ? truth : !truth;
}

static int64_t test_null(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t value = sql_evaluate(values, expr->args.items[0], registers);
    if (sql_is_uncomputed(values, value) && sql_may_be_null(values, value)) {
        return sql_derive(values, SQL_IS_NULL, value, 0, /*may_be_null=*/false);
    }
    return value == SQL_NULL;
}

static int64_t compare_bits(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    int64_t a = sql_evaluate(values, expr->args.items[0], registers);
    int64_t b = sql_evaluate(values, expr->args.items[1], registers);
    if (expr->op == SQL_DIFFERS && a != b && either_is_uncomputed(values, a, b)) {
        bool only_one_is_null =
            (a == SQL_NULL && !sql_may_be_null(values, b)) || (b == SQL_NULL && !sql_may_be_null(values, a));
        return only_one_is_null ? 1 : sql_derive(values, SQL_DIFFERS, a, b, /*may_be_null=*/false);
    }
    return expr->op == SQL_DIFFERS ? a != b : (a & b) != 0;
}

typedef int64_t evaluator(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers);

/* With a table instead of a switch, no operator pays for the stack frame of another. */
int64_t sql_evaluate_operator(struct sql_values *values, const struct sql_expr *expr, const int64_t *registers) {
    static evaluator *const operators[SQL_OPERATORS] = {
        [SQL_AND] = connect_all,      [SQL_OR] = connect_all,        [SQL_NOT] = negate,
        [SQL_IS_NULL] = test_null,    [SQL_IN] = is_among,           [SQL_IN_TUPLE] = is_among,
        [SQL_CONCAT] = concatenate,   [SQL_CASE] = choose_case,      [SQL_COALESCE] = coalesce,
        [SQL_DIFFERS] = compare_bits, [SQL_OVERLAPS] = compare_bits, [SQL_CAST] = cast,
        [SQL_FUNCTION] = call,        [SQL_EQ] = comparison,         [SQL_NE] = comparison,
        [SQL_LT] = comparison,        [SQL_LE] = comparison,         [SQL_GT] = comparison,
        [SQL_GE] = comparison};

    evaluator *evaluate = operators[expr->op] != NULL ? operators[expr->op] : binary;
    bool casts_decimal = expr->op == SQL_CAST && expr->args.items[0]->type.kind >= SQL_DECIMAL;
    bool may_compute_decimals = expr->type.kind >= SQL_DECIMAL || casts_decimal;
    if (may_compute_decimals && sql_object_begin_drafts(values)) {
        return sql_object_end_drafts(values, evaluate(values, expr, registers));
    }
    return evaluate(values, expr, registers);
}

/* ---- Types ---- */

uint8_t sql_integer_bits(const struct sql_expr *expr) {
    if (expr->op == SQL_VALUE && expr->value >= INT32_MIN && expr->value <= INT32_MAX) {
        return 32;
    }
    return expr->type.bits == 0 ? 64 : expr->type.bits;
}

/* PostgreSQL and SQL Server compute in the wider type. MySQL has 64 bits, without a sign if an operand has none. */
static struct sql_type integer_type(enum sql_dialect dialect, const struct sql_expr *expr) {
    const struct sql_expr *a = expr->args.items[0], *b = expr->args.items[1];
    struct sql_type type = {.kind = SQL_INTEGER};

    if (sql_is_innodb(dialect)) {
        bool negates = expr->op == SQL_SUBTRACT && expr->value == 1;
        if (negates) {
            bool is_unsigned_constant = b->type.is_unsigned && !sql_expr_needs_row(b);
            type.kind = is_unsigned_constant ? SQL_DECIMAL : SQL_INTEGER;
        } else if (expr->op == SQL_REMAINDER) {
            type.is_unsigned = a->type.is_unsigned;
        } else {
            type.is_unsigned = a->type.is_unsigned || b->type.is_unsigned;
        }
    } else if (has_bounded_integers(dialect)) {
        type.bits = MAX(sql_integer_bits(a), sql_integer_bits(b));
    }
    return type;
}

/* The kind of a computation whose operands are not both numbers. */
static enum sql_kind temporal_kind(enum sql_kind a, enum sql_kind b) {
    if (a == SQL_UNKNOWN || b == SQL_UNKNOWN) {
        return SQL_UNKNOWN;
    }
    if (sql_kind_is_moment(a) && sql_kind_is_moment(b)) {
        return a == SQL_DATE && b == SQL_DATE ? SQL_INTEGER : SQL_INTERVAL;
    }

    if (sql_kind_is_moment(a)) {
        return b == SQL_INTERVAL ? SQL_TIMESTAMP : a;
    }
    if (sql_kind_is_moment(b)) {
        return a == SQL_INTERVAL ? SQL_TIMESTAMP : b;
    }
    return a == SQL_TEXT || b == SQL_TEXT ? SQL_UNKNOWN : SQL_INTERVAL;
}

static struct sql_type arithmetic_type(enum sql_dialect dialect, const struct sql_expr *expr) {
    CHECK(expr->args.count == 2); /* the parser writes -x as 0 - x */
    struct sql_type a = expr->args.items[0]->type, b = expr->args.items[1]->type;
    if (sql_kind_is_number(a.kind) && sql_kind_is_number(b.kind)) {
        bool keeps_fraction = expr->op == SQL_DIVIDE && divides_exactly(dialect);
        if (a.kind == SQL_DECIMAL || b.kind == SQL_DECIMAL || keeps_fraction) {
            return (struct sql_type){.kind = SQL_DECIMAL};
        }
        return integer_type(dialect, expr);
    }

    struct sql_type result = {.kind = temporal_kind(a.kind, b.kind)};
    struct sql_type moment = sql_kind_is_moment(b.kind) ? b : a;
    bool is_zoneless = moment.kind == SQL_DATE || moment.form == SQL_FORM_ZONELESS;
    if (dialect == SQL_POSTGRES && result.kind == SQL_TIMESTAMP && is_zoneless) {
        result.form = SQL_FORM_ZONELESS;
    }
    return result;
}

struct sql_type sql_result_type(enum sql_dialect dialect, const struct sql_expr *expr) {
    bool tests_subquery = expr->op == SQL_EXISTS || expr->op == SQL_IN_QUERY;
    if (sql_operator_is_logical(expr->op) || sql_operator_is_predicate(expr->op) || tests_subquery) {
        return (struct sql_type){.kind = SQL_BOOLEAN};
    }
    if (sql_operator_is_arithmetic(expr->op)) {
        return arithmetic_type(dialect, expr);
    }

    switch (expr->op) {
    case SQL_CONCAT:
        return (struct sql_type){.kind = SQL_TEXT,
                                 .keeps_case = sql_common_type(&expr->args, /*first=*/0, /*step=*/1).keeps_case};
    case SQL_CASE: return sql_common_type(&expr->args, /*first=*/1, /*step=*/2); /* each THEN, and the ELSE */
    case SQL_COALESCE: return sql_common_type(&expr->args, /*first=*/0, /*step=*/1);
    case SQL_FUNCTION: {
        /* A call without a name carries the number of its function. An unknown name gives a negative number. */
        int number = expr->name != NULL ? sql_function_find(expr->name, expr->args.count) : (int)expr->value;
        return number < 0 ? expr->type : sql_function_type(dialect, number, expr);
    }
    default: return expr->type;
    }
}

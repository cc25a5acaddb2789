/* sql_claim_tests.c - what the tests in the WHERE of two picks say about each other's rows.
 *
 * An answer is true only if the text proves it. */
#include "workloads/sql/sql_claim_private.h"

/* The outcomes of a comparison, as a bit set. */
enum { LESS = 1, EQUAL = 2, GREATER = 4, ANY_OUTCOME = LESS | EQUAL | GREATER };

/* Returns the outcomes for which the test accepts a value on its right side. It is 0 for any other kind of test. */
static unsigned accepted_by(const struct sql_expr *test) {
    switch (test->op) {
    case SQL_EQ:
    case SQL_IN: return EQUAL;
    case SQL_NE: return LESS | GREATER;
    case SQL_LT: return LESS;
    case SQL_LE: return LESS | EQUAL;
    case SQL_GT: return GREATER;
    case SQL_GE: return GREATER | EQUAL;
    default: return 0;
    }
}

/* Returns the possible outcomes of comparing `a` with `b`. Only the column's type can tell whether '2' equals 2. */
static unsigned compare_values(const struct sql_expr *a, const struct sql_expr *b) {
    a = sql_expr_without_cast(a);
    b = sql_expr_without_cast(b);
    if (sql_expr_equal(a, b)) {
        return EQUAL;
    }
    if (a->op != SQL_VALUE || b->op != SQL_VALUE || a->type.kind != b->type.kind) {
        return ANY_OUTCOME;
    }
    if (sql_is_integer(a->value) && sql_is_integer(b->value)) {
        return a->value < b->value ? LESS : GREATER;
    }
    return LESS | GREATER;
}

/* Returns the possible outcomes of comparing the test's column with `value`, in a row that passes the test. */
static unsigned compare_column(const struct sql_expr *test, const struct sql_expr *value) {
    unsigned accepted = accepted_by(test), possible = 0;
    for (size_t i = 1; i < test->args.count; i++) {
        unsigned outcomes = compare_values(test->args.items[i], value);
        bool leads_away = sql_operator_is_range(test->op) && (accepted & ~(unsigned)EQUAL) == outcomes;
        if (outcomes == EQUAL) {
            possible |= accepted;
        } else if (accepted == EQUAL || leads_away) { /* n >= 5 leads away from 3, so n is greater */
            possible |= outcomes;
        } else {
            return ANY_OUTCOME;
        }
    }
    return possible;
}

static bool compare_one_column(const struct sql_expr *a, const struct sql_expr *b) {
    return accepted_by(a) != 0 && accepted_by(b) != 0 && sql_expr_equal(a->args.items[0], b->args.items[0]);
}

static bool lists_value(const struct sql_expr *test, const struct sql_expr *value) {
    for (size_t i = 1; i < test->args.count; i++) {
        if (sql_expr_equal(test->args.items[i], value)) {
            return true;
        }
    }
    return false;
}

static bool exclude_each_other(const struct sql_expr *a, const struct sql_expr *b);

/* Whether each row that passes `narrow` passes `wide` too. */
static bool implies(const struct sql_expr *narrow, const struct sql_expr *wide) {
    if (sql_expr_equal(narrow, wide)) {
        return true;
    }
    if (wide->op == SQL_NOT) {
        return exclude_each_other(narrow, wide->args.items[0]);
    }
    if (!compare_one_column(narrow, wide)) {
        return false;
    }
    if (wide->op != SQL_IN) {
        return (compare_column(narrow, wide->args.items[1]) & ~accepted_by(wide)) == 0;
    }

    for (size_t i = 1; i < narrow->args.count; i++) {
        if (!lists_value(wide, narrow->args.items[i])) {
            return false;
        }
    }
    return accepted_by(narrow) == EQUAL;
}

/* Whether no row passes both tests. */
static bool exclude_each_other(const struct sql_expr *a, const struct sql_expr *b) {
    if (a->op == SQL_NOT || b->op == SQL_NOT) {
        return a->op == SQL_NOT ? implies(b, a->args.items[0]) : implies(a, b->args.items[0]);
    }
    if (!compare_one_column(a, b)) {
        return false;
    }
    for (size_t i = 1; i < b->args.count; i++) {
        if ((compare_column(a, b->args.items[i]) & accepted_by(b)) != 0) {
            return false;
        }
    }
    return true;
}

enum test_result sql_test_apply(const struct sql_expr *test, const char *column, const struct sql_expr *value) {
    struct sql_expr name = {.op = SQL_COLUMN, .name = column}, literal = *sql_expr_without_cast(value);
    struct sql_expr *sides[] = {&name, &literal};
    const struct sql_expr equation = {.op = SQL_EQ, .args = {.items = sides, .count = 2}};
    if (literal.op != SQL_VALUE) {
        return TEST_UNKNOWN;
    }
    if (implies(&equation, test)) {
        return TEST_PASSES;
    }
    return exclude_each_other(&equation, test) ? TEST_FAILS : TEST_UNKNOWN;
}

bool sql_pick_has_test(const struct pick *pick, const struct sql_expr *test) {
    for (size_t i = 0; i < pick->tests.count; i++) {
        if (sql_expr_equal(test, pick->tests.items[i])) {
            return true;
        }
    }
    return false;
}

bool sql_pick_excludes(const struct pick *pick, const struct sql_expr *test) {
    for (size_t i = 0; i < pick->tests.count; i++) {
        if (exclude_each_other(test, pick->tests.items[i])) {
            return true;
        }
    }
    return false;
}

bool sql_pick_lies_within(const struct pick *narrow, const struct pick *wide) {
    for (size_t i = 0; i < wide->tests.count; i++) {
        bool is_implied = false;
        for (size_t k = 0; k < narrow->tests.count; k++) {
            is_implied |= implies(narrow->tests.items[k], wide->tests.items[i]);
        }
        if (!is_implied) {
            return false;
        }
    }
    return sql_same_name(narrow->claim.table, wide->claim.table);
}

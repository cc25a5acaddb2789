#include "sim/schedules/notation/formula.h"

#include <inttypes.h>
#include <stddef.h>

static struct fraction reduced(struct fraction value) {
    int64_t divisor = imaxabs(value.denominator);
    for (int64_t rest = imaxabs(value.numerator); rest != 0;) {
        int64_t next = divisor % rest;
        divisor = rest;
        rest = next;
    }

    if (value.denominator < 0) {
        divisor = -divisor;
    }
    return (struct fraction){value.numerator / divisor, value.denominator / divisor};
}

/* Multiplies two numbers. Half of INT64_MAX already counts as an overflow, so that two products can be added safely. */
static int64_t product(int64_t a, int64_t b, bool *overflows) {
    *overflows |= a != 0 && imaxabs(b) > INT64_MAX / 2 / imaxabs(a);
    return *overflows ? 1 : a * b;
}

/* Sets *value to `a operation b`. Returns NULL, or a problem. */
static const char *apply(char operation, struct fraction a, struct fraction b, struct fraction *value) {
    /* Turn a division into a multiplication, and a subtraction into an addition. */
    if (operation == '/') {
        if (b.numerator == 0) {
            return "divides by zero";
        }
        b = (struct fraction){.numerator = b.denominator, .denominator = b.numerator};
    } else if (operation == '-') {
        b.numerator = -b.numerator;
    }

    bool overflows = false;
    if (operation == '+' || operation == '-') {
        value->numerator = product(a.numerator, b.denominator, &overflows);
        value->numerator += product(b.numerator, a.denominator, &overflows);
    } else {
        value->numerator = product(a.numerator, b.numerator, &overflows);
    }
    value->denominator = product(a.denominator, b.denominator, &overflows);

    *value = reduced(*value);
    return overflows ? "has too many digits" : NULL;
}

const char *formula_compute(const struct formula *formulas, uint32_t index, const int64_t *reads,
                            struct fraction *value) {
    const struct formula *formula = &formulas[index];
    if (formula->operation == FORMULA_CONSTANT) {
        *value = reduced(formula->constant);
        return NULL;
    }
    if (formula->operation == FORMULA_READ) {
        /* A read has no operands. Its `left` is an index into `reads`. */
        *value = (struct fraction){.numerator = reads[formula->left], .denominator = 1};
        return NULL;
    }

    struct fraction left = {0, 1}, right = {0, 1};
    const char *problem = formula_compute(formulas, formula->left, reads, &left);
    if (problem == NULL) {
        problem = formula_compute(formulas, formula->right, reads, &right);
    }
    if (problem != NULL) {
        return problem;
    }
    return apply(formula->operation, left, right, value);
}

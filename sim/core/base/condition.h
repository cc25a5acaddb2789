/* condition.h - a test on the id or value of a row, as in a WHERE clause: `v%3=0`, `v>=10`, `id<=2`, `true`.
 *
 * A condition is plain data, so a scan and the certifier can evaluate the same one. An absent row satisfies no
 * condition; the caller must check that. */
#ifndef CCSIM_CORE_BASE_CONDITION_H
#define CCSIM_CORE_BASE_CONDITION_H

#include <stddef.h>
#include <stdint.h>

enum condition_operator : uint8_t {
    CONDITION_TRUE, /* any row that is present */
    CONDITION_EQ,
    CONDITION_NE,
    CONDITION_LT,
    CONDITION_LE,
    CONDITION_GT,
    CONDITION_GE,
    CONDITION_CALL /* asks `test`; `of_id` is false */
};

enum { CONDITION_OPERATORS = CONDITION_GE + 1 };

/* The spelling of each operator: true = != < <= > >= */
extern const char *const condition_signs[CONDITION_OPERATORS];

/* Reads the longest comparison sign at the start of `length` bytes. Returns its length, or 0 if there is none. */
size_t condition_read_sign(const char *text, size_t length, enum condition_operator *found);

/* A pure function of a row, which lives as long as the run. `constant` is the condition's. */
struct row_test {
    bool (*holds)(const struct row_test *test, int64_t constant, int64_t id, int64_t value);
};

struct condition {
    enum condition_operator operator;
    bool of_id; /* true: test the id; false: test the value */
    union {
        int64_t modulus; /* if > 0, test the non-negative remainder of a division by this */
        const struct row_test *test;
    };
    int64_t constant;
};

static inline bool condition_holds(const struct condition *condition, int64_t id, int64_t value) {
    if (condition->operator== CONDITION_TRUE) {
        return true;
    }
    if (condition->operator== CONDITION_CALL) {
        return condition->test->holds(condition->test, condition->constant, id, value);
    }

    int64_t left = condition->of_id ? id : value;
    if (condition->modulus > 0) {
        /* C's % can be negative. This gives the remainder from 0 to modulus - 1. */
        left = (left % condition->modulus + condition->modulus) % condition->modulus;
    }

    switch (condition->operator) {
    case CONDITION_EQ: return left == condition->constant;
    case CONDITION_NE: return left != condition->constant;
    case CONDITION_LT: return left < condition->constant;
    case CONDITION_LE: return left <= condition->constant;
    case CONDITION_GT: return left > condition->constant;
    case CONDITION_GE: return left >= condition->constant;
    case CONDITION_CALL:
    case CONDITION_TRUE: break;
    }
    return true;
}

static inline bool condition_equals(const struct condition *a, const struct condition *b) {
    if (a->operator!= b->operator) {
        return false;
    }
    if (a->of_id != b->of_id || a->constant != b->constant) {
        return false;
    }
    if (a->operator== CONDITION_CALL) {
        return a->test == b->test;
    }
    return a->modulus == b->modulus;
}

/* Narrows the interval *first .. *last to the ids or values that satisfy the condition. It is empty if *first > *last.
 * `< INT64_MIN` and `> INT64_MAX` keep that one number. Returns false and changes nothing if the condition is no
 * bound: `true`, `!=`, a call or a test of a remainder. */
bool condition_narrow(const struct condition *condition, int64_t *first, int64_t *last);

#endif

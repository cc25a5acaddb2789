/* condition.c - the signs of the operators, and the interval that a condition describes. */
#include "sim/core/base/condition.h"

#include <string.h>
#include <sys/param.h>

const char *const condition_signs[CONDITION_OPERATORS] = {
    [CONDITION_TRUE] = "true", [CONDITION_EQ] = "=", [CONDITION_NE] = "!=", [CONDITION_LT] = "<",
    [CONDITION_LE] = "<=",     [CONDITION_GT] = ">", [CONDITION_GE] = ">="};

size_t condition_read_sign(const char *text, size_t length, enum condition_operator *found) {
    size_t longest = 0;
    for (int i = CONDITION_EQ; i < CONDITION_OPERATORS; i++) {
        size_t size = strlen(condition_signs[i]);
        if (longest < size && size <= length && memcmp(text, condition_signs[i], size) == 0) {
            longest = size;
            *found = (enum condition_operator)i;
        }
    }
    return longest;
}

/* Shrinks *first .. *last to the values that can satisfy the condition. Returns false if the condition gives no
 * interval. */
bool condition_narrow(const struct condition *condition, int64_t *first, int64_t *last) {
    /* A test of a remainder gives no interval. A call has no modulus, because its `test` shares that field. */
    if (condition->operator != CONDITION_CALL && condition->modulus > 0) {
        return false;
    }

    int64_t constant = condition->constant;
    int64_t low = INT64_MIN, high = INT64_MAX;
    switch (condition->operator) {
    case CONDITION_EQ: low = high = constant; break;
    case CONDITION_LT: high = constant > INT64_MIN ? constant - 1 : constant; break;
    case CONDITION_LE: high = constant; break;
    case CONDITION_GT: low = constant < INT64_MAX ? constant + 1 : constant; break;
    case CONDITION_GE: low = constant; break;
    case CONDITION_NE:
    case CONDITION_CALL:
    case CONDITION_TRUE: return false;
    }

    *first = MAX(*first, low);
    *last = MIN(*last, high);
    return true;
}

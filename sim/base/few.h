/* few.h - a small set of numbers, in order of insertion.
 *
 * Duplicates are rare, so a 64-bit filter avoids most searches. Each number sets bit (number % 64). The set is
 * searched only if that bit was already set. */
#ifndef CCSIM_BASE_FEW_H
#define CCSIM_BASE_FEW_H

#include <stdbool.h>
#include <stdint.h>

struct few {
    uint64_t count, filter; /* both are 0 for an empty set */
};

/* Adds the number to the filter. True: the number is certainly new. False: it may be a duplicate. */
static inline bool few_is_new(struct few *few, uint64_t number) {
    uint64_t bit = UINT64_C(1) << (number % 64), before = few->filter;
    few->filter = before | bit;
    return __builtin_expect((before & bit) == 0, 1);
}

/* Appends the number to `numbers`. Returns false if it is already there. */
static inline bool few_add(struct few *few, uint64_t *numbers, uint64_t number) {
    if (!few_is_new(few, number)) {
        for (uint64_t i = 0; i < few->count; i++) {
            if (numbers[i] == number) {
                return false;
            }
        }
    }
    numbers[few->count++] = number;
    return true;
}

#endif

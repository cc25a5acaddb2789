/* few.h - a small set of numbers, in order of insertion.
 *
 * Duplicates are rare, so two 64-bit filters avoid most searches. Each number sets one bit in each filter. The set is
 * searched only if both bits were already set. */
#ifndef CCSIM_CORE_BASE_FEW_H
#define CCSIM_CORE_BASE_FEW_H

#include <stdint.h>

struct few {
    uint64_t count, low, high; /* all are 0 for an empty set */
};

/* Adds the number to the filters. True: the number is certainly new. False: it may be a duplicate. */
static inline bool few_is_new(struct few *few, uint64_t number) {
    uint64_t low = number % 64;
    uint64_t high = number / 64 % 64;
    uint64_t known = (few->low >> low) & (few->high >> high) & 1;

    few->low |= UINT64_C(1) << low;
    few->high |= UINT64_C(1) << high;
    return __builtin_expect(known == 0, 1);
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

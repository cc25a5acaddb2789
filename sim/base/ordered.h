/* ordered.h - a small sorted set of numbers, by linear probing sort.
 *
 * The array has 64 places. Each number has a home place that grows with its value. If that place is taken, the
 * number is inserted after the smaller numbers, and the larger ones move right. So the array stays sorted, and an
 * insert finds duplicates. Evenly spread numbers rarely collide (Gonnet and Munro, "The analysis of linear probing
 * sort by the use of a new mathematical transform", 1984). */
#ifndef CCSIM_BASE_ORDERED_H
#define CCSIM_BASE_ORDERED_H

#include <stdbool.h>
#include <stdint.h>

/* The set holds at most ORDERED_MOST numbers. The first ORDERED_HOMES places are home places. The rest take the
 * overflow. */
enum { ORDERED_MOST = 16, ORDERED_PLACES = 64, ORDERED_HOMES = ORDERED_PLACES - ORDERED_MOST + 1 };

struct ordered {
    uint64_t taken; /* bit i is set if place i holds a number; 0 for an empty set */
    uint32_t numbers[ORDERED_PLACES];
};

/* The factor with which ordered_place maps the numbers 0 .. bound-1 to their home places. Needs bound < 2^32. */
static inline uint64_t ordered_scale(uint64_t bound) { return ((uint64_t)ORDERED_HOMES << 32) / bound; }
static inline uint64_t ordered_place(uint64_t scale, uint64_t number) { return number * scale >> 32; }

/* Inserts a number whose home place is taken. Returns the new `taken`, which is unchanged for a duplicate. */
static inline uint64_t ordered_push_in(uint32_t *numbers, uint64_t taken, uint64_t place, uint32_t number) {
    for (; (taken >> place & 1) != 0 && numbers[place] <= number; place++) {
        if (numbers[place] == number) {
            return taken;
        }
    }
    for (; (taken >> place & 1) != 0; place++) {
        uint32_t larger = numbers[place];
        numbers[place] = number;
        number = larger;
    }
    numbers[place] = number;
    return taken | UINT64_C(1) << place;
}

/* Adds the number. Returns false if it is already in the set. */
static inline bool ordered_add(struct ordered *few, uint64_t place, uint32_t number) {
    uint64_t taken = few->taken;
    if ((taken >> place & 1) == 0) {
        few->numbers[place] = number;
        few->taken = taken | UINT64_C(1) << place;
        return true;
    }
    few->taken = ordered_push_in(few->numbers, taken, place, number);
    return few->taken != taken;
}

/* Removes and returns the smallest number. The set must not be empty. */
static inline uint32_t ordered_take(struct ordered *few) {
    uint32_t number = few->numbers[__builtin_ctzll(few->taken)];
    few->taken &= few->taken - 1;
    return number;
}

#endif

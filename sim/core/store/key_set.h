/* key_set.h - a set of the numbers 0 .. size - 1 that finds the next non-member in O(log size).
 *
 * The set is a tree of 64-bit words. A bit of level 0 stands for a number. A bit of a higher level is set if the word
 * that it stands for is full. The words start as zero pages, so an empty part of the set costs no memory. */
#ifndef CCSIM_CORE_STORE_KEY_SET_H
#define CCSIM_CORE_STORE_KEY_SET_H

#include <stddef.h>
#include <stdint.h>

enum { KEY_SET_LEVELS = 11 }; /* 64^11 > 2^64 */

struct key_set {
    uint64_t *levels[KEY_SET_LEVELS];
    size_t word_count; /* of all levels together */
};

struct key_set *key_set_new(uint64_t size);
void key_set_free(struct key_set *set); /* `set` may be NULL */

void key_set_add(struct key_set *set, uint64_t number);
static inline void key_set_remove(struct key_set *set, uint64_t number) {
    for (uint64_t *const *level = set->levels;; level++, number /= 64) {
        uint64_t *word = &(*level)[number / 64];
        uint64_t before = *word;
        *word = before & ~(UINT64_C(1) << (number % 64));
        if (before != UINT64_MAX) {
            return;
        }
    }
}

/* The smallest number >= `number` that is not in the set. Both may equal the size. */
uint64_t key_set_next_outside(const struct key_set *set, uint64_t number);

#endif

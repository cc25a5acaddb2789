/* Each level has a bit beyond the last one in use. So its last word is never full, and every loop ends at the top. */
#include "sim/core/store/key_set.h"

#include "sim/core/base/memory.h"

struct key_set *key_set_new(uint64_t size) {
    struct key_set *set = mem_new(1, sizeof *set);
    size_t starts[KEY_SET_LEVELS];
    size_t count = 0;
    do {
        size /= 64;
        starts[count++] = set->word_count;
        set->word_count += (size_t)size + 1;
    } while (size > 0);

    uint64_t *words = mem_map(set->word_count, sizeof *words);
    for (size_t level = 0; level < count; level++) {
        set->levels[level] = words + starts[level];
    }
    return set;
}

void key_set_free(struct key_set *set) {
    if (set != NULL) {
        mem_unmap(set->levels[0], set->word_count, sizeof(uint64_t));
        mem_free(set);
    }
}

void key_set_add(struct key_set *set, uint64_t number) {
    for (uint64_t *const *level = set->levels;; level++, number /= 64) {
        uint64_t *word = &(*level)[number / 64];
        *word |= UINT64_C(1) << (number % 64);
        if (*word != UINT64_MAX) {
            return;
        }
    }
}

/* The clear bits of the word of `bit`, from `bit` on. */
static uint64_t clear_from(const uint64_t *words, uint64_t bit) {
    return ~words[bit / 64] & (UINT64_MAX << (bit % 64));
}

/* Climbs until a word has a clear bit, and then follows the first clear bits down. */
uint64_t key_set_next_outside(const struct key_set *set, uint64_t number) {
    int level = 0;
    for (; clear_from(set->levels[level], number) == 0; level++) {
        number = number / 64 + 1;
    }
    number = number / 64 * 64 + (uint64_t)__builtin_ctzll(clear_from(set->levels[level], number));

    while (level > 0) {
        level--;
        number = number * 64 + (uint64_t)__builtin_ctzll(~set->levels[level][number]);
    }
    return number;
}

#include "sim/core/store/unmatched.h"

#include "sim/core/store/store.h"

enum { CONDITIONS = 4 };
enum { MISSES_MAX = 4096 }; /* rows without a set after which one is replaced; this spreads the cost of a new set */

struct unmatched_set {
    struct condition condition;
    struct key_set *places; /* key - first_key; NULL: the set is unused */
    uint64_t size;
};

struct unmatched {
    struct unmatched_set sets[CONDITIONS];
    uint64_t taken, misses;
};

static uint64_t place_of(const struct table *table, int64_t key) { return (uint64_t)key - (uint64_t)table->first_key; }

static struct unmatched_set *find_set(struct unmatched *unmatched, const struct condition *condition) {
    if (unmatched == NULL) {
        return NULL;
    }

    for (int i = 0; i < CONDITIONS && unmatched->sets[i].places != NULL; i++) {
        if (condition_equals(&unmatched->sets[i].condition, condition)) {
            return &unmatched->sets[i];
        }
    }
    return NULL;
}

/* Returns an unused set or the oldest one, or NULL if it is too early to replace a set. */
static struct unmatched_set *take_set(struct table *table) {
    if (table->unmatched == NULL) {
        table->unmatched = mem_new(1, sizeof *table->unmatched);
    }

    struct unmatched *unmatched = table->unmatched;
    if (unmatched->taken >= CONDITIONS) {
        unmatched->misses++;
        if (unmatched->misses % MISSES_MAX != 0) {
            return NULL;
        }
    }

    struct unmatched_set *set = &unmatched->sets[unmatched->taken % CONDITIONS];
    unmatched->taken++;
    set->size = 0;
    return set;
}

/* Remembers that the row fails the condition, if it has only one version. */
void unmatched_note(const struct store *store, struct table *table, const struct condition *condition, int64_t key,
                    struct record *record) {
    uint64_t bit = place_of(table, key);
    uint64_t bit_max = (uint64_t)table->rows + 2 * (uint64_t)table->committed_rows;
    if (bit > bit_max) {
        return; /* a set has a bit for each key, so distant keys would make it too large */
    }

    /* In a heap, dead versions that still occupy space (bloat) count as further versions. */
    const struct version *only = record_newest(record);
    bool has_one_version = only != NULL && only->older == NULL && version_is_live(only);
    if (!has_one_version || store_bloat(store, record, only) > 0 || condition_holds(condition, key, only->value)) {
        return;
    }

    struct unmatched_set *set = find_set(table->unmatched, condition);
    if (set == NULL) {
        set = take_set(table);
    }
    if (set == NULL) {
        return; /* all sets serve other conditions, and it is too early to replace one */
    }

    /* A set that was just taken has size 0. Like a set that the table has outgrown, it starts empty. */
    if (bit >= set->size) {
        key_set_free(set->places);
        *set = (struct unmatched_set){.condition = *condition, .places = key_set_new(2 * bit_max), .size = 2 * bit_max};
    }
    key_set_add(set->places, bit);
}

int64_t unmatched_count(const struct table *table, const struct condition *condition, int64_t key) {
    const struct unmatched_set *set = find_set(table->unmatched, condition);
    uint64_t place = place_of(table, key);
    if (set == NULL || place >= set->size) {
        return 0;
    }
    return (int64_t)(key_set_next_outside(set->places, place) - place);
}

void unmatched_forget_now(struct table *table, int64_t key) {
    uint64_t place = place_of(table, key);
    for (int i = 0; i < CONDITIONS; i++) {
        if (place < table->unmatched->sets[i].size) {
            key_set_remove(table->unmatched->sets[i].places, place);
        }
    }
}

void unmatched_free(struct unmatched *unmatched) {
    if (unmatched == NULL) {
        return;
    }

    for (int i = 0; i < CONDITIONS; i++) {
        key_set_free(unmatched->sets[i].places);
    }
    mem_free(unmatched);
}

/* mix_draw.c - draws the rows, sets, numbers and transaction type of a mix. Rows are drawn as in the built-in
 * workloads, so the same random stream gives the same transactions. */
#include "workloads/mix/mix.h"

#include <stdlib.h>
#include <string.h>

enum { UNLUCKY_DRAWS_MAX = 1000 };

static inline int64_t draw_between(struct stream *stream, int64_t low, int64_t high) {
    return low + (int64_t)stream_below(stream, (uint64_t)(high - low) + 1);
}

static int64_t draw_one(const struct mix_variable *variable, struct stream *stream) {
    switch (variable->source) {
    case MIX_ROW:
    case MIX_BETWEEN: return draw_between(stream, variable->low, variable->high);
    case MIX_ZIPF: return variable->low + (int64_t)zipf_draw(&variable->zipf, stream);
    case MIX_HOT:
        if (stream_chance(stream, variable->share)) {
            return draw_between(stream, variable->low, variable->last_hot);
        }
        return draw_between(stream, variable->last_hot + 1, variable->high);
    case MIX_CHANCE: return stream_chance(stream, variable->share) ? 1 : 0;
    case MIX_CONSTANT:
    case MIX_SEQUENCE:
    case MIX_LAST:
    case MIX_FOUND: break;
    }
    return variable->low;
}

/* The rows that a draw must avoid: a hash set with open addressing. Ids start at 1, so 0 marks a free place. */
struct taken {
    size_t mask;
    int64_t places[4 * MIX_VALUES_MAX];
};

/* Makes an empty set. With `rows` rows in it, it is at most half full. */
static inline void taken_init(struct taken *taken, size_t rows) {
    size_t size = 4;
    while (size < 2 * rows) {
        size *= 2;
    }
    taken->mask = size - 1;
    memset(taken->places, 0, size * sizeof *taken->places);
}

/* Returns false if the row is in the set already. */
static bool taken_add(struct taken *taken, int64_t row) {
    uint64_t hash = (uint64_t)row * UINT64_C(0x9e3779b97f4a7c15) >> 40; /* Fibonacci hashing */
    size_t at = (size_t)hash & taken->mask;
    while (taken->places[at] != 0 && taken->places[at] != row) {
        at = (at + 1) & taken->mask;
    }
    bool is_new = taken->places[at] == 0;
    taken->places[at] = row;
    return is_new;
}

/* Draws `count` different rows, none of them excluded. A draw is repeated until its row is new. If the remaining rows
 * are too unlikely for that, the first of them is taken. */
static void draw_different(const struct mix_variable *variable, struct stream *stream, int64_t *values, size_t count) {
    struct taken taken;
    taken_init(&taken, count + variable->excluded_count);
    for (size_t i = 0; i < variable->excluded_count; i++) {
        taken_add(&taken, values[variable->excluded[i]]);
    }

    int64_t fallback = variable->low;
    for (size_t i = 0; i < count; i++) {
        int64_t row;
        int draws = 0;
        do {
            if (draws < UNLUCKY_DRAWS_MAX) {
                row = draw_one(variable, stream);
            } else {
                row = fallback++;
            }
            draws++;
        } while (!taken_add(&taken, row)); /* false: the row was taken already */
        values[variable->slot + i] = row;
    }
}

static int by_value(const void *left, const void *right) {
    const int64_t *first = left, *second = right;
    if (*first == *second) {
        return 0;
    }
    return *first < *second ? -1 : 1;
}

/* Draws a set. Rows are distinct, but numbers may repeat. A uniform set with no excluded rows uses stream_distinct,
 * so it gets the same rows as in the built-in workloads. */
static void draw_set(const struct mix_variable *variable, struct stream *stream, int64_t *values) {
    uint64_t ranks[MIX_VALUES_MAX];
    uint64_t rows = (uint64_t)(variable->high - variable->low) + 1;
    if (variable->source == MIX_ROW && variable->excluded_count == 0) {
        stream_distinct(stream, rows, ranks, variable->count);
        for (size_t i = 0; i < variable->count; i++) {
            values[variable->slot + i] = variable->low + (int64_t)ranks[i];
        }
    } else if (mix_is_row_draw(variable)) {
        draw_different(variable, stream, values, variable->count);
    } else {
        for (size_t i = 0; i < variable->count; i++) {
            values[variable->slot + i] = draw_one(variable, stream);
        }
    }

    if (variable->sorted) {
        qsort(values + variable->slot, variable->count, sizeof *values, by_value);
    }
}

void mix_draw_values(const struct mix_type *type, struct stream *stream, int64_t *values) {
    for (size_t i = 0; i < type->variables.count; i++) {
        const struct mix_variable *variable = &type->variables.items[i];
        if (mix_is_held(variable)) {
            continue;
        }

        if (variable->count > 0) {
            draw_set(variable, stream, values);
        } else if (variable->excluded_count > 0) {
            draw_different(variable, stream, values, 1);
        } else {
            values[variable->slot] = draw_one(variable, stream);
        }
    }
}

size_t mix_draw_type(const struct mix *mix, struct stream *stream) {
    double point = stream_unit(stream) * mix->weight;
    double sum = 0;
    size_t last = 0;
    for (size_t i = 0; i < mix->types.count; i++) {
        sum += mix->types.items[i].weight;
        if (mix->types.items[i].weight > 0) {
            last = i;
        }
        if (point < sum) {
            return i;
        }
    }
    return last; /* reached only through rounding errors */
}

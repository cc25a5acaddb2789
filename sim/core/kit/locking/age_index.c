#include "sim/core/kit/locking/age_index.h"

#include <string.h>

#include "sim/core/base/assertion.h"

static inline bool is_before(const struct age_signpost *post, const void *list, uint64_t age) {
    if (post->list != list) {
        return (uintptr_t)post->list < (uintptr_t)list;
    }
    return post->age < age;
}

/* The position of the first signpost that is not before this age of this list. */
static size_t position_of(const struct age_index *index, const void *list, uint64_t age) {
    size_t low = 0, high = index->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (is_before(&index->items[middle], list, age)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

void *age_index_skip(struct age_index *index, struct age_signpost at, uint64_t age) {
    size_t position = position_of(index, at.list, age + 1);
    bool has_younger = position < index->count && index->items[position].list == at.list;
    if (has_younger && index->items[position].age <= at.age) {
        return index->items[position].item;
    }

    size_t later_count = index->count - position;
    vector_push(index, at); /* makes room */
    memmove(&index->items[position + 1], &index->items[position], later_count * sizeof at);
    index->items[position] = at;
    return at.item;
}

void age_index_remove(struct age_index *index, const void *list, uint64_t age) {
    size_t position = position_of(index, list, age);
    CHECK(position < index->count && index->items[position].list == list && index->items[position].age == age);

    index->count--;
    memmove(&index->items[position], &index->items[position + 1], (index->count - position) * sizeof *index->items);
}

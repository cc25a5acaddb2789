/* sort.c - sorts pointers to a copy of the items. Their addresses break the ties. */
#include "sim/core/base/sort.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include "sim/core/base/memory.h"

static int by_item_then_address(const void *left, const void *right, void *context) {
    int (**compare)(const void *, const void *) = context;
    const char *a = *(const char *const *)left;
    const char *b = *(const char *const *)right;
    int order = (*compare)(a, b);
    if (order != 0 || a == b) {
        return order;
    }
    return a < b ? -1 : 1;
}

void sort_stable(void *items, size_t count, size_t size, int (*compare)(const void *, const void *)) {
    if (count < 2) {
        return;
    }

    char *copy = memcpy(mem_new(count, size), items, count * size);
    char **sorted = mem_new(count, sizeof *sorted);
    for (size_t i = 0; i < count; i++) {
        sorted[i] = copy + i * size;
    }

    qsort_r(sorted, count, sizeof *sorted, by_item_then_address, &compare);
    for (size_t i = 0; i < count; i++) {
        memcpy((char *)items + i * size, sorted[i], size);
    }
    mem_free(sorted);
    mem_free(copy);
}

int sort_by_int64(const void *left, const void *right) {
    int64_t a = *(const int64_t *)left;
    int64_t b = *(const int64_t *)right;
    if (a == b) {
        return 0;
    }
    return a < b ? -1 : 1;
}

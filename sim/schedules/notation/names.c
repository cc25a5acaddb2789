/* names.c - an array of the names, and a uthash table that finds a name's place in it. */
#include "sim/schedules/notation/names.h"

#include <string.h>

#include "sim/core/base/hash_table.h"

struct names_entry {
    uint32_t number;
    UT_hash_handle hh; /* its key is items[number] */
};

uint32_t names_find(const struct names *names, const char *name, size_t length) {
    struct names_entry *entry;
    HASH_FIND(hh, names->index, name, (unsigned)length, entry);
    return entry != NULL ? entry->number : NAMES_NONE;
}

uint32_t names_add(struct names *names, const char *name, size_t length) {
    uint32_t found = names_find(names, name, length);
    if (found != NAMES_NONE) {
        return found;
    }

    char *copy = memcpy(mem_new(length + 1, 1), name, length);
    struct names_entry *entry = mem_new(1, sizeof *entry);
    entry->number = (uint32_t)names->count;
    vector_push(names, copy);
    HASH_ADD_KEYPTR(hh, names->index, copy, (unsigned)length, entry);
    return entry->number;
}

void names_free(struct names *names) {
    struct names_entry *entry = names->index;
    HASH_CLEAR(hh, names->index);
    for (struct names_entry *next; entry != NULL; entry = next) {
        next = entry->hh.next;
        mem_free(entry);
    }

    for (size_t i = 0; i < names->count; i++) {
        mem_free(names->items[i]);
    }
    vector_free(names);
}

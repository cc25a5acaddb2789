/* read_list.h - the list of the reads and updates of a running attempt.
 *
 * Reads are the most frequent event, so this list is public: the caller appends a plain read inline, without a
 * function call. The rest of an attempt is private to the certifier.
 *
 * An update is the short form of an install. It refers to the read of the version that it replaces. */
#ifndef CCSIM_CORE_CERTIFIER_READ_LIST_H
#define CCSIM_CORE_CERTIFIER_READ_LIST_H

#include <stddef.h>
#include <stdint.h>

#include "sim/core/base/inline.h"
#include "sim/core/base/memory.h"

enum read_kind {
    READ_VERSION, /* a row that was read by key or that matched a scan */
    READ_ABSENT,  /* a key that was not found; counts as a predicate read */
    READ_PEEK,    /* visited by a scan and not matched */
    READ_OWN      /* the reader's own version, visited by a scan; also a read that does not count */
};

/* One read of a row. The flags are not bit fields, because those would be slower. */
struct read {
    int64_t key;
    uint64_t writer;            /* the attempt that wrote the version; 0: the initial load */
    uint32_t statement, number; /* `number` distinguishes the versions of an uncommitted writer */
    uint16_t table;
    uint8_t kind; /* enum read_kind */
    bool dirty;   /* the writer had not committed */
    bool dead;    /* the version was superseded before the reader began */
    bool kept;    /* the read counts even if its statement fails */
    bool pending; /* the reader has committed, the writer has not ended */
    bool gone;    /* the version that was read was never committed */
    uint64_t seq; /* for a read by a scan: the number of commits before the read */
};

/* A write that changes the value of an existing row, directly above the newest committed version. */
struct read_update {
    int64_t before, after;
    uint32_t number; /* the number of the written version */
    uint32_t read;   /* the index of a read of the replaced version */
};

struct read_list {
    struct read *items; /* items, count and capacity form a VECTOR */
    size_t count, capacity;
    bool is_noted; /* the caller may append reads and updates inline; cleared by certifier_install */
    /* At most one for each row. graph_unfold converts them to struct install on demand. */
    VECTOR(struct read_update) updates;
};

/* Grows a vector of an attempt to a capacity of exactly `wanted` items. The certifier keeps many attempts while a long
 * transaction is open. Unused capacity then causes cache misses and page faults. */
#define read_list_reserve(vector, wanted)                                                               \
    do {                                                                                                \
        if ((vector)->capacity < (wanted)) {                                                            \
            (vector)->capacity = (wanted);                                                              \
            (vector)->items = mem_resize((vector)->items, (vector)->capacity, sizeof *(vector)->items); \
        }                                                                                               \
    } while (0)

struct node; /* its first member is a struct read_list */

ALWAYS_INLINE struct read_list *read_list_of(struct node *txn) { return (struct read_list *)(void *)txn; }

/* Appends a read by key of an existing row's newest committed version. Returns false if the list is full or inline
 * appends are disabled. The caller must then report the read to the certifier. */
ALWAYS_INLINE bool read_list_note(struct read_list *list, uint32_t statement, uint16_t table, int64_t key,
                                  uint64_t writer) {
    if (!list->is_noted || list->count == list->capacity) {
        return false;
    }
    struct read *access = &list->items[list->count++];
    access->key = key;
    access->writer = writer;
    access->statement = statement;
    access->table = table;
    access->kind = READ_VERSION;
    access->dirty = access->dead = access->kept = access->pending = access->gone = false;
    return true;
}

/* Whether `access` is a read of `writer`'s version of this row. */
ALWAYS_INLINE bool read_is_of(const struct read *access, uint16_t table, int64_t key, uint64_t writer) {
    return access->key == key && access->writer == writer && access->table == table;
}

/* Returns the index of the first such read at or after `from`, or list->count. */
static inline size_t read_list_find(const struct read_list *list, size_t from, uint16_t table, int64_t key,
                                    uint64_t writer) {
    while (from < list->count && !read_is_of(&list->items[from], table, key, writer)) {
        from++;
    }
    return from;
}

/* Returns the index of the first read of `statement` or a later statement, or list->count. */
static inline size_t read_list_since(const struct read_list *list, uint32_t statement) {
    size_t first = list->count;
    while (first > 0 && list->items[first - 1].statement >= statement) {
        first--;
    }
    return first;
}

#endif

/* lineage.c - lists the committed versions of each row in version order (lineage.h). Nothing is pruned, because the
 * lists are smaller than the history file. */
#include "sim/core/certifier/replay/lineage.h"

#include <string.h>

#include "sim/core/base/hash_table.h"
#include "sim/core/base/memory.h"

struct lineage_version {
    uint64_t writer, seq;
};

struct row_name {
    int64_t key;
    uint64_t table; /* 64 bits avoid padding, because the key is compared byte by byte */
};

struct lineage_row {
    struct row_name name;
    struct lineage_version *items; /* in version order */
    size_t count, capacity;
    UT_hash_handle hh;
};

struct lineage {
    struct lineage_row *rows; /* a uthash table */
};

struct lineage *lineage_new(void) { return mem_new(1, sizeof(struct lineage)); }

void lineage_free(struct lineage *lineage) {
    while (lineage->rows != NULL) {
        struct lineage_row *row = lineage->rows;
        HASH_DEL(lineage->rows, row);
        mem_free(row->items);
        mem_free(row);
    }
    mem_free(lineage);
}

static struct lineage_row *find_row(const struct lineage *lineage, uint16_t table, int64_t key) {
    struct row_name name;
    memset(&name, 0, sizeof name); /* uthash reads every byte of the key */
    name.key = key;
    name.table = table;
    struct lineage_row *row = NULL;
    HASH_FIND(hh, lineage->rows, &name, sizeof name, row);
    return row;
}

/* Returns the index after `writer`'s version, or 0 if the row has no such version. */
static size_t place_above(const struct lineage_row *row, uint64_t writer) {
    size_t at = row->count;
    while (at > 0 && row->items[at - 1].writer != writer) {
        at--;
    }
    return at;
}

void lineage_add(struct lineage *lineage, uint16_t table, int64_t key, uint64_t writer, uint64_t under, uint64_t seq) {
    struct lineage_row *row = find_row(lineage, table, key);
    if (row == NULL) {
        row = mem_new(1, sizeof *row);
        row->name.key = key;
        row->name.table = table;
        HASH_ADD(hh, lineage->rows, name, sizeof row->name, row);
    }

    size_t above = under != 0 ? place_above(row, under) : 0;
    size_t at = above > 0 ? above - 1 : row->count;
    size_t newer_count = row->count - at;

    vector_push(row, ((struct lineage_version){0})); /* makes room */
    memmove(row->items + at + 1, row->items + at, newer_count * sizeof *row->items);
    row->items[at] = (struct lineage_version){.writer = writer, .seq = seq};
}

static bool committed_from(const struct lineage_row *row, size_t at, uint64_t seq) {
    for (; at < row->count; at++) {
        if (row->items[at].seq <= seq) {
            return true;
        }
    }
    return false;
}

bool lineage_superseded(const struct lineage *lineage, uint16_t table, int64_t key, uint64_t writer, uint64_t seq) {
    const struct lineage_row *row = find_row(lineage, table, key);
    if (row == NULL) {
        return false;
    }

    size_t above = writer != 0 ? place_above(row, writer) : 0;
    return committed_from(row, above, seq);
}

bool lineage_superseded_beneath(const struct lineage *lineage, uint16_t table, int64_t key, uint64_t under,
                                uint64_t seq) {
    const struct lineage_row *row = find_row(lineage, table, key);
    if (row == NULL || under == 0) {
        return false;
    }

    size_t above = place_above(row, under);
    return above > 0 && committed_from(row, above - 1, seq);
}

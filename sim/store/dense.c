#include "sim/store/dense.h"

enum { DENSE_FIRST = 8 };

/* Doubles the room for dense keys. The array of records has the capacity of table->loaded. */
static void grow_dense(struct table *table) {
    size_t room = table->loaded.capacity, grown = room == 0 ? DENSE_FIRST : 2 * room;
    char *dense = mem_map(grown, table->stride);
    int64_t *loaded = mem_map(grown, sizeof *loaded);
    for (size_t i = 0; i < room; i++) {
        const struct record *record = store_dense_record(table, table->first_key + (int64_t)i);
        if (record->newest != NULL) { /* the other pages stay untouched */
            memcpy(dense + i * table->stride, record, table->stride);
        }
        loaded[i] = table->loaded.items[i];
    }
    mem_unmap(table->dense, room, table->stride);
    mem_unmap(table->loaded.items, room, sizeof *loaded);
    table->dense = dense;
    table->loaded.items = loaded;
    table->loaded.capacity = grown;
}

void dense_append(struct table *table, int64_t key, int64_t value) {
    if (table->loaded.count == table->loaded.capacity) {
        grow_dense(table);
    }
    table->loaded.items[table->loaded.count++] = value;
    if (table->vacant != NULL) {
        key_set_free(table->vacant);
        table->vacant = NULL;
    }
    table->first_key = key - table->rows++;
    table->initially_absent = false;
    table->committed_rows++;
    table_add_to_sum(table, 0, value);
}

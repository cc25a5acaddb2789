/* ahead_row.h - prefetches one row at a time: for the scans of SQL, for statements with several keys, and for lists if
 * ahead.goes_by_row is set.
 *
 * Each access prefetches the value that the actor's next access reads. A settled record holds its value. Any other
 * record points to a version, so it is prefetched one access earlier. */
#ifndef CCSIM_CORE_EXEC_FAST_AHEAD_ROW_H
#define CCSIM_CORE_EXEC_FAST_AHEAD_ROW_H

#include "sim/core/exec/world.h"

/* `next` points to the next entry of the workload's list. At the end of the list, the next transaction's list follows. */
ALWAYS_INLINE void ahead_fetch_row(const struct world *world, const struct actor *actor, const uint32_t *next) {
    const struct plain_list *list = &world->list;
    if (next[0] == 0) {
        next = (const uint32_t *)(const void *)((const char *)actor->upcoming + list->accesses_at);
    }
    if (next[0] == 0) {
        return;
    }

    const struct record *record = store_dense_record(list->table, next[0] >> list->key_shift);
    if (!world->store.settles) {
        store_prefetch_version(list->table, record);
        if (next[1] != 0) {
            record = store_dense_record(list->table, next[1] >> list->key_shift);
        }
    }
    store_prefetch_record(list->table, record);
}

/* Prefetches for a statement with several keys that has reached the key at `index`. */
ALWAYS_INLINE void ahead_fetch_keys(const struct step *step, int64_t index) {
    if (index + 2 < step->extra->key_count) {
        store_prefetch_next(step->table, step->extra->keys[index + 1]);
        store_prefetch(step->table, step->extra->keys[index + 2]);
    }
}

/* Prefetches for a scan that has reached `key`, in stages that are one row apart: a record, its version, and for an
 * index entry the record and the version of its row. */
ALWAYS_INLINE void ahead_fetch_scan(const struct txn *txn, const struct table *table, int64_t key) {
    __builtin_prefetch(txn->rows.items + txn->rows.count, 1);
    uint64_t place = (uint64_t)key - (uint64_t)table->first_key;
    if (!table_is_dense(table, key) || place + 3 >= (uint64_t)table->rows) {
        return;
    }

    store_prefetch_dense(table, place + 3);
    store_prefetch_next_dense(table, place + 2);
    if (table->owner != NULL) {
        const struct version *own = record_newest(store_dense_record(table, key));
        const struct version *next = record_newest(store_dense_record(table, key + 1));
        if (own != NULL && next != NULL) {
            store_prefetch(table->owner, next->value);
            store_prefetch_next(table->owner, own->value);
        }
    }
}

#endif

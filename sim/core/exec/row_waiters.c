#include "sim/core/exec/row_waiters.h"

#include "sim/core/base/assertion.h"

/* The record that the actor waits for, or NULL. */
static const struct record *awaited_record(const struct actor *actor) {
    const struct txn *txn = &actor->txn;
    if (txn->state != TXN_WAITING) {
        return NULL;
    }

    bool is_scanning = actor->phase == PHASE_LOCATE && actor->row < txn->rows.count;
    if (!is_scanning && actor_awaited_row(actor) == NULL) {
        return NULL;
    }
    return txn->rows.items[actor->row].record;
}

static void change_count(struct id_map *counts, const struct record *record, int64_t change) {
    if (record == NULL) {
        return;
    }

    struct id_entry *entry = id_map_find_or_add(counts, (uintptr_t)record);
    entry->count += change;
    if (entry->count == 0) {
        id_map_remove(counts, entry);
    }
}

void row_waiters_move(struct world *world, struct actor *actor) {
    const struct record *record = awaited_record(actor);
    if (record != actor->counted_record) {
        change_count(&world->row_waiters, actor->counted_record, -1);
        change_count(&world->row_waiters, record, 1);
        actor->counted_record = record;
    }
}

/* For assertions. */
static int64_t count_by_walk(const struct world *world, const struct record *record) {
    int64_t count = 0;
    for (const struct txn *txn = world->cc.waiting_first; txn != NULL; txn = txn->wait_next) {
        if (awaited_record(actor_seen(txn)) == record) {
            count++;
        }
    }
    return count;
}

int64_t row_waiters_count(const struct world *world, const struct record *record) {
    const struct id_entry *entry = id_map_find(&world->row_waiters, (uintptr_t)record);
    int64_t count = entry != NULL ? entry->count : 0;
    CHECK_SLOW(count == count_by_walk(world, record));
    return count;
}

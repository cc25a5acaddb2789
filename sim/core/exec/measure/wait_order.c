#include "sim/core/exec/measure/wait_order.h"

#include "sim/core/exec/actor.h"

void wait_order_note(struct wait_order *order, const struct actor *actor) {
    const struct row *awaited = actor_awaited_row(actor);
    if (awaited == NULL) {
        return;
    }

    bool has_lower = false;
    bool has_higher = false;
    for (uint32_t i = 0; i < actor->txn.rows.count; i++) {
        const struct row *row = &actor->txn.rows.items[i];
        bool is_index_entry = row->table->owner != NULL; /* it has only led to a row */
        if (!is_index_entry) {
            has_lower |= row_comes_before(row, awaited);
            has_higher |= row_comes_before(awaited, row);
        }
    }

    if (has_lower) {
        order->rising++;
    }
    if (has_higher) {
        order->falling++;
    }
}

double wait_order_deadlocks(const struct wait_order *order, uint64_t attempts) {
    if (attempts == 0) {
        return 0;
    }
    return (double)order->deadlocks + (double)order->rising * (double)order->falling / (double)attempts;
}

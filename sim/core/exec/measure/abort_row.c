#include "sim/core/exec/measure/abort_row.h"

#include "sim/core/exec/services.h"
#include "sim/core/kit/txn/family.h"

/* With several sites, the coordinator counts the abort. Returns NULL if it has ended. */
static struct actor *counter_of(struct txn *txn) {
    struct txn *counter = txn->family != NULL ? txn->family->coordinator : txn;
    return counter != NULL ? actor_of(counter) : NULL;
}

static bool has_row(const struct actor *actor) { return actor->conflict_of == actor->txn.id; }

void abort_row_note(struct txn *txn, const struct table *table, int64_t key) {
    struct actor *counter = counter_of(txn);
    if (counter != NULL) {
        counter->conflict = (struct awaited){.kind = AWAITS_ROW, .table = table, .key = key};
        counter->conflict_of = counter->txn.id;
    }
}

void abort_row_note_refusal(struct world *world, struct actor *actor) {
    const struct actor *counter = counter_of(&actor->txn);
    if (counter == NULL) {
        return;
    }

    /* These reasons concern the current request. A row that was named earlier, as for an edge of SSI, did not cause them. */
    enum reason reason = (enum reason)actor->txn.reason;
    bool is_about_request = reason == REASON_DEADLOCK || reason == REASON_TIMEOUT || reason == REASON_WRITE_CONFLICT;
    if (has_row(counter) && !is_about_request) {
        return;
    }

    struct awaited row = services_awaited_row(actor, services_awaited(world, actor));
    if (row.table != NULL) {
        abort_row_note(&actor->txn, row.table, row.key);
    }
}

void abort_row_count(struct world *world, const struct actor *actor) {
    struct awaited row = has_row(actor) ? actor->conflict : (struct awaited){0};
    if (world->hotspots != NULL) {
        hot_rows_add(&world->hotspots->aborts, row.table != NULL ? row.table->name : NULL, row.key, /*weight=*/1);
    }
    if (world->watch != NULL) {
        world->watch->aborts_at(world->workload_state, row);
    }
}

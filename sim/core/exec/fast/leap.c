#include "sim/core/exec/fast/leap.h"

#include <sys/param.h>

#include "sim/core/exec/walker/certify.h"
#include "sim/core/exec/walker/walker_part.h"
#include "sim/core/store/unmatched.h"

bool leap_applies(const struct world *world) {
    const struct run_spec *spec = world->spec;
    bool rows_are_free = world->cost_flags.row_is_cpu_only && spec->cost.cpu_access.kind == DISTRIBUTION_CONSTANT &&
                         distribution_is_zero(&spec->cost.cpu_access);
    bool shows_each_row = spec->timeless || spec->history != NULL;
    if (!rows_are_free || shows_each_row) {
        return false;
    }
    return world->ops->leap != NULL && world->cc.sites == 1 && fast_path_is_on(&world->store.fast, FAST_LEAP);
}

/* Without a limit, a certified scan would have to report its leaps. */
static bool may_leap(const struct world *world, const struct step *step) {
    if (!step->scan || step_is_part(step) || step_reads_source(step)) {
        return false;
    }
    return step->limit > 0 || world->certifier == NULL;
}

void leap_note(struct world *world, struct actor *actor) {
    const struct row *row = &actor->txn.rows.items[actor->row];
    if (may_leap(world, &actor->step)) {
        unmatched_note(&world->store, row->table, &actor->step.condition, row->key, row->record);
    }
}

/* Whether the next row would be charged for earlier work. */
static bool owes_work(const struct world *world, const struct actor *actor) {
    const struct work *work = &actor->txn.work;
    if (world->cost_flags.work_is_free) {
        return false;
    }
    bool has_counted_work = (work->locks | work->searched | work->validated | work->hops) != 0;
    return actor->owed_cpu_ns != 0 || has_counted_work;
}

/* Moves a scan's cursor over rows that are known not to match, as far as the algorithm allows. */
void leap_ahead(struct world *world, struct actor *actor) {
    const struct step *step = &actor->step;
    int64_t from = actor->cursor;
    int64_t count = unmatched_count(step->table, &step->condition, from);
    bool has_rows_to_skip = count >= 2 && from < step->last; /* the last of these rows is still visited */
    if (!has_rows_to_skip || !may_leap(world, step) || owes_work(world, actor)) {
        return;
    }

    int64_t last = from + (count - 1);
    int64_t to = world->ops->leap(&world->cc, &actor->txn, from, MIN(last, step->last));
    if (to == from) {
        return;
    }

    fast_path_take(&world->store.fast, FAST_LEAP);
    tally_leap(world, (uint64_t)(to - from));
    if (world->certifier != NULL) {
        *vector_add(&actor->leaps) = (struct leap){.from = from, .to = to};
    }
    actor->cursor = to;
}

/* A row may have been written since the leap. The scan's snapshot then sees its oldest version. */
void leap_report(struct world *world, struct actor *actor) {
    struct table *table = actor->step.table;
    bool is_complete = !actor->scan_incomplete && actor->reply.count < actor->step.limit;
    if (!is_complete) {
        return;
    }

    for (size_t i = 0; i < actor->leaps.count; i++) {
        for (int64_t key = actor->leaps.items[i].from; key < actor->leaps.items[i].to; key++) {
            struct row row = {.record = store_record(&world->store, table, key), .table = table, .key = key};
            const struct version *seen = row.record->newest;
            while (seen->older != NULL) {
                seen = seen->older;
            }
            certify_read_now(world, actor, &row, seen, /*wanted=*/false);
            store_release(&world->store, table, key, row.record);
        }
    }
}

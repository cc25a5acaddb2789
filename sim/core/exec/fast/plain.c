#include "sim/core/exec/fast/plain.h"

#include "sim/core/base/assertion.h"

/* Fills actor->step as the program would have, because the slow path reads it. */
static void write_step(struct actor *actor, struct table *table, int64_t key, struct plain_change change) {
    actor->step = (struct step){
        .kind = STEP_SELECT, .value = VALUE_SET, .table = table, .first = key, .last = key, .operand = change.adds};
    if (change.writes) {
        actor->step.kind = STEP_UPDATE;
        actor->step.value = VALUE_ADD;
    }

    actor->plain = true;
    plain_open_statement(&actor->txn, change);
}

/* Sets the phase first, so that the start is repeated if the statement has to wait. */
static bool begin_slowly(struct world *world, struct actor *actor) {
    actor->phase = PHASE_STATEMENT;
    return begin_statement(world, actor, KNOWN_STEP);
}

__attribute__((noinline)) bool plain_begin_slowly(struct world *world, struct actor *actor, struct table *table,
                                                  int64_t key, struct plain_change change) {
    write_step(actor, table, key, change);
    return begin_slowly(world, actor);
}

__attribute__((noinline)) bool plain_begin_known(struct world *world, struct actor *actor, struct row *row,
                                                 struct plain_change change) {
    bool was_used = row->visited || row->read_statement != 0 || row->own != NULL || row->claimed;
    if (!world->is_silent || was_used) {
        return plain_begin_slowly(world, actor, row->table, row->key, change);
    }

    fast_path_take(&world->store.fast, FAST_PLAIN);
    certify_statement(world, actor, /*plain=*/true);
    return plain_read(world, actor, row, change, /*answers=*/true, /*silent=*/true);
}

bool plain_leave_at_begin(struct world *world, struct actor *actor, struct table *table, int64_t key,
                          struct plain_change change, enum cc_status status) {
    write_step(actor, table, key, change);
    actor->phase = PHASE_STATEMENT;
    bool passes = walker_passes(world, actor, status);
    CHECK(!passes);
    return walker_goes_on(actor);
}

/* Sets up the state that the slow path expects for its current row. */
static void take_row(struct actor *actor, uint32_t number, struct plain_change change) {
    const struct row *row = &actor->txn.rows.items[number];
    write_step(actor, row->table, row->key, change);
    actor->reply = (struct reply){.rows = &actor->only_row};
    actor->row = number;
    actor->row_first_visit = true;
    actor->row_written = false;
    actor->blind = false;
}

bool plain_leave_at_read(struct world *world, struct actor *actor, uint32_t row, struct plain_change change,
                         enum cc_status status, struct version *seen, uint32_t hops) {
    take_row(actor, row, change);
    actor->phase = PHASE_READ;
    return take_read(world, actor, status, seen, hops, KNOWN_STEP);
}

bool plain_leave_at_claim(struct world *world, struct actor *actor, uint32_t row, struct plain_change change,
                          enum cc_status status, struct version *base, uint32_t hops) {
    take_row(actor, row, change);
    actor->phase = PHASE_CLAIM;
    return take_claim(world, actor, status, base, hops);
}

bool plain_wait(struct world *world, struct actor *actor, uint32_t row, struct plain_change change) {
    actor->row = row;
    actor->change = change;
    actor->phase = PHASE_PLAIN_READ;
    walker_wait(world, actor);
    return false;
}

bool plain_read_again(struct world *world, struct actor *actor) {
    struct plain_change change = actor->change;
    struct version *seen = NULL;
    struct row *row = row_of(actor);
    enum cc_status status = world->ops->read(&world->cc, &actor->txn, row, plain_intent(change), BLOCK, &seen);
    row = row_of(actor); /* the call may have reallocated txn.rows */

    bool is_granted = !change.writes || row->claimed;
    if (status != CC_OK || seen->absent || !is_granted) {
        return plain_leave_at_read(world, actor, actor->row, change, status, seen, /*hops=*/0);
    }

    walker_end_wait(world, actor);
    certify_read(world, actor, row, seen, /*wanted=*/true, /*plain=*/true);
    return plain_use_row(world, actor, actor->row, seen, change, /*answers=*/true, /*silent=*/true);
}

/* Starts actor->step on the fast path, if it can. Returns true if the actor continues in the same instant. */
bool plain_begin(struct world *world, struct actor *actor) {
    const struct step *step = &actor->step;
    struct table *table = step->table;
    int64_t key = step->first;
    bool writes = step->kind == STEP_UPDATE;
    struct plain_change change = {.adds = writes ? step->operand : 0, .writes = writes};

    count_statement(world, actor, step->last_lock);
    bool adds_nothing = writes && change.adds == 0;
    if (adds_nothing || !table_is_dense(table, key)) {
        return begin_slowly(world, actor);
    }

    struct row *known = txn_find_row(&actor->txn, table, key);
    if (known != NULL) {
        if (known->visited) {
            return begin_slowly(world, actor);
        }
        return plain_begin_known(world, actor, known, change);
    }

    /* The constant argument lets the compiler build each form without the tests of the other. */
    if (world->is_silent) {
        return plain_access_new_row(world, actor, table, key, change, /*answers=*/true, /*silent=*/true);
    }
    return plain_access_new_row(world, actor, table, key, change, /*answers=*/true, /*silent=*/false);
}

bool plain_ask(struct world *world, struct actor *actor) {
    actor->txn.in_statement = false;
    actor->phase = PHASE_NEXT;
    return next_step(world, actor);
}

/* Runs accesses for as long as their services need no event (plain_pay). */
ALWAYS_INLINE bool run_accesses(struct world *world, struct actor *actor, bool silent) {
    enum phase after_access = silent ? PHASE_PLAIN_DONE : PHASE_PLAIN_END;
    while (plain_next(world, actor, silent)) {
        if (actor->phase != after_access || world->stopped) {
            return true;
        }
        if (!silent) {
            plain_close_statement(world, actor);
        }
    }
    return false;
}

bool plain_done(struct world *world, struct actor *actor) { return run_accesses(world, actor, /*silent=*/true); }

static __attribute__((noinline)) bool next_not_silent(struct world *world, struct actor *actor) {
    return run_accesses(world, actor, /*silent=*/false);
}

bool plain_end(struct world *world, struct actor *actor) {
    plain_close_statement(world, actor);
    return next_not_silent(world, actor);
}

bool plain_go_on(struct world *world, struct actor *actor) {
    if (world->is_silent) {
        return plain_done(world, actor);
    }
    return next_not_silent(world, actor);
}

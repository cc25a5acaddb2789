#include "sim/core/exec/fast/refusal.h"

#include "sim/core/base/assertion.h"
#include "sim/core/exec/measure/abort_row.h"
#include "sim/core/exec/measure/tally_time.h"
#include "sim/core/exec/walker/access.h"

static enum reason predict(struct world *world, const struct actor *actor) {
    const struct step *step = &actor->step;
    bool names_one_row = step->kind <= STEP_INSERT && !step->scan && step->extra == NULL;
    if (!names_one_row || step->patience != PATIENCE_BLOCK || !table_is_dense(step->table, step->first)) {
        return REASON_NONE;
    }
    struct record *record = store_dense_record(step->table, step->first);
    return world->ops->refuses(&world->cc, &actor->txn, record, intent_of(step, KNOWN_NOTHING));
}

static __attribute__((noinline)) bool begin_with_step(struct world *world, struct actor *actor) {
    tally_time(world, actor, TIME_USEFUL);
    walker_announce_attempt(world, actor);
    enum cc_status status = cc_begin(world->ops, &world->cc, &actor->txn);
    CHECK(status == CC_OK);
    actor->phase = PHASE_NEXT;
    return take_step(world, actor);
}

static bool refuse(struct world *world, struct actor *actor, enum reason reason) {
    fast_path_take(&world->store.fast, FAST_REFUSAL);
    tally_versions(world);
    waits_sample(world);
    tally_abort(world, actor, reason);
    return traffic_restart(world, actor);
}

static __attribute__((noinline, flatten)) bool ask_for_step(struct world *world, struct actor *actor) {
    const struct workload_ops *workload = world->spec->workload;
    walker_reset_attempt(world, actor);
    world->workload_next(world->workload_state, actor->arguments, actor->registers, &actor->reply, &actor->step);
    enum reason reason = predict(world, actor);
    if (reason == REASON_NONE) {
        return begin_with_step(world, actor);
    }

    if (workload->speed.starts_alike != NULL &&
        workload->speed.starts_alike(world->workload_state, actor->arguments, actor->registers)) {
        actor->step_kept_by = actor->txn.id;
    }
    actor->txn.state = TXN_IDLE;
    return refuse(world, actor, reason);
}

/* Flattened, because the many small calls would take much of its time. */
static __attribute__((flatten)) bool readmit(struct world *world, struct actor *actor) {
    struct txn *txn = &actor->txn;
    if (txn->statement > 1 || !actor->admitted || actor->resumes) {
        return traffic_readmit(world, actor);
    }

    bool has_kept_step = actor->step_kept_by == txn->id;
    enum reason reason = has_kept_step ? predict(world, actor) : REASON_NONE;
    if (reason == REASON_NONE) {
        return ask_for_step(world, actor);
    }

    walker_number_attempt(world, actor);
    actor->step_kept_by = txn->id;
    return refuse(world, actor, reason);
}

/* Whether a refused attempt costs nothing, and no observer needs its details. */
static bool refusal_is_free(const struct world *world) {
    const struct run_spec *spec = world->spec;
    bool is_free = distribution_is_zero(&spec->cost.cpu_abort) && distribution_is_zero(&spec->cost.cpu_purge);
    bool is_observed = spec->trace != NULL || spec->history != NULL || spec->timeless || abort_row_is_wanted(world);
    return world->is_plain && is_free && !is_observed;
}

void refusal_open(struct world *world) {
    if (fast_path_is_on(&world->store.fast, FAST_REFUSAL) && world->ops->refuses != NULL && refusal_is_free(world)) {
        world->phases[PHASE_READMIT] = readmit;
    }
}

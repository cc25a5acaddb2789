#include "sim/core/exec/walker/late_flush.h"

#include "sim/core/exec/charge_cpu.h"
#include "sim/core/exec/measure/tally_time.h"
#include "sim/core/exec/spec/geography.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/core/exec/walker/walker.h"
#include "sim/core/exec/world.h"

static bool release_then_flush(struct world *world, struct actor *actor) {
    if (charge_commit_wait(world, actor) == COMMIT_AWAITS_NOTHING) {
        return walker_phases[PHASE_RELEASE](world, actor);
    }

    walker_release_early(world, actor);
    tally_time(world, actor, TIME_LOG);
    return charge_log(world, actor);
}

static bool flush_undo(struct world *world, struct actor *actor, double share) {
    tally_time(world, actor, TIME_LOG);
    return charge_delay(world, actor, (int64_t)(share * (double)charge_draw(actor, &world->spec->cost.log_force)));
}

/* A commit that leaves a change has already flushed its undone writes too. */
static bool release_then_flush_undo(struct world *world, struct actor *actor) {
    double share = world->engine.take_undo_flush(&world->cc, &actor->txn);
    if (share == 0 || actor->txn.writes.count > 0) {
        return walker_phases[PHASE_RELEASE](world, actor);
    }

    walker_release_early(world, actor);
    return flush_undo(world, actor, share);
}

/* A rollback or an abort has released its locks. The phase runs again after the flush. */
static bool flush_undo_then_end(struct world *world, struct actor *actor) {
    double share = world->engine.take_undo_flush(&world->cc, &actor->txn);
    if (share == 0) {
        return walker_phases[actor->phase](world, actor);
    }
    return flush_undo(world, actor, share);
}

void late_flush_open(struct world *world) {
    const struct run_spec *spec = world->spec;
    bool is_single_server = !geography_has_replica(spec) && geography_count(spec) == 1;
    bool may_flush_undo = world->engine.take_undo_flush != NULL && !distribution_is_zero(&spec->cost.log_force);
    if (spec_releases_before_flush(spec)) {
        world->phases[PHASE_LOG] = walker_phases[PHASE_COMMIT];
        world->phases[PHASE_RELEASE] = release_then_flush;
        world->phases[PHASE_REPLICATED] = walker_phases[PHASE_RELEASE];
    } else if (may_flush_undo && is_single_server) {
        world->phases[PHASE_RELEASE] = release_then_flush_undo;
        world->phases[PHASE_REPLICATED] = walker_phases[PHASE_RELEASE];
        world->phases[PHASE_ROLLED_BACK] = flush_undo_then_end;
        world->phases[PHASE_RESTART] = flush_undo_then_end;
    }
}

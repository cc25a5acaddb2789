/* player_validation.c - plays a validation as a step of its own. The transaction is sealed from then until its commit. */
#include "sim/schedules/player/player_private.h"

static bool is_validation(const struct player *player, uint32_t index) {
    return index < player->schedule->step_count && player->schedule->steps[index].kind == SCHEDULE_VALIDATE;
}

uint32_t player_advance_validation(struct player *player, uint32_t index) {
    struct player_txn *txn = &player->txns[player->play->step_txns[index]];
    if (!is_validation(player, index)) {
        return index;
    }

    uint32_t latest = txn->early_write != PLAY_NONE ? txn->early_write : index;
    uint32_t next = player->links[latest].next;
    bool writes = next < player->schedule->step_count && player->schedule->steps[next].is_validated;
    txn->early_write = writes ? next : PLAY_NONE;
    return writes ? next : index;
}

bool player_prepare_phase(struct world *world, struct actor *actor) {
    const struct player *player = world->harness.world;
    if (actor->txn.state == TXN_SEALED) {
        actor->phase = PHASE_COMMIT;
        return true;
    }
    if (!is_validation(player, player->txns[player_number(actor)].current)) {
        return walker_phases[PHASE_PREPARE](world, actor);
    }

    if (!walker_passes(world, actor, cc_prepare(world->ops, &world->cc, &actor->txn))) {
        return walker_goes_on(actor);
    }
    actor->txn.state = TXN_SEALED;
    actor->reply = (struct reply){0};
    actor->phase = PHASE_NEXT;
    return true;
}

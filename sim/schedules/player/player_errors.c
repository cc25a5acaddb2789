/* player_errors.c - the errors that only a written schedule can meet, and the savepoints that they affect.
 *
 * A READ ONLY transaction cannot write. Its engine may also refuse locking reads.
 *
 * If errors abort (PostgreSQL), an error undoes only the work since the latest savepoint. The transaction is then
 * "failed": every step fails until it rolls back to a savepoint. If the schedule has no such rollback, the client gives
 * up at once, and the error is an abort. */
#include "sim/core/exec/walker/statement.h"
#include "sim/schedules/player/player_private.h"

/* ---- Savepoints ---- */

uint32_t player_find_savepoint(const struct player *player, uint32_t number, uint32_t index) {
    const struct schedule_step *steps = player->schedule->steps;
    uint32_t at = player->txns[number].savepoint;
    while (at != PLAY_NONE && steps[at].savepoint != steps[index].savepoint) {
        at = player->marks[at].outer;
    }
    return at;
}

/* ---- Steps that fail whatever the data are ---- */

bool player_breaks_read_only(const struct player *player, const struct player_txn *txn, uint32_t index) {
    if (!txn->actor->txn.declared.read_only || index >= player->schedule->step_count) {
        return false;
    }
    switch (player->schedule->steps[index].kind) {
    case SCHEDULE_WRITE:
    case SCHEDULE_INSERT:
    case SCHEDULE_DELETE: return txn->actor->txn.state != TXN_SEALED;
    case SCHEDULE_VALIDATE: return txn->early_write != PLAY_NONE;
    case SCHEDULE_UPDATE_LOCK: return player->driver.world.engine.read_only_locks != READ_ONLY_ALL_LOCKS;
    case SCHEDULE_SHARE_LOCK: return player->driver.world.engine.read_only_locks == READ_ONLY_NO_LOCKS;
    default: return false;
    }
}

enum reason player_error_at_once(const struct player *player, uint32_t number) {
    const struct player_txn *txn = &player->txns[number];
    if (txn->has_failed) {
        bool recovers = player->schedule->steps[txn->current].kind == SCHEDULE_ROLLBACK_TO;
        return recovers ? REASON_NONE : REASON_EARLIER_ERROR;
    }
    bool is_refused = !player->driver.world.engine.errors_abort && player_breaks_read_only(player, txn, txn->current);
    return is_refused ? REASON_READ_ONLY : REASON_NONE;
}

/* ---- Recovery ---- */

/* Whether the attempt rolls back to one of its savepoints before it ends or begins again. */
static bool will_recover(const struct player *player, uint32_t number) {
    const struct schedule *schedule = player->schedule;
    const struct player_txn *txn = &player->txns[number];
    if (txn->savepoint == PLAY_NONE) {
        return false;
    }

    for (size_t i = txn->current; i < schedule->step_count; i++) {
        enum schedule_kind kind = schedule->steps[i].kind;
        if (schedule->steps[i].txn != number) {
            continue;
        }
        if (kind == SCHEDULE_COMMIT || kind == SCHEDULE_ROLLBACK || kind == SCHEDULE_BEGIN) {
            break;
        }
        if (kind == SCHEDULE_ROLLBACK_TO && player_find_savepoint(player, number, (uint32_t)i) != PLAY_NONE) {
            return true;
        }
    }
    return false;
}

/* Replaces PHASE_ABORT. If the client will recover, it cancels the abort and undoes only the work since the latest
 * savepoint. Like every phase, it returns whether the actor continues at once. */
bool player_abort_or_fail(struct world *world, struct actor *actor) {
    struct player *player = world->harness.world;
    uint32_t number = player_number(actor);
    if (!will_recover(player, number)) {
        return walker_phases[PHASE_ABORT](world, actor);
    }

    enum reason reason = (enum reason)actor->txn.reason;
    walker_end_wait(world, actor);
    actor->txn.doomed = false;
    actor->txn.reason = REASON_NONE;
    statement_undo(world, actor);

    /* Load the latest savepoint into the actor's slot 0, and roll back to that slot. */
    actor->step.savepoint = 0;
    actor->savepoints[0] = player->marks[player->txns[number].savepoint].statement;
    bool continues = walker_phases[PHASE_ROLLBACK_TO](world, actor);

    actor->reply = (struct reply){.status = REPLY_ERROR, .reason = (uint8_t)reason};
    player->txns[number].has_failed = true;
    return continues;
}

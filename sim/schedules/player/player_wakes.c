/* player_wakes.c - describes a lost wake-up (waits.h) with the names of the schedule. */
#include <inttypes.h>

#include "sim/schedules/player/player_private.h"

void player_lost_wake(struct world *world, const struct actor *actor) {
    const struct player *player = world->harness.world;
    const struct schedule *schedule = player->schedule;
    struct text *out = &player->play->lost_wake;
    if (out->length > 0) {
        return; /* only the first lost wake-up is described */
    }

    uint32_t number = player_number(actor);
    uint32_t index = player->txns[number].current;
    const struct play_step *step = &player->play->steps[index];
    text_add(out, "lost wake-up: T%" PRId64 " waits at ", schedule->txns[number]);
    bool is_written_step = index < schedule->step_count;
    if (is_written_step) {
        text_add_bytes(out, schedule->steps[index].text, schedule->steps[index].length);
    } else {
        text_add(out, "its commit");
    }

    for (size_t i = 0; i < step->waits_for.count; i++) {
        text_add(out, "%sT%" PRIu32, i == 0 ? " for " : ", ", step->waits_for.items[i]);
    }
    text_add(out, ", but no transaction blocks it any more. This is a bug in %s. Call txn_wake when a wait ends.",
             world->ops->name);
}

/* player_sites.c - plays a schedule at several sites. The coordinator, the branches and the commit protocols are those of
 * timed runs (sites.h). The network has no delay. */
#include "sim/core/base/assertion.h"
#include "sim/core/exec/spec/spec.h"
#include "sim/schedules/player/player_private.h"

bool play_admits_sites(const struct schedule *schedule, const struct cc_ops *algorithm, const void *options,
                       struct text *error) {
    struct run_spec spec = {
        .algorithm = algorithm, .algorithm_options = options, .sites.count = (int64_t)schedule->site_count};
    return spec_fits_sites(&spec, error);
}

static uint32_t site_of_key(const void *player, const struct table *table, int64_t key) {
    uint32_t row = player_find_row(player, table, key);
    return row != PLAY_NONE ? player_site(player, row) : 0;
}

void player_sites_open(struct player *player, struct spec *spec) {
    const struct schedule *schedule = player->schedule;
    struct play *play = player->play;
    SCOPED_TEXT(error);
    play->has_sites =
        schedule->site_count > 1 && play_admits_sites(schedule, play->algorithm, spec->run.algorithm_options, &error);
    if (play->has_sites) {
        bool good = spec_set(spec, "sites.round_trip=0 sites.inside=0", &error);
        CHECK(good);
        spec->run.sites.count = (int64_t)schedule->site_count;
    }

    player->places = (struct place_list){site_of_key, player};
    player->fragments = mem_new(schedule->txn_count * schedule->site_count, sizeof *player->fragments);
}

void player_deliver(struct player *player, uint32_t number) {
    struct world *world = &player->driver.world;
    struct actor *coordinator = player->txns[number].actor;
    while (world->timer_due_ns[TIMER_NET] != INT64_MAX) {
        agenda_cancel(&world->agenda, SLOT_ALGORITHM);
        services_run_timer(world);
        if (coordinator->txn.doomed) {
            walker_run(world, coordinator);
        }
    }
}

bool player_waits(const struct txn *txn) {
    const struct txn *branch = family_first(txn);
    while (branch != NULL && branch->state != TXN_WAITING) {
        branch = branch->sibling;
    }
    return branch != NULL;
}

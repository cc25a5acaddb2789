/* tally_versions.c - counts old versions: how many are stored, how many are dead, and how many the lookups skip. */
#include <sys/param.h>

#include "sim/core/exec/world.h"

#include "sim/core/base/assertion.h"

static void change(struct version_gauge *gauge, uint64_t number, int64_t now_ns) {
    gauge->area += (wide_int)gauge->number * (uint64_t)(now_ns - gauge->changed_ns);
    gauge->changed_ns = now_ns;
    gauge->number = number;
    gauge->max = MAX(gauge->max, number);
}

void tally_versions(struct world *world) {
    struct version_tally *tally = &world->versions;
    uint64_t stored = world->store.extra_versions + world->store.uncleaned;
    uint64_t dead = store_dead(&world->store) + world->store.uncleaned;
    if (stored != tally->stored.number || dead != tally->dead.number) {
        change(&tally->stored, stored, world->agenda.now_ns);
        change(&tally->dead, dead, world->agenda.now_ns);
    }
}

void tally_hops(struct world *world, uint32_t passed, bool is_scan) {
    struct version_tally *tally = &world->versions;
    tally->walked += passed;
    tally->rows++;
    tally->passed_max = MAX(tally->passed_max, passed);
    if (is_scan) {
        tally->scan_walked += passed;
        tally->scan_rows++;
    }
}

void tally_versions_start(struct world *world) {
    int64_t now_ns = world->agenda.now_ns;
    uint64_t stored = world->versions.stored.number;
    uint64_t dead = world->versions.dead.number;
    world->versions = (struct version_tally){.stored = {.number = stored, .max = stored, .changed_ns = now_ns},
                                             .dead = {.number = dead, .max = dead, .changed_ns = now_ns},
                                             .removed_before = world->store.removed,
                                             .vacuums_before = world->cc.vacuums};
}

static void advance(struct world *world) {
    change(&world->versions.stored, world->versions.stored.number, world->agenda.now_ns);
    change(&world->versions.dead, world->versions.dead.number, world->agenda.now_ns);
}

void tally_versions_sample(struct world *world, struct run_sample *sample) {
    advance(world);
    sample->versions_area_ns = wide_to_double(world->versions.stored.area);
    sample->versions_dead_area_ns = wide_to_double(world->versions.dead.area);
}

void tally_versions_finish(struct world *world) {
    const struct version_tally *tally = &world->versions;
    struct run_result *result = world->result;
    advance(world);

    result->versions_area_ns = wide_to_double(tally->stored.area);
    result->versions_max = tally->stored.max;
    result->versions_dead_area_ns = wide_to_double(tally->dead.area);
    result->versions_dead_max = tally->dead.max;

    result->versions_walked = tally->walked;
    result->version_rows = tally->rows;
    result->chain_length_max = tally->rows > 0 ? (uint64_t)tally->passed_max + 1 : 0;
    result->scan_versions_walked = tally->scan_walked;
    result->scan_version_rows = tally->scan_rows;
    result->versions_removed = world->store.removed - tally->removed_before;
    result->vacuums = world->cc.vacuums - tally->vacuums_before;
}
